import { awaitFirstValue } from '../../electron/cli/first-value.ts';
import { untilIdle } from './idle-machine.ts';
import { compare, roundsOr, type Result } from './measure.ts';
import { openSubject } from './subject.ts';

const lab = 'bench-challenge';

/**
 * Measures the time from starting a challenge until it is running, compared with deploying the same lab. Each round
 * uses a different seed to choose the trouble.
 */
export async function benchChallenge(): Promise<Result[]> {
  const subject = await openSubject();
  const { client } = subject;
  const { signal } = new AbortController();
  const results: Result[] = [];
  const timed = async (work: () => Promise<unknown>) => {
    await untilIdle();
    const begun = performance.now();
    try {
      await work();
      return performance.now() - begun;
    } finally {
      await subject.cleanUp(lab);
    }
  };
  const start = async (recipe: string, seed: number) => {
    await client.call('challenge.start', { recipe, name: lab, seed, level: 'medium' });
    const fits = (view: { state: string } | null) => view?.state !== 'starting';
    const view = await awaitFirstValue(
      { client, signal },
      'challenge',
      { lab },
      { subject: 'its report', timeoutMs: 180_000, isWanted: fits },
    );
    if (view?.state !== 'running') throw new Error(`The challenge has not started: ${view?.error?.message}`);
  };
  try {
    for (const recipe of ['ovn-raft', 'postgres', 'etcd'])
      results.push(
        await compare({
          name: `start of a challenge in ${recipe}`,
          unit: 'ms',
          rounds: roundsOr(5),
          bar: 1.5,
          subject: (round) => timed(() => start(recipe, round)),
          reference: () => timed(() => subject.deploy({ recipe, name: lab })),
        }),
      );
    return results;
  } finally {
    await subject.close();
  }
}
