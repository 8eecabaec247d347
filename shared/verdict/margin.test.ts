import { expect, it } from 'vitest';
import { buildVerdictInput, withReplicaOverrides } from '../../test/fakes/shared/judged.ts';
import { activeBackup, cluster, type VoterCondition } from '../../test/fakes/shared/replicas.ts';
import { byPacemaker, hanging, membership, noReplica, twoBackups } from '../../test/fakes/shared/states.ts';
import type { DatabaseView } from '../model/database.ts';
import type { VerdictInput } from './verdict-types.ts';
import { computeVerdict } from './verdict.ts';

/** The headline of a lab whose nodes are on these hosts. */
function headline(hosts: readonly string[], databases: VerdictInput['databases'], auxiliary?: number): string {
  const nodes = hosts.map((host, index) => ({
    name: `node-${index + 1}`,
    state: 'running' as const,
    host,
    ...(index + 1 === auxiliary ? { auxiliary: 'balancer', entry: true as const } : {}),
  }));
  return computeVerdict({ state: 'complete', nodes, databases }, 0).text;
}
const up = (count: number) => [cluster(Array.from({ length: count }, (): VoterCondition => 'up'))];

it('says which hosts a cluster can lose with all their nodes', () => {
  expect(headline(['m1', 'm2', 'm3'], up(3))).toBe('Can lose any 1 node or any 1 host');
  expect(headline(['m1', 'm2', 'm1'], up(3))).toBe('Can lose any 1 node, or host m2');
  expect(headline(['m1', 'm2', 'm3', 'm1', 'm2'], up(5))).toBe('Can lose any 2 nodes or any 1 host');
  expect(headline(['m1', 'm1', 'm2', 'm2'], up(4))).toBe('Can lose any 1 node, but no host');
});

it('says nothing about hosts if all nodes are on one machine', () => {
  expect(headline(['m1', 'm1', 'm1'], up(3))).toBe('Can lose any 1 node');
});

it('counts a host as needed if it has the load balancer, or all backups that could be promoted', () => {
  expect(headline(['m1', 'm2', 'm3', 'm3'], up(3), 4)).toBe('Can lose any 1 node, or host m1 or m2');
  const managed = [activeBackup(['active', 'backup', 'backup'], 1, { promotedBy: 'Pacemaker' })];
  expect(headline(['m1', 'm1', 'm2'], managed)).toBe('Can lose any 2 nodes or any 1 host');
  expect(headline(['m1', 'm1', 'm1', 'm2'], managed)).toBe('Can lose any 2 nodes, or host m2');
});

it('shows a single node in green, unless a warning reports a fault', () => {
  const single = buildVerdictInput(up(1));
  const text = 'Single node, no redundancy';
  expect(computeVerdict(single, 0)).toMatchObject({ text, detail: '', mark: 'ok', margin: 0 });
  expect(computeVerdict({ ...single, warnings: [{ code: 'link/slow', message: 'Slow.' }] }, 0)).toMatchObject({
    text,
    detail: 'Slow',
    mark: 'warn',
  });
});

it('takes the only replica as needed by design, but not a failure that a manager predicts', () => {
  const markOf = (facts: Partial<DatabaseView>) =>
    computeVerdict(
      buildVerdictInput([withReplicaOverrides(twoBackups(facts), { 'node-2': noReplica, 'node-3': noReplica })]),
      0,
    ).mark;
  expect([markOf({}), markOf({ predictions: [{ without: ['node-2'], fails: 'No fencing' }] })]).toEqual(['ok', 'warn']);
});

it.for<[string, DatabaseView[]]>([
  [
    'Corosync needs 2 of 3 votes to promote a copy',
    [withReplicaOverrides(membership({ withoutQuorum: 'freezes' }), { 'node-3': hanging }), twoBackups(byPacemaker)],
  ],
  ['Commits wait for 2 backups', [twoBackups({ ...byPacemaker, needsFollowers: { count: 2 } })]],
  ['No backup of OVN NB can take over', [activeBackup(['active', 'dead'], 1, byPacemaker)]],
])('says in the second line why a node is needed: %s', ([detail, databases]) => {
  expect(computeVerdict(buildVerdictInput(databases), 0)).toMatchObject({ detail, margin: 0 });
});

it.for([
  [3, 'only node-2, node-3 or node-4'],
  [4, 'any node but node-1'],
] as const)('lists %i backups as %s', ([count, names]) => {
  const lab = buildVerdictInput([activeBackup(['active', ...Array<'backup'>(count).fill('backup')])]);
  expect(computeVerdict(lab, 0).text).toBe(`Can lose ${names}`);
});

it('names the fault that has used up the margin, rather than the first one', () => {
  const data = activeBackup(['active', 'backup', 'dead'], 1, { id: 'data', promotedBy: 'Patroni' });
  const store = withReplicaOverrides(cluster(['up', 'up', 'up'], true, { id: 'store' }), { 'node-3': hanging });
  const warnings = ['data', 'store'].map(
    (database) => ({ code: 'replica/stopped', node: 'node-3', database, message: `The ${database} is down.` }) as const,
  );
  expect(computeVerdict({ ...buildVerdictInput([data, store]), warnings }, 0).detail).toBe('The store is down');
});
