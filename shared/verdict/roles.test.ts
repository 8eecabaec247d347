import { describe, expect, it } from 'vitest';
import { activeBackup, cluster, dqlite } from '../../test/fakes/shared/replicas.ts';
import { impairedBy, membership, threeVoters } from '../../test/fakes/shared/states.ts';
import { corosync } from '../../test/fakes/shared/traits.ts';
import { LabError } from '../errors.ts';
import type { DatabaseView } from '../model/database.ts';
import type { Replica } from '../model/replica.ts';
import { listRoleNames } from '../model/role-words.ts';
import {
  findDatabaseIdByPort,
  listRankedFollowers,
  resolveNode,
  resolveNodes,
  findWritingNode,
  type RoleContext,
  type LabWithRoles,
} from './roles.ts';

/** A lab whose nodes are as its first database says. */
function labOf(...databases: readonly DatabaseView[]): LabWithRoles {
  const nodes = (databases[0]?.replicas ?? []).map(({ node, kind, cut }) => ({
    name: node,
    state: kind === 'gone' ? ('stopped' as const) : ('running' as const),
    cut: cut === true,
  }));
  return { name: 'a', nodes, databases };
}

/** @param changes by the number of the node */
const changed = (database: DatabaseView, changes: Readonly<Record<number, Partial<Replica>>>): DatabaseView => ({
  ...database,
  replicas: database.replicas.map((one, at) => ({ ...one, ...changes[at + 1] })),
});

/** What the user is told. */
function told(lab: LabWithRoles, word: string, context?: RoleContext): string | null {
  try {
    return resolveNode(lab, word, context).explanation;
  } catch (error) {
    if (!(error instanceof LabError)) throw error;
    return `${error.message} ${error.fix ?? ''}`;
  }
}

const copies = activeBackup(['active', 'backup', 'backup']);
const raft = cluster(['up', 'up', 'up']);
const ledBy = (n: number, id: string) =>
  changed({ ...raft, id, short: id.toUpperCase() }, { 1: { leads: false, kind: 'voter' }, [n]: { leads: true } });
const withWords = (database: DatabaseView, leader: string, follower: string): DatabaseView => ({
  ...database,
  traits: { ...database.traits, words: { ...database.traits.words, leader, follower } },
});

describe('the words', () => {
  it.each([
    ['leader primary active promoted master master-nb', 'node-1'],
    ['follower standby replica backup unpromoted hot-spare backup-nb', 'node-2'],
  ])('%s are %s', (words, node) => {
    const lab = labOf(withWords(copies, 'master', 'Hot spare'));
    for (const word of words.split(' '))
      expect(resolveNode(lab, word)).toEqual({ node, explanation: `"${word}" is ${node}.` });
  });

  it('lose against the name of a node', () => {
    const lab = labOf(copies);
    const named = { ...lab, nodes: [...lab.nodes, { name: 'backup' }] };
    expect(resolveNode(named, 'backup')).toEqual({ node: 'backup', explanation: null });
  });

  it.each(['master', 'constructor', 'leader-sb', 'gateway-nb', ''])('do not include "%s"', (word) => {
    expect(told(labOf(copies), word)).toBe(
      `a has no node "${word}". It has node-1, node-2, node-3. Its roles are leader, follower, active, backup.`,
    );
  });

  it('are all understood if they are offered', () => {
    const lab = labOf(copies, ledBy(1, 'sb'));
    const words = listRoleNames(lab.databases);
    expect(words).toContain('follower-sb');
    expect(new Set(words.map((word) => resolveNode(lab, word).node))).toEqual(new Set(['node-1', 'node-2']));
  });

  it('include the gateway', () => {
    const gateways = [{ port: 'lrp', node: 'node-3', standby: [] }];
    expect(told({ ...labOf(raft), logical: { gateways } }, 'gateway')).toBe('"gateway" is node-3.');
    expect(told(labOf(raft), 'gateway')).toContain('a has no active gateway.');
  });
});

