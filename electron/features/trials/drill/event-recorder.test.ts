import { expect, test } from 'vitest';
import type { EntityView } from '../../../../shared/model/entity.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { cluster, database, replica } from '../../../../test/fakes/shared/replicas.ts';
import { DrillEventRecorder } from './event-recorder.ts';
import { describeInstability } from '../checks/stable.ts';

const viewOf = (at: number, databases: LabView['databases'], entities: readonly Partial<EntityView>[] = []) =>
  ({ at, databases, nodes: [], logical: {}, entities: { answers: true, entities } }) as unknown as LabView;
const vip = (...nodes: string[]) => ({
  kind: 'address',
  name: 'VirtualIP',
  on: nodes.map((node) => ({ node, state: null })),
});
const promoted = (active: number, others: Partial<Parameters<typeof replica>[1]> = {}) =>
  database(
    [1, 2].map((n) => replica(n, { votes: false, leads: n === active, ...(n === active ? {} : others) })),
    { protocol: 'ovsdb-sync' },
  );

test('records a promotion and a moved address when they are first seen', () => {
  const laps = new DrillEventRecorder(1000, 'nb', 'node-1', viewOf(900, [promoted(1)], [vip('node-1')]));
  laps.recordViewChanges(viewOf(1100, [promoted(1)], [vip('node-1')]));
  expect(laps.sortedEvents).toEqual([]);
  laps.recordViewChanges(viewOf(5700, [promoted(2)], [vip()]));
  laps.recordViewChanges(viewOf(6100, [promoted(2)], [vip('node-2')]));
  laps.recordViewChanges(viewOf(7000, [promoted(2)], [vip('node-2')]));
  expect(laps.sortedEvents).toEqual([
    { id: 'leader', title: 'node-2 leads', ms: 4700 },
    { id: 'address', title: 'VirtualIP is on node-2', ms: 5100 },
  ]);
});

test('records the faults and repairs that somebody else makes, but not its own fault', () => {
  const labAt = (at: number, states: readonly string[], links: readonly object[] = []) =>
    ({
      ...viewOf(at, []),
      nodes: states.map((state, index) => ({ name: `node-${index + 1}`, state, cut: false })),
      networks: [{ role: 'mgmt', links }],
    }) as unknown as LabView;
  const laps = new DrillEventRecorder(1000, 'nb', 'node-1', labAt(900, ['running', 'running']));
  for (const view of [
    labAt(1100, ['stopped', 'running']),
    labAt(2000, ['stopped', 'paused']),
    labAt(2500, ['stopped', 'paused']),
    labAt(3000, ['running', 'paused']),
    labAt(4000, ['running', 'paused'], [{ from: 'node-1', to: 'node-2', loss: 100 }]),
  ])
    laps.recordOtherChanges(view, 'node-1');
  expect(laps.sortedEvents).toEqual([
    { id: 'other-1', title: 'Meanwhile, node-2 is paused', ms: 1000 },
    { id: 'other-2', title: 'Meanwhile, node-1 is running', ms: 2000 },
    { id: 'other-3', title: 'Meanwhile, the link faults have changed', ms: 3000 },
  ]);
});

test("takes the time of an address move from the kernel, not from the cluster manager's earlier announcement", () => {
  const laps = new DrillEventRecorder(1000, 'nb', 'node-1', viewOf(900, [promoted(1)], [vip('node-1')]));
  laps.recordAddressArrival('VirtualIP is on node-1', 990);
  laps.recordViewChanges(viewOf(5600, [promoted(1)], [vip('node-2')]));
  laps.recordAddressArrival('VirtualIP is on node-2', 6050);
  laps.recordAddressArrival('VirtualIP is on node-2', 9000);
  laps.recordViewChanges(viewOf(9100, [promoted(1)], [vip('node-2')]));
  expect(laps.sortedEvents).toEqual([{ id: 'address', title: 'VirtualIP is on node-2', ms: 5050 }]);
});

