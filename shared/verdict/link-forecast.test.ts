import { expect, it } from 'vitest';
import { apart, between, linkedLab } from '../../test/fakes/shared/linked.ts';
import { activeBackup, cluster } from '../../test/fakes/shared/replicas.ts';
import { linkForecast } from './link-forecast.ts';
import type { DatabaseView } from '../model/database.ts';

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
const isolated = apart([1], [2, 3]);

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
    between(2, 3),
    [
      'node-1, node-2 and node-3 keep the quorum of OVN NB and OVN SB (3 of 3), and writes go on without an election',
      'Afterwards, the lab can lose only node-2 or node-3',
    ],
  ],
  [
    'every voter is alone',
    raft,
    [...isolated, ...between(2, 3)],
    ['No side has the 2 of 3 votes for OVN NB and OVN SB, so writes stop'],
  ],
  [
    'the port of the clients is cut',
    raft,
    apart([1], [2, 3], { port: 6641 }),
    ['No other node reaches the leader, node-1, so other clients cannot write to OVN NB'],
  ],
  [
    'another port is cut',
    raft,
    between(1, 2, { port: 22 }),
    ['The databases are not affected', 'Afterwards, the lab can lose any 1 node'],
  ],
  [
    'a link is slow',
    raft,
    between(1, 2, { loss: 0, delayMs: 50 }),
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
    apart([3], [1, 2]),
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
    between(1, 3),
    [
      'Corosync needs all links within its group, and chooses 2 of 3 members for it',
      'If node-1 is left out, Pacemaker promotes another copy of OVN NB',
      'Afterwards, the lab cannot lose another node',
    ],
  ],
])('says what happens if %s', (_title, databases, links, sentences) => {
  expect(linkForecast(linkedLab(databases, []), links)).toEqual(sentences);
});

it('adds a link to the present cuts, but replaces them with a partition', () => {
  const lab = linkedLab([nb], apart([3], [1, 2]));
  expect(linkForecast(lab, between(1, 2))).toEqual(['No side has the 2 of 3 votes for OVN NB, so writes stop']);
  expect(linkForecast(lab, isolated, 'partition')).toEqual(linkForecast(linkedLab([nb], []), isolated));
});

it('leaves no client to a server that the load balancer does not reach', () => {
  const lab = linkedLab(managed(), [], { entry: 'balancer' });
  expect(linkForecast(lab, [{ from: 'balancer', to: 'node-1', delayMs: 0, loss: 100 }])).toEqual([
    'Clients no longer reach the active server, node-1, so writes to OVN NB stop',
  ]);
});