describe('the leader', () => {
  const split = labOf(activeBackup(['active', 'active', 'backup']));

  it('is not chosen in a split, unless the caller knows which one counts', () => {
    expect(told(split, 'primary')).toBe(
      'OVN Northbound is split: node-1 and node-2 each accept writes. Name one of them in place of "primary".',
    );
    expect(resolveNode(split, 'leader', { preferredSplitLeader: 'node-2' }).node).toBe('node-2');
  });

  it('is missing after a kill, and the error names the node that is down', () => {
    expect(told(labOf(activeBackup(['dead', 'backup'])), 'leader')).toBe(
      'OVN Northbound has no leader at the moment. Name a node instead: node-1 is stopped.',
    );
  });

  it('has to be the same in all databases, or the word says which one it means', () => {
    expect(told(labOf(ledBy(2, 'nb'), ledBy(2, 'sb')), 'leader')).toBe('"leader" is node-2 (NB, SB).');
    const lab = labOf(ledBy(2, 'nb'), ledBy(3, 'sb'));
    expect(told(lab, 'leader')).toBe(
      'The databases of a have different leaders: node-2 for NB, node-3 for SB. Choose the database with `leader-nb` or `leader-sb`, or name a node.',
    );
    expect(told(lab, 'leader', { database: 'nb' })).toBe('"leader" is node-2 (NB).');
    expect(told(lab, 'leader-sb', { database: 'nb' })).toBe('"leader-sb" is node-3 (SB).');
  });

  it.each<[string, readonly DatabaseView[]]>([
    ['a membership', [{ ...ledBy(3, 'quorum'), ...corosync }, copies]],
    ['the store of a manager', [{ ...copies, promotionNeeds: ['quorum'] }, ledBy(3, 'quorum')]],
  ])('of %s is only meant if it is named', (_, databases) => {
    const nodes = ['leader', 'leader-quorum'].map((word) => resolveNode(labOf(...databases), word).node);
    expect(nodes).toEqual(['node-1', 'node-3']);
  });

  it('is any member where all accept writes', () => {
    const group = cluster(['silent', 'up', 'up'], false, { traits: { ...raft.traits, leaderless: true } });
    expect(told(labOf(group), 'leader')).toBe('"leader" is node-2, since every member accepts writes.');
  });
});

describe('a follower', () => {
  const sync = copies.replicas[1]?.sync;

  it.each<[string, DatabaseView]>([
    ['is disconnected', changed(copies, { 2: { cut: true } })],
    ['is cut from its source', changed(copies, { 2: { cutFrom: ['node-1'] } })],
    ['has no connection', changed(copies, { 2: { sync: { ...sync!, connected: false } } })],
    ['is passed over', changed(copies, { 2: { passedOver: 'it is not synchronous' } })],
    ['reaches no voter', cluster(['up', 'cut', 'up'])],
    ['is a spare', dqlite(['up', 'up', 'up'], true, ['voter', 'spare'])],
    ['has no vote', dqlite(['up', 'up', 'up'], true, ['voter', 'stand-by'])],
  ])('is node-3 if node-2 %s', (_, database) => {
    expect(told(labOf(database), 'follower')).toBe('"follower" is node-3.');
  });

  it('is missing if the only other copy does not replicate from a leader that works', () => {
    const broken = changed(activeBackup(['active', 'backup']), { 2: { sync: { ...sync!, connected: false } } });
    expect(told(labOf(broken), 'follower')).toContain('OVN Northbound has no follower at the moment.');
  });

  it.each<[string, DatabaseView]>([
    ['dead', activeBackup(['dead', 'backup', 'backup'])],
    ['isolated', changed(copies, { 2: { cutFrom: ['node-1'] }, 3: { cutFrom: ['node-1'] } })],
  ])('can still be promoted when its leader is %s', (_, database) => {
    expect(told(labOf(database), 'standby')).toBe('"standby" is node-2, which is not known to replicate now.');
  });

  it('is from the first side, even if the leader is on another', () => {
    const lab = labOf(changed(copies, { 3: { cutFrom: ['node-1', 'node-2'] } }));
    expect(resolveNode(lab, 'follower', { sides: [['node-3'], ['node-1', 'node-2']] }).node).toBe('node-3');
  });

  it('leads no other database, also for a command about one of them', () => {
    const two = labOf(ledBy(1, 'nb'), ledBy(2, 'sb'));
    expect([{}, { database: 'nb' }].map((one) => resolveNode(two, 'follower', one).node)).toEqual(['node-3', 'node-3']);
    expect(told(labOf(...two.databases, ledBy(3, 'ic')), 'follower')).toContain('`follower-nb` or `follower-sb`');
  });

  it('is another node than all other arguments', () => {
    const nodesOf = (...words: string[]) => resolveNodes(labOf(copies), words).map(({ node }) => node);
    expect(nodesOf('follower', 'leader', 'follower')).toEqual(['node-2', 'node-1', 'node-3']);
    expect(nodesOf('follower', 'node-2')).toEqual(['node-3', 'node-2']);
    expect(() => nodesOf('follower', 'follower', 'follower')).toThrow('has no other follower');
  });
});

