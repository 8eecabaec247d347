import { compare, limit, roundsOr, type Result } from './measure.ts';
import { ended, openSubject, stepTimes, type Subject, type Timed } from './subject.ts';

const rounds = roundsOr(8);
const lab = 'bench-snapshots';
const nodes = ['node-1', 'node-2', 'node-3'];
/** The timeout for both databases to accept writes. */
const writableTimeoutMs = 60_000;

/** The recipes whose pause is measured. OVN has the shortest election timer, and Patroni the largest files. */
const pausedRecipes = ['ovn-raft', 'lxd', 'postgres', 'etcd', 'patroni'];

/**
 * How long taking a snapshot pauses a lab, according to the engine's events. Time from the start of a restore of
 * `ovn-raft` until both databases accept writes, compared with a restart of the same lab.
 */
export async function benchSnapshots(parts: ReadonlySet<string>): Promise<Result[]> {
  const subject = await openSubject();
  const { client } = subject;
  const results: Result[] = [];
  const take = async (name: string) => ended(client, (await client.call('snapshot.take', { lab, name })).runId);
  try {
    for (const recipe of parts.has('snapshot') ? pausedRecipes : []) {
      await subject.deploy({ recipe, name: lab });
      const samples: number[] = [];
      for (let round = 1; round <= rounds; round++) {
        samples.push(await frozenFor(subject, lab, () => take(`round-${round}`)));
        await client.call('snapshot.remove', { lab, name: `round-${round}` });
      }
      const name = `pause of ${recipe} for a snapshot`;
      results.push(limit({ name, unit: 'ms', judged: 'median', bar: 1000, samples }));
      await subject.cleanUp(lab);
    }
    if (parts.has('restore')) {
      await subject.deploy({ recipe: 'ovn-raft', name: lab });
      await take('saved');
      const runs: Timed[] = [];
      const restored = async () => {
        const begun = performance.now();
        const run = await ended(client, (await client.call('snapshot.restore', { lab, name: 'saved' })).runId);
        runs.push({ run, ms: performance.now() - begun });
      };
      const restarted = async () => {
        await Promise.all(nodes.map((node) => client.call('node.act', { lab, node, action: 'restart' })));
      };
      const contest = { name: 'restore until writable', unit: 'ms', rounds, bar: 1.1 };
      const result = await compare({
        ...contest,
        subject: () => untilWritable(subject, restored),
        reference: () => untilWritable(subject, restarted),
      });
      results.push({ ...result, where: stepTimes(runs.slice(1)) });
    }
  } finally {
    await subject.cleanUp(lab);
    await subject.close();
  }
  return results;
}

/**
 * Runs `act` and returns the milliseconds from the first pause of a node to the last resume, according to the engine's
 * events.
 */
export async function frozenFor({ workbench }: Subject, lab: string, act: () => Promise<unknown>): Promise<number> {
  const abort = new AbortController();
  const times: number[] = [];
  let resumed = 0;
  let all: () => void = () => {};
  const allResumed = new Promise<void>((resolve) => (all = resolve));
  await workbench.engine.events(
    (event) => {
      if (event.lab !== lab || !['pause', 'unpause'].includes(event.action)) return;
      times.push(event.at);
      if (event.action === 'unpause' && ++resumed === nodes.length) all();
    },
    () => {},
    abort.signal,
  );
  await act();
  await allResumed;
  abort.abort();
  return Math.max(...times) - Math.min(...times);
}

/** Milliseconds from the call until both databases take a write, and every chassis has applied it. */
async function untilWritable({ workbench: { engine } }: Subject, act: () => Promise<void>): Promise<number> {
  const begun = performance.now();
  await act();
  const id = (await engine.list(lab)).nodes[0]?.id ?? '';
  const writes =
    'until ovn-nbctl --timeout=5 --wait=hv --may-exist ls-add bench -- set NB_Global . external_ids:bench=$$ && ovn-sbctl --timeout=5 set SB_Global . external_ids:bench=1; do sleep 0.02; done';
  const { exitCode, stderr } = await engine.exec(id, ['sh', '-c', writes], { timeoutMs: writableTimeoutMs });
  if (exitCode !== 0) throw new Error(`No writes within ${writableTimeoutMs} ms: ${stderr}`);
  return performance.now() - begun;
}
