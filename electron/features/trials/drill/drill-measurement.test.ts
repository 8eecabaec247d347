import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { findDrillEvent } from '../../../../shared/model/drill.ts';
import { cluster, database, replica } from '../../../../test/fakes/shared/replicas.ts';
import {
  clusterView,
  advanceUntilSettled,
  openDrill,
  pairView,
  advanceFakeTime,
  getServerRows,
  buildDrillView,
} from '../../../../test/fakes/trials/drill.ts';
import { TestServers } from '../../../../test/fakes/trials/servers.ts';

beforeEach(() => void vi.useFakeTimers({ now: 1_000_000 }));
afterEach(() => void vi.useRealTimers());

test('records the events after a leader is killed with their times, and removes its rows', async () => {
  const servers = new TestServers(['node-1', 'node-2', 'node-3'], 'node-1');
  const { drill, task, strike, remove, close, see, breakNode } = openDrill(servers, clusterView('up', 'up', 'up'));
  await advanceUntilSettled(drill.establishBaseline(task));
  expect(breakNode).not.toHaveBeenCalled();
  await strike();
  const measuring = drill.measure(task);
  await advanceFakeTime(900);
  see(buildDrillView([cluster(['silent', 'up', 'up'], false)], ['node-1']));
  await advanceFakeTime(400);
  servers.setLeader('node-2');
  see(buildDrillView([cluster(['silent', 'up', 'up'])], ['node-1']));
  await advanceUntilSettled(measuring);
  await advanceUntilSettled(drill.readBack(task));
  const { laps, writes, outcome, reads, canary } = drill.view();
  expect(outcome).toBe('recovered');
  expect(laps.filter(({ id }) => id !== 'last-write').map(({ id, ms, title }) => `${id} ${ms} ${title}`)).toEqual([
    'closed 0 Connection to node-1 closed',
    'broken 0 node-1 killed',
    'leader 1300 node-2 leads',
    'settled 1300 Cluster stable',
    'first-write 1300 First good write',
  ]);
  const last = findDrillEvent({ laps }, 'last-write')?.ms ?? 1;
  expect(last).toBeLessThanOrEqual(0);
  expect(last).toBeGreaterThan(-200);
  expect(writes).toMatchObject({ failed: 7, lost: [], unacknowledged: 0, longestGap: 1300 - last });
  expect(writes.why).toBe('No leader among node-2, node-3.');
  expect(canary.ticks.filter(({ ok }) => ok === false).map(({ ms }) => ms)).toEqual([
    0,
    ...[200, 400, 600, 800, 1000, 1200].map((ms) => ms + last),
  ]);
  expect(reads).toEqual([
    { node: 'node-1', state: 'silent' },
    { node: 'node-2', state: 'current' },
    { node: 'node-3', state: 'current' },
  ]);
  await remove();
  close();
  expect(getServerRows(servers, 'node-2')).toEqual([]);
  expect(drill.view().left).toBeNull();
});

test('does not call a cluster stable whose writes still fail', async () => {
  const servers = new TestServers(['node-1', 'node-2', 'node-3'], 'node-1');
  const group = (...states: ('up' | 'silent')[]) => {
    const seen = cluster(states, false);
    return buildDrillView(
      [{ ...seen, traits: { ...seen.traits, leaderless: true } }],
      states[0] === 'up' ? [] : ['node-1'],
    );
  };
  const { drill, task, strike, see } = openDrill(servers, group('up', 'up', 'up'));
  await advanceUntilSettled(drill.establishBaseline(task));
  await strike();
  const measuring = drill.measure(task);
  await advanceFakeTime(600);
  see(group('silent', 'up', 'up'));
  await advanceFakeTime(2000);
  const at = Date.now();
  servers.setLeader('node-2');
  await advanceUntilSettled(measuring);
  const { laps, at: faultAt } = drill.view();
  expect(laps.filter(({ id, ms }) => id === 'settled' && ms < at - (faultAt ?? 0))).toEqual([]);
});