test('records the leader that the servers of a cluster report, and ignores an election on the broken node', () => {
  const laps = new DrillEventRecorder(1000, 'nb', 'node-1', viewOf(900, [cluster(['up', 'up', 'up'])]), {
    clientReportsLeaders: true,
  });
  const asking = (n: number) =>
    database([1, 2, 3].map((one) => replica(one, { term: 4, ...(one === n ? { role: 'candidate' } : {}) })));
  laps.recordViewChanges(viewOf(1500, [asking(1)]));
  expect(laps.sortedEvents).toEqual([]);
  laps.recordViewChanges(viewOf(1900, [asking(3)]));
  laps.recordLeader('node-3', 2010, false);
  laps.recordViewChanges(viewOf(2200, [cluster(['silent', 'silent', 'up'])]));
  expect(laps.sortedEvents).toEqual([
    { id: 'candidate', title: 'node-3 asks for votes, term 4', ms: 900 },
    { id: 'leader', title: 'node-3 leads', ms: 1010 },
  ]);
});

test("takes a cluster's new leader from the observers if its servers do not tell the canary", () => {
  const laps = new DrillEventRecorder(1000, 'nb', 'node-1', viewOf(900, [cluster(['up', 'up', 'up'])]));
  laps.recordViewChanges(viewOf(1200, [cluster(['up', 'up', 'up'], false)]));
  laps.recordViewChanges(viewOf(1300, [cluster(['up', 'up', 'up'])]));
  laps.recordViewChanges(viewOf(5000, [cluster(['silent', 'up', 'up'])]));
  expect(laps.sortedEvents).toEqual([{ id: 'leader', title: 'node-2 leads', ms: 4000 }]);
});

test('does not record the old leader as a new one, unless its server was killed', () => {
  const laps = new DrillEventRecorder(1000, 'nb', 'node-1', viewOf(900, [cluster(['up', 'up', 'up'])]));
  laps.recordLeader('node-1', 1100, false);
  expect(laps.sortedEvents).toEqual([]);
  laps.recordLeader('node-1', 1100, true);
  expect(laps.sortedEvents).toEqual([{ id: 'leader', title: 'node-1 leads', ms: 100 }]);
});

test('roles are stable if all nodes that respond name the same leader, except the broken node', () => {
  const whole = viewOf(0, [cluster(['up', 'up', 'up'])]);
  expect(describeInstability(whole, 'nb', null)).toBeNull();
  expect(describeInstability(whole, 'nb', 'node-1')).toBe('node-1 still seems to lead.');
  expect(describeInstability(whole, 'sb', null)).toBe('The state of sb is unknown.');
  expect(describeInstability(viewOf(0, [cluster(['up', 'up', 'up'], false)]), 'nb', null)).toBe(
    'OVN Northbound has no leader.',
  );
  const { replicas, ...rest } = cluster(['up', 'up', 'up']);
  const split = {
    ...rest,
    replicas: replicas.map((one) => (one.node === 'node-3' ? { ...one, leader: 'node-3' } : one)),
  };
  expect(describeInstability(viewOf(0, [split]), 'nb', null)).toContain('node-3 names node-3');
  expect(describeInstability(viewOf(0, [split]), 'nb', 'node-3')).toBeNull();
  const asks = {
    ...rest,
    replicas: replicas.map((one) => (one.node === 'node-3' ? { ...one, role: 'candidate' } : one)),
  };
  expect(describeInstability(viewOf(0, [asks]), 'nb', null)).toBe('node-3 asks for votes.');
  expect(describeInstability(viewOf(0, [asks]), 'nb', 'node-3')).toBeNull();
});

test('records a leader that a supervisor restarted', () => {
  const before = viewOf(900, [promoted(1)]);
  const nobody = { ...promoted(1), replicas: promoted(1).replicas.map((one) => ({ ...one, leads: false })) };
  const laps = new DrillEventRecorder(1000, 'nb', null, before);
  laps.recordViewChanges(viewOf(1500, [nobody]));
  laps.recordViewChanges(viewOf(5000, [promoted(1)]));
  expect(laps.sortedEvents).toEqual([{ id: 'leader', title: 'node-1 leads', ms: 4000 }]);
});
