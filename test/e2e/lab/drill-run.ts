import type { DrillView, DrillEvent, DrillSample } from '../../../shared/model/drill.ts';
import type { RunView } from '../../../shared/model/run.ts';

/** The interval between two canary writes in these drill fixtures, in milliseconds. */
const every = 200;

/** Writes until `end`, which fail between two moments. All times are milliseconds after the fault. */
function ticks(failFrom: number, failTo: number, end: number): readonly DrillSample[] {
  return Array.from({ length: Math.floor((end + 1000) / every) + 1 }, (_, index) => {
    const ms = index * every - 1000;
    const ok = ms < failFrom || ms >= failTo;
    return { ms, took: ok ? 6 : 0, ok };
  });
}

/**
 * A drill on the leader of NB, `ms` after it was killed. There is a new leader after 1.31 s, and the first good write
 * after 1.34 s.
 */
export function drillRun(ms: number, ended: boolean, facts: Partial<DrillView> = {}): RunView {
  const laps: readonly DrillEvent[] = [
    { id: 'last-write', title: 'Last good write', ms: -20 },
    { id: 'closed', title: 'Connection to node-1 closed', ms: 40 },
    { id: 'broken', title: 'node-1 is killed', ms: 120 },
    { id: 'candidate', title: 'node-2 asks for votes, term 4', ms: 910 },
    { id: 'leader', title: 'node-2 leads', ms: 1310 },
    { id: 'first-write', title: 'First good write', ms: 1340 },
    { id: 'settled', title: 'Cluster stable', ms: 1350 },
  ].filter((lap) => lap.ms <= ms);
  const all = ticks(0, 1340, ms);
  const failed = all.filter(({ ok }) => ok === false).length;
  const at = Date.now() - ms;
  const drill: DrillView = {
    lab: 'microovn-1',
    recipe: 'microovn',
    fault: 'kill',
    target: { asked: 'leader', node: 'node-1', led: true },
    database: 'OVN Northbound',
    at,
    outcome: ended ? 'recovered' : null,
    laps,
    writes: {
      attempted: all.length,
      acknowledged: all.length - failed,
      failed,
      lost: ended ? [] : null,
      unacknowledged: ended ? 0 : null,
      longestGap: ended ? 1360 : null,
      why: 'node-2, node-3: none leads.',
      ...(ended ? { checkedAt: at + ms + 200 } : {}),
    },
    reads: [
      { node: 'node-1', state: 'silent' },
      { node: 'node-2', state: ended ? 'current' : 'stale' },
      { node: 'node-3', state: ended ? 'current' : 'stale' },
    ],
    canary: { from: 'node-2', every, ticks: all },
    path: {
      from: 'vm2',
      to: 'vm3',
      sent: Math.floor(ms / every),
      answered: Math.floor(ms / every),
      ticks: ticks(Infinity, Infinity, ms),
    },
    left: null,
    restored: false,
    remedy: [{ on: 'engine', line: 'docker start microovn-1-node-1' }],
    ...facts,
  };
  return {
    id: 'run-9',
    lab: 'microovn-1',
    kind: 'drill',
    title: 'Drill: kill node-1',
    state: ended ? 'done' : 'running',
    startedAt: Date.now() - ms - 1200,
    endedAt: ended ? Date.now() : null,
    made: { containers: 0, networks: 0 },
    steps: [],
    drill,
  };
}