test('writes to the new leader immediately while a paused one still holds its connection', async () => {
  const servers = new TestServers(['node-1', 'node-2', 'node-3'], 'node-1');
  const { drill, task, strike, see, breakNode } = openDrill(servers, clusterView('up', 'up', 'up'), { fault: 'pause' });
  breakNode.mockImplementation(() => Promise.resolve(void (servers.get('node-1').silent = true)));
  await advanceUntilSettled(drill.establishBaseline(task));
  await strike();
  const measuring = drill.measure(task);
  await advanceFakeTime(1300);
  servers.get('node-2').become(true);
  see(clusterView('silent', 'up', 'up'));
  await advanceUntilSettled(measuring);
  const { laps, writes, canary } = drill.view();
  expect(findDrillEvent({ laps }, 'first-write')?.ms).toBe(1300);
  expect(findDrillEvent({ laps }, 'closed')).toBeUndefined();
  expect(writes.why).toContain('did not respond to transact within 2000 ms');
  expect(canary.ticks.filter(({ ok }) => ok === false).every(({ took }) => took === 2000)).toBe(true);
});

test('reports the writes that a cut-off server acknowledges to the client on its own node as lost', async () => {
  const servers = new TestServers(['node-1', 'node-2'], null, 'standalone');
  const [active, backup] = [servers.get('node-1'), servers.get('node-2')];
  backup.readOnly = true;
  const asked = { fault: 'cut', clients: ['node-1', 'node-2'] } as const;
  const { drill, task, strike, remove, close, see, breakNode } = openDrill(servers, pairView(1), asked);
  breakNode.mockImplementation(() => Promise.resolve(active.cutOff()));
  await advanceUntilSettled(drill.establishBaseline(task));
  await strike();
  const measuring = drill.measure(task);
  see(pairView(null));
  await advanceFakeTime(3000);
  backup.readOnly = false;
  see(pairView(2));
  await advanceUntilSettled(measuring);
  await advanceUntilSettled(drill.readBack(task));
  const { writes, clients } = drill.view();
  expect(writes.lost?.length).toBeGreaterThan(15);
  expect(writes.lost?.filter(({ node, ms }) => node !== 'node-1' || ms < 0)).toEqual([]);
  expect(clients).toMatchObject([
    { node: 'node-1', refused: 0, lost: writes.lost?.length },
    { node: 'node-2', unknown: 0, lost: 0 },
  ]);
  await remove();
  expect(backup.rows).toEqual([]);
  close();
});

test('reports each acknowledged write that the promoted copy never received as lost', async () => {
  const servers = new TestServers(['node-1', 'node-2'], null, 'standalone');
  const [active, backup] = [servers.get('node-1'), servers.get('node-2')];
  backup.readOnly = true;
  const { drill, task, strike, remove, close, see } = openDrill(servers, pairView(1));
  await advanceUntilSettled(drill.establishBaseline(task));
  const replicated = drill.view().writes.acknowledged;
  // From here on, writes no longer reach the backup.
  active.alone = true;
  await advanceFakeTime(450);
  await strike();
  const acknowledged = drill.view().writes.acknowledged;
  const measuring = drill.measure(task);
  see(pairView(null));
  await advanceFakeTime(1000);
  expect(drill.view().writes.why).toBe('node-1 does not respond, and node-2 accepts no writes.');
  backup.readOnly = false;
  see(pairView(2));
  await advanceUntilSettled(measuring);
  await advanceUntilSettled(drill.readBack(task));
  const { writes, laps } = drill.view();
  const missing = Array.from({ length: acknowledged - replicated }, (_, index) => replicated + 1 + index);
  expect(missing.length).toBeGreaterThan(1);
  expect(writes.lost?.map(({ n }) => n)).toEqual(missing);
  expect(writes.lost?.every(({ ms }) => ms <= 0 && ms > -700)).toBe(true);
  expect(findDrillEvent({ laps }, 'leader')).toMatchObject({ title: 'node-2 leads', ms: 1000 });
  await remove();
  expect(backup.rows).toEqual([]);
  close();
});

