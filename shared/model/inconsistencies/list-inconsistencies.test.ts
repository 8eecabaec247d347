import { describe, expect, it } from 'vitest';
import { threeNodeLab } from '../../../test/fakes/shared/lab-view.ts';
import { activeBackup, cluster } from '../../../test/fakes/shared/replicas.ts';
import type { DatabaseView } from '../database.ts';
import type { EntityView } from '../entity.ts';
import type { LabView } from '../lab.ts';
import type { KnownServer, Replica } from '../replica.ts';
import { listInconsistencies } from './list-inconsistencies.ts';

const healthy = cluster(['up', 'up', 'up']);
const ghost = { id: 'beef', address: 'http://127.0.0.1:12380', node: null };
const observed = { source: 'test', observedAt: 1000, answers: true };

/** Changes the replicas on the nodes with these numbers. */
const change = (database: DatabaseView, numbers: readonly number[], edit: (replica: Replica) => Partial<Replica>) => ({
  ...database,
  replicas: database.replicas.map((one, index) => (numbers.includes(index + 1) ? { ...one, ...edit(one) } : one)),
});
const listing = (server: KnownServer, numbers = [1, 2, 3], database = healthy) =>
  change(database, numbers, ({ servers }) => ({ servers: [...servers, server] }));
const check = (...args: Parameters<typeof threeNodeLab>) =>
  listInconsistencies(threeNodeLab(...args)).map(
    ({ code, message, informational }) => `${code}${informational === true ? ' (note)' : ''}: ${message}`,
  );

describe('lists of servers', () => {
  it('finds nothing in a healthy lab, during an election, or with a node down', () => {
    expect(check([healthy, activeBackup(['active', 'backup', 'backup'])])).toEqual([]);
    expect(check([cluster(['up', 'up', 'silent'], false)], {}, { 'node-3': { state: 'stopped' } })).toEqual([]);
  });

  it('names a voter that is no node, with or without a quorum', () => {
    const expected = [
      'member/unknown: OVN NB lists a voter that is no node of this lab: beef at http://127.0.0.1:12380. It counts towards the majority all the same.',
    ];
    expect(check([listing(ghost)])).toEqual(expected);
    expect(check([listing(ghost, [1], cluster(['up'], false))])).toEqual(expected);
  });

  it('only notes an unknown server that has no vote, or that responds', () => {
    expect(check([listing({ ...ghost, role: 'learner' })])).toEqual([expect.stringContaining('(note)')]);
    const reached = change(listing(ghost), [1], ({ peers = [] }) => ({ peers: [...peers, 'beef'] }));
    expect(check([reached])).toEqual([expect.stringContaining('(note)')]);
  });

  it('does not call a server unknown that a node without a known id may run', () => {
    const renamed = change(healthy, [1, 2, 3], ({ servers }) => ({ servers: [...servers.slice(0, 2), ghost] }));
    expect(check([change(renamed, [3], () => ({ answers: false, serverId: null }))])).toEqual([]);
  });

  it('trusts one stale list only in a leaderless database', () => {
    const stale = listing(ghost, [2], cluster(['up', 'up', 'up'], false));
    expect(check([stale])).toEqual([]);
    expect(check([{ ...stale, traits: { ...stale.traits, leaderless: true } }])).toEqual([
      expect.stringContaining('member/unknown'),
    ]);
  });

  it('offers to replace a listed node that has no container', () => {
    expect(listInconsistencies(threeNodeLab([listing({ ...ghost, node: 'node-4' })]))).toMatchObject([
      { code: 'member/no-container', node: 'node-4', remedies: [{ do: 'replace-member' }, { do: 'remove-member' }] },
    ]);
  });

  it('names a node that is listed twice, once', () => {
    expect(check([listing({ id: 'beef', address: 'tcp:172.28.31.12:6643', node: 'node-2' })])).toEqual([
      'member/duplicate: OVN NB lists 2 servers on node-2: 0002 at tcp:172.28.31.12:6643 and beef at tcp:172.28.31.12:6643.',
    ]);
  });

  it('names lists that differ, but not while a node has just started or another one joins', () => {
    const differing = listing(ghost, [2]);
    expect(check([differing])).toEqual([
      'member/lists-differ: node-2 and node-1 have different lists of the members of OVN NB: only node-2 has the server beef at http://127.0.0.1:12380.',
    ]);
    expect(check([differing], {}, { 'node-2': { since: 55_000 } })).toEqual([]);
    expect(check([change(differing, [3], () => ({ kind: 'joining' }))])).toEqual([]);
  });
});

