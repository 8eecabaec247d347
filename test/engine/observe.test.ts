import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, expect, test } from 'vitest';
import { EngineTargets } from '../../electron/engines/routing/engine-targets.ts';
import type { AttachedProcess } from '../../electron/engines/node-access.ts';
import { joinEngines } from '../../electron/engines/routing/joined-engine.ts';
import { Images } from '../../electron/engines/images/images.ts';
import { Labs } from '../../electron/core/labs/labs.ts';
import { listDetachedAddresses, getLabelledAddresses } from '../../electron/engines/nodes/addresses.ts';
import { packageRoot } from '../../electron/lib/package-root.ts';
import { recipes } from '../../electron/products/index.ts';
import { Runs } from '../../electron/core/runs/runs.ts';
import type { DatabaseView } from '../../shared/model/database.ts';
import type { Replica } from '../../shared/model/replica.ts';
import type { LabEvent } from '../../shared/model/event.ts';
import type { LabView } from '../../shared/model/lab.ts';
import type { NodeView } from '../../shared/model/node.ts';
import { getQuorum } from '../../shared/verdict/quorum.ts';
import { computeVerdict } from '../../shared/verdict/verdict.ts';
import { waitForRelayCount } from './relays.ts';
import { pendingTunnelChecks, expectTunnels, watchNodeReturns } from './tunnels.ts';

/** Tests the observation of a real OVN cluster with three nodes. */
const lab = 'obs-see';
const targets = new EngineTargets();
const engine = watchNodeReturns(targets.main, () => void pendingTunnelChecks.set(lab, checkTunnels));
const labs = new Labs({ engine, recipes });
const images = new Images({ engine, imagesFolder: join(packageRoot, 'resources', 'images') });
const runs = new Runs({ engine: joinEngines(targets), labs, images, recipes, closeTerminals: () => 0 });
let latest: LabView | null = null;
let unwatch = () => {};
const events: LabEvent[] = [];

async function checkTunnels(): Promise<void> {
  const view = await labs.inspect(lab, { timeoutMs: 60_000 });
  await expectTunnels(view, (name, ...command) => engine.exec(node(name).id, command, { timeoutMs: 60_000 }));
}

beforeAll(async () => {
  await targets.checkAll();
  const { runId } = await runs.deploy({ recipe: 'ovn-raft', name: lab });
  const run = await runs.waitUntilSettled(runId);
  expect(run).toMatchObject({ state: 'done' });
  labs.watchEvents(lab, (more) => events.push(...more));
  unwatch = labs.watch(
    lab,
    (view) => (latest = view),
    () => {},
  );
});

afterAll(async () => {
  unwatch();
  const { runId } = await runs.destroy(lab);
  await runs.waitUntilSettled(runId);
  labs.close();
  await targets.close();
});

// A failed test must not make the next one fail.
afterEach(async () => {
  for (const found of (await engine.list(lab)).nodes) {
    const { id, state } = found;
    for (const [network, address] of getLabelledAddresses(found))
      if (listDetachedAddresses(found).includes(address)) await engine.nodes.connect(id, network, address);
    if (state === 'paused') await engine.nodes.unpause(id);
    if (state === 'stopped') await engine.nodes.start(id);
  }
});

const seen = (unmet: (view: LabView) => string | null, timeout = 60_000) =>
  labs.waitFor(lab, unmet, { timeoutMs: timeout, signal: new AbortController().signal });
const database = (view: LabView, id: string): DatabaseView => {
  const found = view.databases.find((one) => one.id === id);
  if (found === undefined) throw new Error(`no database ${id}`);
  return found;
};
const view = () => latest ?? expect.fail('no view yet');
const node = (name: string): NodeView => view().nodes.find((one) => one.name === name) ?? expect.fail(`no ${name}`);
const replica = (id: string, name: string): Replica =>
  database(view(), id).replicas.find((one) => one.node === name) ?? expect.fail(`no ${id} on ${name}`);
const isHealthy = () =>
  seen((now) => {
    const unhealthy = now.databases.filter(
      (one) =>
        getQuorum(one).canLose !== 1 ||
        one.replicas.some(({ connected, leader, term }) => connected !== true || leader === null || term === null),
    );
    const tunnels = now.tunnels.filter((tunnel) => tunnel.state === 'up').length;
    if (unhealthy.length > 0) return `${unhealthy.map((one) => one.id).join()} not healthy`;
    return tunnels === 3 ? null : `${tunnels} tunnels are up`;
  });

