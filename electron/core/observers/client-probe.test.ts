import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { linkFaultBetween, buildViewWithLinkFaults } from '../../../test/fakes/shared/linked.ts';
import { KnownLinks, noLinks } from '../../../shared/verdict/known-links.ts';
import { LabError } from '../../../shared/errors.ts';
import { raftRoleNames } from '../../../shared/model/replication.ts';
import { withReplicaOverrides } from '../../../test/fakes/shared/judged.ts';
import { hanging } from '../../../test/fakes/shared/states.ts';
import { createReplica, type Replica } from '../../../shared/model/replica.ts';
import { canWriteTo } from '../../../shared/verdict/can-write.ts';
import { probeClients, type ClientAttempt, type ClientProbe } from './client-probe.ts';
import type { ObserverPart } from './observed-lab.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

const names = ['node-1', 'node-2', 'node-3'];
const refused = new LabError('source/unreadable', 'the database is read-only');
const silent = new LabError('source/silent', 'Connection refused');

const ledBy = (leader: string, traits = {}) => ({
  id: 'db',
  title: 'the store',
  short: 'DB',
  protocol: 'test',
  traits: { decides: 'majority', label: 'test', words: raftRoleNames, ...traits },
  electionTimer: null,
  replicas: names.map((node) =>
    createReplica({
      node,
      kind: 'voter',
      source: '',
      observedAt: 1,
      answers: true,
      votes: true,
      leads: node === leader,
    }),
  ),
});

function probing(
  attempt: (one: ClientAttempt) => unknown,
  traits = {},
  links = noLinks,
  canRunOn: (node: string) => boolean = () => true,
  more: Partial<ClientProbe> = {},
) {
  let part!: Required<ObserverPart>;
  const tried: string[] = [];
  const lab = {
    addPart: (added: Required<ObserverPart>) => (part = added),
    nodes: { findByName: (id: string) => ({ id }) },
    getSockets: () => ({ timeoutFactor: 1 }),
    links,
    now: Date.now,
    reportChange: () => {},
  };
  const judge = probeClients(lab as never, {
    getAddress: ({ node }) => `tcp:${node}`,
    attempt: async (one) => {
      tried.push(`${one.clientNode}>${one.node}`);
      await attempt(one);
    },
    explainFailure: () => ({ fix: 'Mend it.' }),
    canRunOn,
    ...more,
  });
  part.follow(names.map((name) => ({ name, id: name, state: 'running', startedAt: 0, disconnectedAddresses: [] })));
  const after = async (ms: number, leader = 'node-1') => {
    judge(ledBy(leader, traits) as never);
    await vi.advanceTimersByTimeAsync(ms);
    return judge(ledBy(leader, traits) as never);
  };
  /** Like `after`, for the database with other facts about some replicas. */
  const afterWith = async (ms: number, facts: Readonly<Record<string, Partial<Replica>>>) => {
    const database = withReplicaOverrides(ledBy('node-1', traits) as never, facts);
    judge(database);
    await vi.advanceTimersByTimeAsync(ms);
    return judge(database);
  };
  return { after, afterWith, tried, part };
}

test('asks each server from another node, and reports the write that worked', async () => {
  const { after, tried, part } = probing(() => {});
  const { database, warnings } = await after(1);
  expect(tried).toEqual(['node-2>node-1', 'node-1>node-2', 'node-1>node-3']);
  expect(database.clientCheck).toEqual({ from: 'node-2', address: 'tcp:node-1', works: true });
  expect([warnings, database.outage, part.waiting]).toEqual([[], undefined, false]);
});

test('asks from no node that a cut link keeps from the server', async () => {
  const links = new KnownLinks(buildViewWithLinkFaults([ledBy('node-1') as never], linkFaultBetween(1, 2)));
  const { after, tried } = probing(() => {}, {}, links);
  await after(1);
  expect(tried).toEqual(['node-3>node-1', 'node-1>node-3']);
});

test('a refused write is an outage with the words of the server, once it has lasted', async () => {
  const { after, part } = probing(({ acceptsWrites }) => acceptsWrites && Promise.reject(refused));
  expect((await after(1500)).warnings).toEqual([]);
  expect(part.waiting).toBe(true);
  const { database, warnings } = await after(2000);
  expect(database.outage?.why).toBe('node-1 refuses clients: the database is read-only');
  expect(warnings).toMatchObject([{ code: 'client/refused', quote: { node: 'node-2', text: refused.message } }]);
  expect(part.waiting).toBe(false);
});

