import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { KindTallies } from '../../electron/core/evidence/logs/kind-tally.ts';
import { compare, roundsOr, type Result } from './measure.ts';

const linesPerRead = 1000;

/** Spells a number with letters that are no hexadecimal digits, so that each line is of another kind. */
const spell = (number: number) => String(number).replaceAll(/\d/g, (digit) => 'ghijklmnop'.charAt(Number(digit)));

/** Compares the memory that the evidence keeps of 200,000 different log lines with what it keeps of 20,000. */
export async function benchLogMemory(): Promise<Result[]> {
  setFlagsFromString('--expose-gc');
  const collectGarbage = runInNewContext('gc') as () => void;
  // All tallies stay alive, so that freeing an earlier one does not offset the next.
  const kept: KindTallies[] = [];
  const measureKiB = (reads: number) => () => {
    collectGarbage();
    const before = process.memoryUsage().heapUsed;
    const tallies = new KindTallies();
    kept.push(tallies);
    for (let read = 0; read < reads; read++) {
      const times = Array.from({ length: linesPerRead }, (_, index) => read * linesPerRead + index);
      tallies.add(
        times.map((at) => ({ node: 'node-1', file: 'server', level: 'error', at, text: `job ${spell(at)} failed` })),
      );
    }
    collectGarbage();
    return Promise.resolve((process.memoryUsage().heapUsed - before) / 1024);
  };
  const contest = { name: 'memory for ten times the log lines', unit: 'KiB', rounds: roundsOr(3), bar: 1.1 };
  return [await compare({ ...contest, subject: measureKiB(200), reference: measureKiB(20) })];
}