/**
 * Measures independently of Quorate when the `_Server` database of that node first reports that it leads the
 * Northbound.
 */
async function witness(id: string): Promise<{ attached: AttachedProcess; led: Promise<number> }> {
  const socket = 'unix:/var/run/ovn/ovnnb_db.sock';
  const columns = ['Database', 'name,leader'];
  const attached = await engine.attach(id, ['ovsdb-client', '-f', 'csv', 'monitor', socket, '_Server', ...columns], {
    tty: false,
  });
  const led = new Promise<number>((resolve) =>
    attached.onData((bytes) => {
      if (/new,OVN_Northbound,true|OVN_Northbound,true/.test(new TextDecoder().decode(bytes))) resolve(Date.now());
    }),
  );
  return { attached, led };
}

test('shows all parts of a healthy lab', async () => {
  await isHealthy();
  const now = view();
  expect(now).toMatchObject({ state: 'complete', observed: true, members: [], warnings: [] });
  expect(computeVerdict(now, Date.now()).text).toBe('Can lose any 1 node');
  expect(now.nodes.map(({ name, state, cut, services }) => ({ name, state, cut, services }))).toEqual(
    [1, 2, 3].map((n) => ({
      name: `node-${n}`,
      state: 'running',
      cut: false,
      services: ['central', 'chassis', 'switch'],
    })),
  );
  expect(now.networks.map(({ role }) => role).toSorted()).toEqual(['mgmt', 'underlay']);
  expect(now.logical.chassis.map(({ encapType }) => encapType)).toEqual(['geneve', 'geneve', 'geneve']);
  expect(now.databases.map(({ electionTimer }) => electionTimer)).toEqual([1000, 1000]);
  for (const { replicas } of now.databases)
    for (const one of replicas)
      expect({ ...one, servers: one.servers.map((server) => server.node).toSorted() }).toMatchObject({
        answers: true,
        connected: true,
        term: expect.any(Number),
        servers: ['node-1', 'node-2', 'node-3'],
        votes: true,
      });
});

test('shows a new leader within 500 ms after its own database reports it', async () => {
  await isHealthy();
  const { leader, term } = getQuorum(database(view(), 'nb'));
  if (leader === null || term === null) throw new Error('no leader');
  const others = view().nodes.filter(({ name }) => name !== leader);
  const witnesses = await Promise.all(others.map(({ id }) => witness(id)));
  const shown = new Promise<{ at: number; leader: string }>((resolve) => {
    const undo = labs.watch(
      lab,
      (now) => {
        const { leader: next, state } = getQuorum(database(now, 'nb'));
        if (next === null || next === leader || state !== 'quorum') return;
        resolve({ at: Date.now(), leader: next });
        queueMicrotask(undo);
      },
      () => {},
    );
  });
  const killed = Date.now();
  await engine.nodes.kill(node(leader).id);
  const knew = await Promise.race(witnesses.map(({ led }) => led));
  const saw = await shown;
  await Promise.all(witnesses.map(({ attached }) => attached.kill()));
  console.log(`leader killed, known after ${knew - killed} ms, shown ${saw.at - knew} ms later`);
  expect(saw.at - knew).toBeLessThan(500);
  expect(replica('nb', saw.leader)).toMatchObject({ kind: 'leader', role: 'leader' });
  expect(replica('nb', saw.leader).term).toBeGreaterThan(term);
  await seen((now) => (now.nodes.find(({ name }) => name === leader)?.ended === 'killed' ? null : 'not ended yet'));
  expect(replica('nb', leader)).toMatchObject({ kind: 'gone', answers: false });
  expect(events.map(({ action }) => action)).toEqual(expect.arrayContaining(['die', 'no-leader', 'leader', 'term']));
  await engine.nodes.start(node(leader).id);
  await isHealthy();
});