test('ends at its limit, and reports the rows that it could not remove', async () => {
  const servers = new TestServers(['node-1', 'node-2', 'node-3'], 'node-1');
  const { drill, task, strike, remove, close, see, notes } = openDrill(servers, clusterView('up', 'up', 'up'), {
    limit: 7,
  });
  await advanceUntilSettled(drill.establishBaseline(task));
  await strike();
  see(buildDrillView([cluster(['silent', 'up', 'up'], false)], ['node-1']));
  const startedAt = Date.now();
  await advanceUntilSettled(drill.measure(task));
  expect(Date.now() - startedAt).toBeLessThanOrEqual(7250);
  await advanceUntilSettled(drill.readBack(task));
  await remove();
  close();
  const view = drill.view();
  expect(view).toMatchObject({ outcome: 'limit', writes: { lost: null, unacknowledged: null, longestGap: null } });
  expect(view.left).toBe("The canary's rows are still in OVN Northbound: No leader among node-2, node-3.");
  expect(findDrillEvent(view, 'first-write')).toBeUndefined();
  expect(notes).toContain('Not stable within 7 s: OVN Northbound has no leader.');
  expect(notes).toContain('Writes not checked: No leader among node-2, node-3.');
});

test('fails without breaking anything if the canary cannot write', async () => {
  const servers = new TestServers(['node-1', 'node-2', 'node-3'], null);
  const { drill, task, breakNode } = openDrill(servers, clusterView('up', 'up', 'up'));
  await expect(advanceUntilSettled(drill.establishBaseline(task))).rejects.toMatchObject({
    code: 'step/timeout',
    message: 'The canary could not start: No leader among node-1, node-2, node-3.',
  });
  expect(breakNode).not.toHaveBeenCalled();
  expect(drill.view()).toMatchObject({ at: null, outcome: null, laps: [], writes: { attempted: 0 } });
});

test('ends after five seconds without a failed write if a follower dies', async () => {
  const servers = new TestServers(['node-1', 'node-2', 'node-3'], 'node-1');
  const { drill, task, strike, see } = openDrill(servers, clusterView('up', 'up', 'up'), { target: 'node-3' });
  await advanceUntilSettled(drill.establishBaseline(task));
  await strike();
  see(buildDrillView([cluster(['up', 'up', 'silent'])], ['node-3']));
  const startedAt = Date.now();
  await advanceUntilSettled(drill.measure(task));
  expect(Date.now() - startedAt).toBeGreaterThanOrEqual(5000);
  await advanceUntilSettled(drill.readBack(task));
  const view = drill.view();
  expect(view).toMatchObject({ outcome: 'uninterrupted', writes: { failed: 0, lost: [], longestGap: 200 } });
  expect(view.laps.map(({ id }) => id)).toEqual(['closed', 'broken']);
});

test('opens new connections to an address that has moved while the old one hangs', async () => {
  const servers = new TestServers(['node-1', 'node-2'], null, 'standalone');
  let holder = 'node-1';
  const { drill, task, strike, remove, close, see, breakNode } = openDrill(servers, pairView(1), {}, () => holder);
  breakNode.mockImplementation(() => Promise.resolve(void (servers.get('node-1').silent = true)));
  await advanceUntilSettled(drill.establishBaseline(task));
  await strike();
  const measuring = drill.measure(task);
  see(pairView(null));
  await advanceFakeTime(6000);
  holder = 'node-2';
  see(pairView(2));
  await advanceUntilSettled(measuring);
  await advanceUntilSettled(drill.readBack(task));
  const view = drill.view();
  expect(findDrillEvent(view, 'first-write')?.ms).toBeGreaterThanOrEqual(6000);
  expect(findDrillEvent(view, 'first-write')?.ms).toBeLessThanOrEqual(6250);
  expect(view.writes.lost).toEqual([]);
  expect(view.reads).toEqual([{ node: 'tcp:10.0.0.100:6641', state: 'current' }]);
  await remove();
  close();
  expect(getServerRows(servers, 'node-2')).toEqual([]);
});

test('ignores the old state of a killed server that nothing restarts', async () => {
  const servers = new TestServers(['node-1', 'node-2'], null, 'standalone');
  servers.get('node-2').readOnly = true;
  const { drill, task, strike, close, see } = openDrill(servers, pairView(1), { fault: 'process' });
  await advanceUntilSettled(drill.establishBaseline(task));
  await strike();
  const active = [1, 2].map((n) => replica(n, { votes: false, leads: true, role: 'active' }));
  see(buildDrillView([database(active, { protocol: 'ovsdb-sync' })]));
  expect(findDrillEvent(drill.view(), 'leader')?.title).toBe('node-2 leads');
  close();
});

