import type { ExperimentReport, ExperimentView, WritePoint } from '../../../shared/model/experiment.ts';
import type { RunView } from '../../../shared/model/run.ts';

const nodes = ['node-1', 'node-2', 'node-3'];
const [cutAt, promotedAt, healedAt, duration] = [4000, 9000, 20_000, 26_000];

/**
 * Builds the write that a node's client makes at `ms`.
 * @param loses whether the old primary acknowledges writes while it is partitioned
 */
function buildWritePoint(node: string, ms: number, loses: boolean): WritePoint {
  const took = (loses ? 3 : 9) + ((ms * 7919) % 1100) / 100;
  if (node === 'node-1' && ms >= cutAt && ms < healedAt)
    return loses ? { node, ms, took, result: 'lost' } : { node, ms, took: 2000, result: 'unknown' };
  const leads = node === (ms < cutAt ? 'node-1' : ms >= promotedAt ? 'node-2' : '');
  return leads ? { node, ms, took, result: 'acknowledged' } : { node, ms, took: took / 2, result: 'refused' };
}

/**
 * Builds the report of a split-brain experiment as a test fixture.
 * @param loses whether acknowledged writes are lost; false for synchronous replication
 */
export function splitBrain(id: string, loses: boolean): ExperimentReport {
  const points = nodes
    .flatMap((node) => Array.from({ length: duration / 200 }, (_, index) => buildWritePoint(node, index * 200, loses)))
    .filter(({ result, ms }) => result !== 'unknown' || ms % 2000 === 0);
  const countsOf = (some: readonly WritePoint[]) => {
    const number = (result: string) => some.filter((point) => point.result === result).length;
    const lost = number('lost');
    return {
      acknowledged: number('acknowledged') + lost,
      refused: number('refused'),
      unknown: number('unknown'),
      lost,
    };
  };
  const stale = Array.from({ length: 40 }, (_, at) => ({ node: 'node-1', ms: promotedAt + at * 275, age: at * 275 }));
  return {
    id,
    lab: 'microovn-1',
    recipe: 'postgres',
    settings: loses ? [] : ['synchronous=true'],
    name: 'split-brain',
    title: 'Split brain',
    description: 'Isolates the primary and promotes a standby.',
    database: 'PostgreSQL',
    at: Date.now() - 60_000,
    duration,
    verdict: loses ? 'lost' : 'kept',
    why: null,
    complete: true,
    faults: [
      { kind: 'links', title: 'Isolate node-1', nodes: ['node-1'], from: cutAt, inPlace: cutAt + 300, to: healedAt },
      { kind: 'action', title: 'Promote node-2', nodes: ['node-2'], from: 7000, inPlace: null, to: promotedAt },
    ],
    writes: { ...countsOf(points), unknownPresent: 0, refusedPresent: 0 },
    lost: loses ? [{ node: 'node-1', count: 80, first: 21, last: 100, from: cutAt, to: healedAt }] : [],
    gaps: [{ from: cutAt, to: promotedAt }],
    clients: nodes.map((node, index) => ({
      node,
      server: `172.28.31.1${index + 1}:5432`,
      ...countsOf(points.filter((point) => point.node === node)),
      latency: index === 2 ? null : { median: loses ? 8 : 14, p99: 19, max: 20 },
      why: 'cannot execute INSERT in a read-only transaction',
      reads: 96,
      failedReads: 0,
      staleReads: index === 0 ? stale.length : 0,
      maxAge: index === 0 ? 10_725 : null,
    })),
    readFrom: nodes,
    points,
    stale,
    left: [],
    history: [],
  };
}

/** The run of an experiment. While it runs, nothing is checked yet. */
export function experimentRun(state: 'running' | 'done', view: ExperimentView): RunView {
  const now = 14_000;
  const soFar = view.points.filter(({ ms }) => ms < now);
  const running = {
    ...view,
    duration: now,
    verdict: null,
    complete: false,
    writes: { ...view.writes, lost: null },
    faults: view.faults.map((fault) => ({ ...fault, to: (fault.to ?? now) < now ? fault.to : null })),
    points: soFar.map((point) => (point.result === 'lost' ? { ...point, result: 'acknowledged' as const } : point)),
    stale: [],
    gaps: [],
  };
  const startedAt = Date.now() - (state === 'done' ? duration : now);
  const endedAt = state === 'done' ? Date.now() : null;
  return {
    id: 'run-5',
    lab: view.lab,
    kind: 'experiment',
    title: 'Experiment: Split brain',
    state,
    startedAt,
    endedAt,
    steps: [{ id: 'wait', title: 'Wait 10 s', on: 'engine', state, startedAt, endedAt, commands: [], note: '' }],
    made: { containers: 0, networks: 0 },
    experiment: state === 'done' ? view : running,
  };
}
