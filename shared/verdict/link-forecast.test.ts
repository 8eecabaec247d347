import { expect, it } from 'vitest';
import { notReplicating, withReplicaOverrides } from '../../test/fakes/shared/judged.ts';
import { partitionFaults, linkFaultBetween, buildViewWithLinkFaults } from '../../test/fakes/shared/linked.ts';
import { activeBackup, cluster } from '../../test/fakes/shared/replicas.ts';
import { byPacemaker, hanging, impairedBy, membership } from '../../test/fakes/shared/states.ts';
import { withSynchronousStandby } from '../../test/fakes/shared/synchronous.ts';
import type { DatabaseView } from '../model/database.ts';
import type { LinkState } from '../model/link.ts';
import { forecastLinkFaults } from './link-forecast.ts';

const nb = cluster(['up', 'up', 'up'], true, { ports: { peers: 6643, clients: 6641 } });
const raft = [
  nb,
  {
    ...nb,
    id: 'sb',
    short: 'OVN SB',
    ports: { peers: 6644, clients: 6642 },
    replicas: nb.replicas.map((one) => ({ ...one, address: null })),
  },
];
const copies = (facts: Partial<DatabaseView> = {}) => activeBackup(['active', 'backup', 'backup'], 1, facts);
const managed = (facts: Partial<DatabaseView> = {}) => [
  cluster(['up', 'up', 'up'], true, {
    id: 'corosync',
    short: 'Corosync',
    protocol: 'corosync',
    ports: { peers: 5405 },
    ...facts,
  }),
  copies({ promotedBy: 'Pacemaker' }),
];
const isolated = partitionFaults([1], [2, 3]);

it.each([
  [
    'the leader is isolated',
    raft,
    isolated,
    [
      'node-2 and node-3 keep the quorum of OVN NB and OVN SB (2 of 3), and elect a new leader',
      'Writes fail on node-1',
    ],
  ],
  [
    'the followers are cut from each other',
    raft,
    linkFaultBetween(2, 3),
    [
      'node-1, node-2 and node-3 keep the quorum of OVN NB and OVN SB (3 of 3), and writes go on without an election',
      'Afterwards, the lab can lose only node-2 or node-3',
    ],
  ],
  [
    'every voter is alone',
    raft,
    [...isolated, ...linkFaultBetween(2, 3)],
    ['No side has the 2 of 3 votes for OVN NB and OVN SB, so writes stop'],
  ],
  [
    'the port of the clients is cut',
    raft,
    partitionFaults([1], [2, 3], { port: 6641 }),
    ['No other node reaches the leader, node-1, so other clients cannot write to OVN NB'],
  ],
  [
    'another port is cut',
    raft,
    linkFaultBetween(1, 2, { port: 22 }),
    ['The databases are not affected', 'Afterwards, the lab can lose any 1 node'],
  ],
  [
    'a link is slow',
    raft,
    linkFaultBetween(1, 2, { loss: 0, delayMs: 50 }),
    [
      'Requests to OVN NB and OVN SB can take longer, and so can replication',
      'Afterwards, the lab can lose any 1 node',
    ],
  ],
  [
    'the primary is isolated',
    [copies()],
    isolated,
    [
      'node-1 goes on taking writes to OVN NB, but only from its own clients',
      'node-2 and node-3 get no more writes',
      'Promoting node-2 or node-3 can cause split brain, and loses what node-1 acknowledges meanwhile',
    ],
  ],
  [
    'a synchronous primary is isolated',
    [copies({ needsFollowers: { count: 1 } })],
    isolated,
    [
      'Commits to OVN NB on node-1 wait, because too few backups confirm them',
      'node-2 and node-3 get no more writes',
      'Promoting node-2 or node-3 can cause split brain',
    ],
  ],
  [
    'a backup is isolated',
    [copies()],
    partitionFaults([3], [1, 2]),
    [
      'node-1 goes on taking writes to OVN NB',
      'node-3 gets no more writes',
      'Promoting node-3 can cause split brain, and loses what node-1 acknowledges meanwhile',
      'Afterwards, the lab can lose only node-3',
    ],
  ],
  [
    'the promoted node is isolated',
    managed(),
    isolated,
    [
      'node-2 and node-3 keep the quorum of Corosync (2 of 3)',
      'Pacemaker stops OVN NB on node-1, and promotes node-2 or node-3',
      'What node-1 acknowledges until then is lost',
    ],
  ],
  [
    'the manager ignores its quorum',
    managed({ withoutQuorum: 'continues' }),
    isolated,
    [
      'node-2 and node-3 keep the quorum of Corosync (2 of 3)',
      'node-1 stays active, and Pacemaker promotes another copy of OVN NB beyond the cut: split brain',
    ],
  ],
  [
    'a manager has a bridge',
    managed(),
    linkFaultBetween(1, 3),
    [
      'Corosync needs all links within its group, and chooses 2 of 3 members for it',
      'If node-1 is left out, Pacemaker promotes another copy of OVN NB',
      'Afterwards, the lab cannot lose another node',
    ],
  ],
])('says what happens if %s', (_title, databases, links, sentences) => {
  expect(forecastLinkFaults(buildViewWithLinkFaults(databases, []), links)).toEqual(sentences);
});