test('a follower that clients cannot reach is marked, and is no outage', async () => {
  const { after } = probing(({ node }) => node === 'node-3' && Promise.reject(silent));
  const { database, warnings } = await after(4000);
  expect(database.outage).toBeUndefined();
  expect(database.replicas.map((one) => one.refusesClients)).toEqual([
    undefined,
    undefined,
    'clients cannot reach node-3',
  ]);
  expect(warnings).toMatchObject([{ code: 'client/unreachable', node: 'node-3' }]);
});

test('a client that hangs is not taken for a broken server', async () => {
  const { after } = probing(({ clientNode }) => clientNode === 'node-2' && new Promise(() => {}));
  const { database, warnings } = await after(4000);
  expect([warnings, database.clientCheck?.from]).toEqual([[], 'node-3']);
});

test('a failure is not kept for the next leader, and nothing is asked after the end', async () => {
  const { after, part, tried } = probing(
    ({ node, acceptsWrites }) => node === 'node-1' && acceptsWrites && Promise.reject(refused),
  );
  expect((await after(4000)).database.outage).toBeDefined();
  expect((await after(1, 'node-2')).database.outage).toBeUndefined();
  part.close();
  const count = tried.length;
  await after(60_000);
  expect(tried).toHaveLength(count);
});

test('where every server passes writes on, clients can write as long as they reach one', async () => {
  const reaching = async (...nodes: readonly string[]) =>
    (await probing(({ node }) => nodes.includes(node) || Promise.reject(silent), { forwardsWrites: true }).after(4000))
      .database;
  const one = await reaching('node-3');
  expect([one.outage, one.clientCheck]).toEqual([undefined, { from: 'node-1', address: 'tcp:node-3', works: true }]);
  expect(names.map((node) => canWriteTo(one, [node]).canWrite)).toEqual([true, true, false]);
  expect((await reaching()).outage?.why).toBe('clients cannot reach node-1');
});

test('forgets a write from the node of the server as soon as another node can try', async () => {
  let able = ['node-1'];
  const { after, part } = probing(
    ({ clientNode }) => clientNode === 'node-1' || Promise.reject(silent),
    {},
    noLinks,
    (node) => able.includes(node),
  );
  expect((await after(1)).database.clientCheck).toMatchObject({ from: 'node-1', works: true });
  able = names;
  expect([(await after(1)).database.clientCheck, part.waiting]).toEqual([undefined, true]);
  expect((await after(4000)).database.clientCheck).toMatchObject({ from: 'node-2', works: false });
});

test('where each client has its own login, one that is refused is named, and is no outage', async () => {
  const attempt = ({ clientNode }: ClientAttempt) => (clientNode === 'node-3' ? Promise.reject(refused) : null);
  const { after } = probing(attempt, {}, noLinks, undefined, { hasLoginPerClient: true });
  const { database, warnings } = await after(5000);
  expect([database.outage, warnings.map(({ quote }) => quote?.node)]).toEqual([undefined, ['node-3']]);
});

test.for([
  ['refused', refused, undefined],
  ['not connected', silent, 'clients cannot reach node-1'],
] as const)('the only other client has its own login, and is %s', async ([, error, outage]) => {
  const attempt = ({ clientNode }: ClientAttempt) => (clientNode === 'node-3' ? Promise.reject(error) : null);
  const { after } = probing(attempt, {}, noLinks, (node) => node !== 'node-2', { hasLoginPerClient: true });
  const { database, warnings } = await after(5000);
  expect([database.outage?.why, warnings.map(({ quote }) => quote?.node)]).toEqual([outage, ['node-3']]);
});

test('a refused client is no outage of a database that shares its logins either, and is not named again', async () => {
  const attempt = ({ clientNode }: ClientAttempt) => (clientNode === 'node-3' ? Promise.reject(refused) : null);
  const { after } = probing(attempt, {}, noLinks, (node) => node !== 'node-2', {
    hasLoginPerClient: true,
    areLoginsTestedElsewhere: true,
  });
  const { database, warnings } = await after(5000);
  expect([database.outage, warnings]).toEqual([undefined, []]);
});