it('finds a database by the port of its clients', () => {
  const lab = labOf(membership(), threeVoters({ ports: { peers: 6643, clients: 6641 } }));
  expect([findDatabaseIdByPort(lab, 6641), findDatabaseIdByPort(lab, 6643)]).toEqual(['nb', undefined]);
});

it('counts a stand-by as a follower after the voters, while it replicates', () => {
  const followersWith = (facts: Partial<Replica>) => {
    const view = changed(dqlite(['up', 'up', 'up'], true, ['voter', 'stand-by']), { 2: facts });
    return listRankedFollowers(labOf(view), view);
  };
  expect(followersWith({})).toEqual(['node-3', 'node-2']);
  for (const facts of [{ answers: false }, { connected: false }, { cutFrom: ['node-1'] }, impairedBy('behind')])
    expect(followersWith(facts)).toEqual(['node-3']);
});

it('takes a voter that does not replicate for a follower only while there is no quorum', () => {
  expect(told(labOf(cluster(['up', 'up', 'silent', 'silent'])), 'follower')).toBe(
    '"follower" is node-2, which is not known to replicate now.',
  );
  expect(told(labOf(changed(raft, { 3: impairedBy('behind') })), 'follower', { exceptNodes: ['node-2'] })).toContain(
    'has no other follower',
  );
});

it('has a writing node only with one leader that runs and has its quorum', () => {
  const views = [raft, cluster(['up', 'up'], false), cluster(['up', 'silent']), activeBackup(['active', 'active'])];
  expect(views.map((view) => findWritingNode(labOf(view), view))).toEqual(['node-1', null, null, null]);
  expect(findWritingNode({ nodes: [{ name: 'node-1', state: 'paused' }, { name: 'node-2' }] }, raft)).toBeNull();
});

it('gives no role away during a challenge', () => {
  const hidden = { ...labOf(raft), concealed: true } as const;
  expect(told(hidden, 'leader')).toBe('A challenge hides the roles in a. Name a node: node-1, node-2 or node-3.');
  expect(resolveNode(hidden, 'node-2').node).toBe('node-2');
});

it('blames the argument that has the word', () => {
  const failure = (code: string, field: string) => expect.objectContaining({ code, field });
  const lab = labOf(cluster(['up', 'up'], false));
  expect(() => resolveNode(lab, 'leader')).toThrow(failure('input/invalid', 'node'));
  expect(() => resolveNode(lab, 'boss')).toThrow(failure('input/unknown', 'node'));
  expect(() => resolveNode({ ...lab, concealed: true }, 'leader', { errorField: 'to' })).toThrow(
    failure('input/invalid', 'to'),
  );
});