it('adds a link to the present cuts, but replaces them with a partition', () => {
  const lab = buildViewWithLinkFaults([nb], partitionFaults([3], [1, 2]));
  expect(forecastLinkFaults(lab, linkFaultBetween(1, 2))).toEqual([
    'No side has the 2 of 3 votes for OVN NB, so writes stop',
  ]);
  expect(forecastLinkFaults(lab, isolated, 'partition')).toEqual(
    forecastLinkFaults(buildViewWithLinkFaults([nb], []), isolated),
  );
});

it('leaves no client to a server that the load balancer does not reach', () => {
  const lab = buildViewWithLinkFaults(managed(), [], { entry: 'balancer' });
  expect(forecastLinkFaults(lab, [{ from: 'balancer', to: 'node-1', delayMs: 0, loss: 100 }])).toEqual([
    'Clients no longer reach the active server, node-1, so writes to OVN NB stop',
  ]);
});

const forecastFor = (databases: readonly DatabaseView[], links: readonly LinkState[] = isolated) =>
  forecastLinkFaults(buildViewWithLinkFaults(databases, []), links).join('. ');

it('forgets the effects of the faults that a change replaces', () => {
  const mild = linkFaultBetween(2, 3, { loss: 1 });
  expect(forecastLinkFaults(buildViewWithLinkFaults([nb], linkFaultBetween(2, 3, { loss: 80 })), mild).join('. ')).toBe(
    forecastFor([nb], mild),
  );
  const second = partitionFaults([2], [1, 3]);
  for (const [healthy, effects] of [
    [nb, { ...impairedBy('blocked'), role: 'candidate', peers: [], index: 1 }],
    [copies(), notReplicating],
  ] as const) {
    const lab = buildViewWithLinkFaults(
      [withReplicaOverrides({ ...healthy, outage: { why: 'Cut' } }, { 'node-3': effects })],
      partitionFaults([3], [1, 2]),
    );
    expect(forecastLinkFaults(lab, second, 'partition').join('. ')).toBe(forecastFor([healthy], second));
  }
});

it('keeps the problems that no link has caused', () => {
  expect(forecastFor([withReplicaOverrides(nb, { 'node-3': impairedBy('cannot-write') })])).toContain(
    'No side has the 2 of 3 votes',
  );
  expect(forecastFor([{ ...nb, outage: { why: 'No address' } }], linkFaultBetween(2, 3))).not.toContain('Afterwards');
});

it('looks at the node that leads, whichever that is', () => {
  const moved = withReplicaOverrides(nb, { 'node-1': { leads: false }, 'node-2': { leads: true } });
  expect(forecastFor([moved], partitionFaults([2], [1, 3], { port: 6641 }))).toContain(
    'No other node reaches the leader, node-2',
  );
  expect(forecastFor([activeBackup(['backup', 'active', 'backup'], 2)])).toContain('node-2 goes on taking writes');
});