test('a paused node does not respond, and has the time of its last answer', async () => {
  await isHealthy();
  const before = Date.now();
  await engine.nodes.pause(node('node-3').id);
  await seen((now) => (now.nodes.find(({ name }) => name === 'node-3')?.state === 'paused' ? null : 'not paused yet'));
  const { answers, observedAt, kind } = replica('nb', 'node-3');
  expect({ answers, kind, nodeAnswers: node('node-3').answers.answers }).toEqual({
    answers: false,
    kind: 'frozen',
    nodeAnswers: false,
  });
  expect(observedAt).toBeGreaterThan(before - 5000);
  expect(observedAt).toBeLessThan(Date.now());
  await engine.nodes.unpause(node('node-3').id);
  await isHealthy();
});

test('a database server that hangs is unknown, while its node still responds', async () => {
  await isHealthy();
  const pid = (await engine.exec(node('node-3').id, ['cat', '/var/run/ovn/ovnsb_db.pid'], { timeoutMs: 5000 })).stdout;
  await engine.exec(node('node-3').id, ['kill', '-STOP', pid.trim()], { timeoutMs: 5000 });
  await seen((now) =>
    database(now, 'sb').replicas.some(({ kind, answers }) => kind === 'unknown' && !answers) ? null : 'still answers',
  );
  expect(replica('sb', 'node-3')).toMatchObject({ node: 'node-3', answers: false, observedAt: expect.any(Number) });
  expect(node('node-3').answers.answers).toBe(true);
  await engine.exec(node('node-3').id, ['kill', '-CONT', pid.trim()], { timeoutMs: 5000 });
  await isHealthy();
});

test.each(['leader', 'follower'])('a %s that is cut off is still observed', async (role) => {
  await isHealthy();
  const name = database(view(), 'nb').replicas.find((one) => one.role === role)?.node ?? expect.fail(`no ${role}`);
  const { id, addresses } = node(name);
  for (const { network } of addresses) await engine.nodes.disconnect(id, network);
  await seen((now) => {
    const nb = database(now, 'nb');
    const cut = nb.replicas.find((one) => one.node === name);
    // This must be true from the first view that shows the cut, before the servers notice it.
    if (now.nodes.some((one) => one.cut && one.addresses.every(({ connected }) => !connected)))
      expect(getQuorum(nb)).toMatchObject({ answering: 2, canLose: 0 });
    return cut?.answers === true && cut.connected === false ? null : `${name} still thinks it is connected`;
  });
  expect(node(name)).toMatchObject({ cut: true, state: 'running', answers: { answers: true } });
  expect(view().tunnels.filter(({ state }) => state === 'down')).toHaveLength(2);
  expect(getQuorum(database(view(), 'nb')).leader).not.toBe(name);
  for (const { network, address } of addresses) await engine.nodes.connect(id, network, address);
  await isHealthy();
  expect(events.map(({ action }) => action)).toEqual(expect.arrayContaining(['cut', 'restore']));
});

test('without quorum there is no leader, and the topology is out of date', async () => {
  await isHealthy();
  for (const name of ['node-1', 'node-2']) await engine.nodes.kill(node(name).id);
  await seen((now) => {
    const bad = now.databases.filter((one) => getQuorum(one).state !== 'lost' || getQuorum(one).leader !== null);
    if (bad.length > 0) return `${bad.map(({ id }) => id).join()} not lost yet`;
    if (now.logical.nb.answers || now.logical.sb.answers) return 'the topology still counts as current';
    // Until its own election timer ends, it still names the dead leader.
    const { kind, leader } = replica('nb', 'node-3');
    return kind === 'candidate' && leader === null ? null : `node-3 is ${kind}, and names ${leader}`;
  });
  expect(replica('nb', 'node-3').answers).toBe(true);
  expect(view().logical).toMatchObject({
    chassis: expect.objectContaining({ length: 3 }),
    nb: { answers: false, observedAt: expect.any(Number) },
  });
  expect(computeVerdict(view(), Date.now()).text).toBe('OVN NB and OVN SB have no quorum');
  for (const name of ['node-1', 'node-2']) await engine.nodes.start(node(name).id);
  await isHealthy();
});

test('one program runs in each node while the lab is observed, and none afterwards', async () => {
  await isHealthy();
  const { nodes } = view();
  await waitForRelayCount(engine, nodes, 1);
  labs.close();
  await waitForRelayCount(engine, nodes, 0);
});