test('a configured address is tried over the network, as the usual one is', async () => {
  const configured = { getConfiguredAddress: () => 'tcp:other' };
  const { database } = await probing(() => null, {}, noLinks, undefined, configured).after(5000);
  expect(database.clientCheck).toEqual({ from: 'node-2', address: 'tcp:other', works: true });
});

test('a wrong address stays wrong for the other clients when one is repaired', async () => {
  let wrong = names;
  const attempt = ({ address }: ClientAttempt) => (address === 'tcp:wrong' ? Promise.reject(silent) : null);
  const configured = (from: string) => (wrong.includes(from) ? 'tcp:wrong' : undefined);
  const { after } = probing(attempt, {}, noLinks, undefined, { getConfiguredAddress: configured });
  expect((await after(5000)).warnings).toHaveLength(1);
  wrong = names.slice(1);
  expect((await after(0)).warnings).toHaveLength(1);
});

test('when one server begins to fail, the others are asked at once, so an outage of all does not wait for their turn', async () => {
  let isBroken = false;
  const { after } = probing(() => isBroken && Promise.reject(refused), { forwardsWrites: true });
  expect((await after(1)).database.outage).toBeUndefined();
  isBroken = true;
  expect((await after(8500)).database.outage?.why).toBe('node-1 refuses clients: the database is read-only');
});

test('one client with a wrong address gets a warning, and is no outage', async () => {
  const attempt = ({ address }: ClientAttempt) => (address === 'tcp:wrong' ? Promise.reject(silent) : null);
  const configured = (from: string) => (from === 'node-3' ? 'tcp:wrong' : undefined);
  const { database, warnings } = await probing(attempt, {}, noLinks, undefined, {
    getConfiguredAddress: configured,
  }).after(5000);
  expect([canWriteTo(database, []), warnings.map(({ quote }) => quote?.node)]).toEqual([
    { canWrite: true },
    ['node-3'],
  ]);
});

const noStatus = { 'node-1': hanging, 'node-2': hanging, 'node-3': hanging };

test('without any status, one server that accepts a write is the result', async () => {
  const { afterWith, part } = probing(({ node }) => node === 'node-2' || Promise.reject(refused));
  const { database, warnings } = await afterWith(1, noStatus);
  expect(database.clientCheck).toEqual({ from: 'node-1', address: 'tcp:node-2', works: true });
  expect([canWriteTo(database, []), warnings, part.waiting]).toEqual([{ canWrite: true }, [], false]);
});

test('without any status, it is an outage if all servers fail, and a refusal is quoted', async () => {
  const { afterWith } = probing(({ node }) => Promise.reject(node === 'node-3' ? refused : silent));
  const { database, warnings } = await afterWith(4000, noStatus);
  expect(database.outage?.why).toBe('node-3 refuses clients: the database is read-only');
  expect(warnings).toMatchObject([{ code: 'client/refused', node: 'node-3' }]);
});

test('a server that cannot be tried may still accept writes', async () => {
  const getAddress: ClientProbe['getAddress'] = ({ node }) => (node === 'node-1' ? null : node);
  const { afterWith } = probing(() => Promise.reject(refused), {}, noLinks, undefined, { getAddress });
  expect((await afterWith(4000, noStatus)).database.outage).toBeUndefined();
});

test('neither an earlier success nor one that needs no quorum replaces the status', async () => {
  let isHung = false;
  const { after, afterWith } = probing(() => isHung && new Promise(() => {}));
  await after(1);
  isHung = true;
  expect((await afterWith(1, noStatus)).database.clientCheck).toBeUndefined();
  const local = probing(() => {}, {}, noLinks, undefined, { succeedsWithoutQuorum: true });
  expect((await local.afterWith(1, noStatus)).database.clientCheck).toBeUndefined();
});

test('where the product assigns the votes, clients also write through a member without one', async () => {
  const traits = { forwardsWrites: true, assignsVotes: true };
  const { afterWith } = probing(({ node }) => node === 'node-3' || Promise.reject(silent), traits);
  const { database } = await afterWith(4000, { 'node-3': { kind: 'spare', votes: false } });
  expect([database.outage, canWriteTo(database, [])]).toEqual([undefined, { canWrite: true }]);
});

test('after an election, a follower that forwards writes is tried again at once', async () => {
  const { after, tried } = probing(() => {}, { forwardsWrites: true });
  await after(1);
  tried.length = 0;
  await after(1, 'node-2');
  expect(tried).toContain('node-1>node-3');
});