it('lets commits wait only if the cut takes a backup that has to confirm them', () => {
  const synchronous = [copies({ needsFollowers: { count: 1, among: ['node-2'] } })];
  expect(forecastFor(synchronous, linkFaultBetween(1, 2))).toContain('Commits to OVN NB on node-1 wait');
  expect(forecastFor(synchronous, linkFaultBetween(1, 3))).toContain('node-1 goes on taking writes');
  expect(forecastFor(synchronous, linkFaultBetween(2, 3))).toContain('Replication of OVN NB goes on');
});

const allAlone = [...isolated, ...linkFaultBetween(2, 3)];
const silent = withReplicaOverrides(membership(), { 'node-1': hanging, 'node-2': hanging, 'node-3': hanging });

it.for<[string, DatabaseView[], readonly LinkState[]]>([
  ['beyond the cut: split brain', managed({ withoutQuorum: 'freezes' }), isolated],
  ['Pacemaker stops OVN NB on all nodes', managed(), allAlone],
  ['votes for Corosync. node-1 goes on taking writes', managed({ withoutQuorum: 'freezes' }), allAlone],
  ['node-3 gets no more writes. Afterwards', managed(), partitionFaults([3], [1, 2])],
  ['Replication of OVN NB goes on', managed(), linkFaultBetween(2, 3)],
  [
    'node-1 is left out. No fencing',
    [membership(), copies({ ...byPacemaker, predictions: [{ without: ['node-1'], fails: 'No fencing' }] })],
    isolated,
  ],
  ['The voters of Corosync may lose each other', managed(), linkFaultBetween(1, 2, { loss: 5 })],
  ['The voters of OVN NB may lose each other', [nb], linkFaultBetween(1, 2, { loss: 60 })],
])('foresees: %s', ([sentence, databases, links]) => {
  expect(forecastFor(databases, links)).toContain(sentence);
});

it('says nothing about a manager that was not observed, or that has no voter on the primary', () => {
  expect(forecastFor([silent])).toContain('there is no forecast');
  expect(forecastFor([silent, copies(byPacemaker)])).not.toMatch(/Pacemaker|Corosync/);
  const fourth = activeBackup(['backup', 'backup', 'backup', 'active'], 4, byPacemaker);
  expect(forecastFor([membership(), fourth], linkFaultBetween(1, 4))).toContain('node-4 goes on taking writes');
});

it('does not blame a cut for a voter that is down, or for clients whose port stays open', () => {
  expect(forecastFor([cluster(['up', 'up', 'silent'])], linkFaultBetween(2, 3))).not.toContain('Writes fail');
  const twoPorts = copies({ ports: { peers: 7000, clients: 7001 } });
  expect(forecastFor([twoPorts], partitionFaults([1], [2, 3], { port: 7000 }))).toContain(
    'goes on taking writes to OVN NB. ',
  );
});

it('takes the synchronous mode of a manager into account', () => {
  const synchronous = [membership(), withSynchronousStandby(copies(byPacemaker), 'node-3')];
  expect(forecastFor(synchronous)).toContain('and promotes node-3. No acknowledged write is lost');
  expect(forecastFor(synchronous, partitionFaults([3], [1, 2]))).toContain(
    'Commits wait until Pacemaker no longer treats node-3 as synchronous',
  );
});

it('promises no promotion if the synchronous standby is cut off with the primary', () => {
  const members = cluster(['up', 'up', 'up', 'up', 'up'], true, { id: 'corosync', protocol: 'corosync' });
  const five = activeBackup(['active', 'backup', 'backup', 'backup', 'backup'], 1, byPacemaker);
  expect(forecastFor([members, withSynchronousStandby(five, 'node-2')], partitionFaults([1, 2], [3, 4, 5]))).toContain(
    'can promote no backup on the other side, so writes stop',
  );
});