describe('identities', () => {
  it('names an id that two servers share, and one that the cluster does not list', () => {
    expect(check([change(healthy, [3], () => ({ serverId: '0002' }))])).toEqual([
      'member/duplicate: OVN NB has the same id, 0002, on node-2 and node-3.',
    ]);
    expect(check([change(healthy, [3], () => ({ serverId: 'f00d' }))])).toEqual([
      'member/other-id: OVN NB on node-3 has the id f00d, but the cluster lists 0003 for that node.',
    ]);
  });

  it('does not take a server of another cluster for a clone, although its id is that of a member', () => {
    const findings = check([change(healthy, [3], () => ({ serverId: '0002', foreign: true }))]);
    expect(findings.filter((finding) => finding.startsWith('member/duplicate'))).toEqual([]);
  });

  it('does not check a member that is still joining', () => {
    const member = { ...observed, name: 'far', address: '172.28.31.130:8443', role: 'spare', status: null };
    expect(check([], { members: [member] })).toEqual([expect.stringContaining('member/unknown')]);
    expect(check([], { members: [{ ...member, joining: true }] })).toEqual([]);
  });

  it("notes a server that is listed at another address than its node's", () => {
    const listedAt = (address: string) =>
      change(healthy, [1, 2, 3], ({ servers }) => ({
        servers: servers.map((one) => (one.node === 'node-3' ? { ...one, address, node: null } : one)),
      }));
    expect(check([listedAt('http://10.9.9.9:2380')])).toEqual([
      'member/other-address (note): OVN NB lists the server of node-3 at http://10.9.9.9:2380, but that node has 172.28.31.13.',
    ]);
    expect(check([listedAt('http://db-3.example:2380')])).toEqual([]);
  });

  it.each([healthy, activeBackup(['active', 'backup', 'backup'])])('names another cluster id ($protocol)', (one) => {
    const database = change(one, [1, 2, 3], ({ node }) => ({ clusterId: node === 'node-3' ? 'bbbb' : 'aaaa' }));
    expect(check([database])).toEqual([
      'replica/foreign: OVN NB on node-3 is in another cluster. Its cluster id is bbbb, and that of node-1 is aaaa.',
    ]);
  });

  it('recognises members by name or address, and names the others and the duplicates', () => {
    const member = (name: string, address: string) => ({ ...observed, name, address, role: 'spare', status: null });
    const members = [member('node-1', ''), member('b', '172.28.31.12:8443'), member('c', '172.28.31.12:8443')];
    expect(check([], { members: [...members, member('far', '172.28.31.130:8443')] })).toEqual([
      'member/unknown (note): The cluster lists a member that is no node of this lab: far at 172.28.31.130:8443.',
      'member/duplicate: The cluster lists 2 members with the same address: b at 172.28.31.12:8443 and c at 172.28.31.12:8443.',
    ]);
  });
});

describe('entities', () => {
  const pool = (state: string, states: readonly string[]): Pick<LabView, 'entities'> => {
    const on = states.map((one, index) => ({ node: `node-${index + 1}`, state: one }));
    const entity: EntityView = { kind: 'storage pool', name: 'shared', state, pending: false, on, facts: [] };
    return { entities: { ...observed, entities: [entity] } };
  };

  it.each([
    ['Errored', ['Created', 'Created', 'Pending'], 'is in the state Errored, and is still pending on node-3'],
    ['Created', ['Created', 'Failed'], 'is in the state Failed on node-2'],
    ['Created', ['Created', 'Created', 'Pending'], 'is still pending on node-3, but not on node-1 and node-2'],
    ['Pending', ['Pending', 'Pending'], 'is still pending on node-1 and node-2, and is not defined on node-3'],
    ['Created', ['Created', 'Created', 'Created', 'Created'], 'is on node-4, which is no node of this lab'],
  ])('notes a pool that is %s, and on its members %j', (state, states, text) => {
    expect(check([], pool(state, states))).toEqual([
      expect.stringContaining(`(note): The storage pool shared ${text}.`),
    ]);
  });

  it('accepts an object that is pending everywhere, and the error of one whose node is down', () => {
    expect(check([], pool('Pending', ['Pending', 'Pending', 'Pending']))).toEqual([]);
    expect(check([], pool('Error', ['Created']), { 'node-1': { state: 'stopped' } })).toEqual([]);
  });
});

it('is silent during a run of any process, and about what a product has reported', () => {
  const databases = [listing(ghost)];
  expect(check(databases, { state: 'forming' })).toEqual([]);
  expect(check(databases, { warnings: [{ code: 'change/running', message: '' }] })).toEqual([]);
  const beside = (...subjects: string[]) =>
    check(databases, { warnings: [{ code: 'replica/leftover', message: 'It counts beef.', subjects }] });
  expect([beside('beef'), beside('127.0.0.1')]).toEqual([[], []]);
  expect(beside('beefy', '1')).toHaveLength(1);
});