test('notices an interruption that is shorter than the interval between two writes', async () => {
  const servers = new TestServers(['node-1', 'node-2'], null, 'standalone');
  const [active, backup] = [servers.get('node-1'), servers.get('node-2')];
  backup.readOnly = true;
  const { drill, task, strike, close, see, breakNode } = openDrill(servers, pairView(1), { fault: 'pause' });
  breakNode.mockImplementation(() => Promise.resolve(void (active.silent = true)));
  await advanceUntilSettled(drill.establishBaseline(task));
  await strike();
  const measuring = drill.measure(task);
  await advanceFakeTime(60);
  backup.readOnly = false;
  see(pairView(2));
  await advanceUntilSettled(measuring);
  const view = drill.view();
  expect(view.outcome).toBe('recovered');
  expect(view.writes.failed).toBeGreaterThan(0);
  close();
});

test('writes immediately to a server that was promoted by hand', async () => {
  const servers = new TestServers(['node-1', 'node-2'], null, 'standalone');
  const [active, backup] = [servers.get('node-1'), servers.get('node-2')];
  backup.readOnly = true;
  const { drill, task, strike, close, see, breakNode } = openDrill(servers, pairView(1), { fault: 'pause' });
  breakNode.mockImplementation(() => Promise.resolve(void (active.silent = true)));
  await advanceUntilSettled(drill.establishBaseline(task));
  await strike();
  drill.onPromotionStarted();
  await advanceFakeTime(120);
  backup.readOnly = false;
  drill.onPromotionCommandEnded();
  const measuring = drill.measure(task);
  see(pairView(2));
  await advanceUntilSettled(measuring);
  expect(findDrillEvent(drill.view(), 'first-write')?.ms).toBe(120);
  close();
});

test('treats a copy that accepts a write as the new active one, before it was observed', async () => {
  const servers = new TestServers(['node-1', 'node-2'], null, 'standalone');
  const backup = servers.get('node-2');
  backup.readOnly = true;
  const { drill, task, strike, close, see } = openDrill(servers, pairView(1));
  await advanceUntilSettled(drill.establishBaseline(task));
  await strike();
  const measuring = drill.measure(task);
  see(pairView(null));
  await advanceFakeTime(900);
  backup.readOnly = false;
  await advanceFakeTime(1500);
  see(pairView(2));
  await advanceUntilSettled(measuring);
  const { laps } = drill.view();
  expect(findDrillEvent({ laps }, 'leader')).toMatchObject({
    title: 'node-2 leads',
    ms: findDrillEvent({ laps }, 'first-write')?.ms,
  });
  close();
});

test("takes the time of an address move from the node's kernel, and ignores moves before the fault", async () => {
  const servers = new TestServers(['node-1', 'node-2', 'node-3'], 'node-1');
  const { drill, task, strike, close, see, arrive } = openDrill(servers, clusterView('up', 'up', 'up'));
  await advanceUntilSettled(drill.establishBaseline(task));
  arrive('VirtualIP', 'node-3');
  await strike();
  const measuring = drill.measure(task);
  await advanceFakeTime(700);
  arrive('VirtualIP', 'node-2');
  servers.setLeader('node-2');
  see(buildDrillView([cluster(['silent', 'up', 'up'])], ['node-1']));
  await advanceUntilSettled(measuring);
  expect(findDrillEvent(drill.view(), 'address')).toEqual({ id: 'address', title: 'VirtualIP is on node-2', ms: 700 });
  close();
});

test('ends immediately if the lab is destroyed', async () => {
  const servers = new TestServers(['node-1', 'node-2', 'node-3'], 'node-1');
  const { drill, task, strike, remove, close, destroy } = openDrill(servers, clusterView('up', 'up', 'up'));
  await advanceUntilSettled(drill.establishBaseline(task));
  await strike();
  const measuring = drill.measure(task);
  for (const server of servers.all) server.die();
  await advanceFakeTime(300);
  destroy();
  const startedAt = Date.now();
  await expect(advanceUntilSettled(measuring)).rejects.toMatchObject({
    code: 'input/unknown',
    message: 'a was destroyed.',
  });
  await remove();
  expect(Date.now() - startedAt).toBeLessThan(500);
  close();
});
