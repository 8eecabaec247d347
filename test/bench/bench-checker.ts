import { checkHistory, type FinalRead } from '../../electron/features/trials/checks/check-history.ts';
import type { ClientHistory } from '../../shared/model/experiment.ts';
import { compare, roundsOr, type Result } from './measure.ts';

const nodes = ['node-1', 'node-2', 'node-3', 'node-4', 'node-5'];

/**
 * Builds a history of five clients with two writes for each read. Every hundred writes include lost, refused and
 * unknown ones, and every read is stale.
 */
function buildHistory(operations: number): { history: ClientHistory[]; final: FinalRead; duration: number } {
  const count = Math.round((operations / nodes.length / 3) * 2);
  const numbers = Array.from({ length: count }, (_, index) => index + 1);
  const resultOf = (n: number) => (n % 100 < 80 ? 'acknowledged' : n % 100 < 95 ? 'refused' : 'unknown');
  const history = nodes.map((node): ClientHistory => ({
    node,
    writes: numbers.map((n) => ({ n, ms: n * 200, took: 1 + (n % 17), result: resultOf(n) })),
    reads: numbers
      .filter((n) => n % 2 === 0)
      .map((n) => ({ ms: n * 200, took: 5, has: Object.fromEntries(nodes.map((one) => [one, [[1, n - 30]]])) })),
  }));
  const survivingWrites = new Set(numbers.filter((n) => n % 100 < 70));
  return { history, final: new Map(nodes.map((node) => [node, survivingWrites])), duration: count * 200 };
}

/**
 * Measures the time to check one history, compared with ten histories of a tenth of its size. The ratio is about 1 if
 * the checker scales linearly.
 */
export async function benchChecker(): Promise<Result[]> {
  const results: Result[] = [];
  for (const operations of [10_000, 100_000]) {
    const timer = (size: number, times: number) => {
      const { history, final, duration } = buildHistory(size);
      return () => {
        const start = performance.now();
        for (let done = 0; done < times; done += 1)
          if (checkHistory(history, final, duration).verdict !== 'lost')
            throw new Error('The checker misses the loss.');
        return Promise.resolve(performance.now() - start);
      };
    };
    results.push(
      await compare({
        name: `history of ${operations} operations`,
        unit: 'ms',
        rounds: roundsOr(12),
        bar: 1.5,
        subject: timer(operations, 1),
        reference: timer(operations / 10, 10),
      }),
    );
  }
  return results;
}
