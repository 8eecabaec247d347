import { expect, it } from 'vitest';
import { raftRoleNames } from '../model/replication.ts';
import { createReplica, type Replica } from '../model/replica.ts';
import type { DatabaseView } from '../model/database.ts';
import type { LabLink, Partition } from '../model/link.ts';
import { planPartition, type PartitionedLab } from './partition.ts';
import { canConnect, findPartitionSides } from './reach.ts';

const namesOf = (count: number) => Array.from({ length: count }, (_, at) => `n${at + 1}`);

/** @param leaders the nodes that say that they lead */
function lab(count: number, leaders = ['n2'], auxiliary: readonly string[] = []): PartitionedLab {
  const replicas = namesOf(count).map((node): Replica => {
    const leads = leaders.includes(node);
    return createReplica({ node, kind: leads ? 'active' : 'standby', leads, source: '', observedAt: 1, answers: true });
  });
  const database = {
    title: 'DB',
    traits: { decides: 'promotion', label: '', words: raftRoleNames },
    replicas,
  } as unknown as DatabaseView;
  const nodes = [
    ...namesOf(count).map((name) => ({ name })),
    ...auxiliary.map((name) => ({ name, auxiliary: 'balancer' })),
  ];
  return { name: 'a', nodes, databases: [database] };
}

const cutsOf = (of: PartitionedLab, partition: Partition) =>
  planPartition(of, partition).links.map((link) => ({ ...link, network: 'mgmt' }) as LabLink);
const directions = (of: PartitionedLab, partition: Partition) =>
  cutsOf(of, partition).map(({ from, to }) => `${from}>${to}`);

it('makes members that are not named one more side, and spares auxiliary nodes unless they are named', () => {
  const five = lab(5, ['n2'], ['lb']);
  const partition: Partition = { shape: 'groups', groups: [['n1'], ['leader', 'n4']] };
  expect(planPartition(five, partition).title).toBe('Partition n1 | n2, n4 | n3, n5; lb keeps its links');
  expect(findPartitionSides(cutsOf(five, partition), namesOf(5))).toEqual([['n1'], ['n2', 'n4'], ['n3', 'n5']]);
  expect(directions(five, partition).join()).not.toContain('lb');
  expect(directions(lab(2, [], ['lb']), { shape: 'groups', groups: [['lb', 'n1']] })).toEqual([
    'lb>n2',
    'n1>n2',
    'n2>lb',
    'n2>n1',
  ]);
});

it.each<[Partition, string[]]>([
  [{ shape: 'isolate' }, ['n2>n1', 'n2>n3', 'n1>n2', 'n3>n2']],
  [{ shape: 'isolate', node: 'standby' }, ['n1>n2', 'n1>n3', 'n2>n1', 'n3>n1']],
  [{ shape: 'bridge' }, ['n1>n3', 'n3>n1']],
  [{ shape: 'one-way', node: 'n3' }, ['n1>n3', 'n2>n3']],
  [{ shape: 'groups', groups: [['n3']], oneWay: true }, ['n3>n1', 'n3>n2']],
])('cuts the links of %j', (partition, cut) => {
  expect(directions(lab(3), partition)).toEqual(cut);
});

it.each([4, 5, 6, 7, 8, 9, 16])('gives each of %i members in a ring another majority', (count) => {
  const cuts = cutsOf(lab(count), { shape: 'ring' });
  const seen = namesOf(count).map((one) => namesOf(count).filter((other) => canConnect(cuts, one, other)));
  expect(seen.filter(({ length }) => length <= count / 2 || length === count)).toEqual([]);
  expect(new Set(seen.map(String)).size).toBe(count);
});

it.each<[PartitionedLab, Partition, string]>([
  [lab(3), { shape: 'ring' }, 'A ring needs at least 4 members.'],
  [lab(2), { shape: 'bridge' }, 'A bridge needs at least 3 members.'],
  [lab(1, ['n1']), { shape: 'isolate' }, 'A partition needs at least 2 members.'],
  [lab(3, []), { shape: 'isolate' }, 'DB has no leader at the moment.'],
  [lab(3, ['n1', 'n3']), { shape: 'isolate', node: 'primary' }, 'DB is split: n1 and n3 each accept writes.'],
  [lab(3), { shape: 'groups', groups: [['n1'], ['n1']] }, 'n1 is named twice.'],
  [lab(3), { shape: 'groups', groups: [['n1', 'n2', 'n3'], []] }, 'A partition needs two sides'],
  [lab(3), { shape: 'groups', groups: [['constructor']] }, 'a has no node "constructor".'],
])('refuses what is no partition (%#)', (of, partition, message) => {
  expect(() => planPartition(of, partition)).toThrow(message);
});
