import { expect, test } from 'vitest';
import { Labs } from '../../electron/core/labs/labs.ts';
import { lxdDialect } from '../../electron/products/lxd/dialect.ts';
import { getQuorum } from '../../shared/verdict/quorum.ts';
import { computeVerdict } from '../../shared/verdict/verdict.ts';
import { setUpObservedLxd } from './observed-lxd.ts';
import { until } from './until.ts';

/** What Quorate shows while parts of an LXD cluster do not work. */
const { service, daemonProcessName } = lxdDialect;
const lab = setUpObservedLxd(lxdDialect);
const { engine, recipes, seen, healthy, view, database, node, replica, member, currentLeader, aFollower, inNode } = lab;

test('shows that a paused node does not respond, and when it last did', async () => {
  await healthy();
  const before = Date.now();
  const name = aFollower();
  await engine.nodes.pause(node(name).id);
  await seen((now) => (now.nodes.find((one) => one.name === name)?.state === 'paused' ? null : 'not paused yet'));
  expect(replica(name)).toMatchObject({ kind: 'frozen', answers: false, role: 'voter' });
  expect(getQuorum(database())).toMatchObject({ state: 'quorum', answering: 2, canLose: 0 });
  expect(node(name).answers).toMatchObject({ answers: false, observedAt: expect.any(Number) });
  expect(node(name).answers.observedAt).toBeGreaterThan(before - 5000);
  await engine.nodes.unpause(node(name).id);
  await healthy();
});

test('shows that a daemon that hangs does not respond', async () => {
  await healthy();
  await inNode('node-3', 'pkill', '-STOP', '-x', daemonProcessName);
  const stopped = Date.now();
  await seen((now) => (replica('node-3', now).answers ? 'still responds' : null), 6000);
  console.log(`a daemon that hangs was noticed after ${Date.now() - stopped} ms`);
  expect(replica('node-3')).toMatchObject({ kind: 'unknown', answers: false, observedAt: expect.any(Number) });
  expect(node('node-3').answers.answers).toBe(false);
  await inNode('node-3', 'pkill', '-CONT', '-x', daemonProcessName);
  await healthy();
});

test('does not count a voter that the leader cannot reach, although its daemon responds', async () => {
  await healthy();
  const name = aFollower();
  const rule = ['INPUT', '!', '-i', 'lo', '-p', 'tcp', '--dport', '8443', '-j', 'DROP'];
  expect((await inNode(name, 'iptables', '-I', ...rule)).exitCode).toBe(0);
  const dropped = Date.now();
  try {
    await seen((now) => (getQuorum(database(now)).canLose === 0 ? null : 'every vote counts'), 20_000);
    console.log(`an unreachable voter was noticed after ${Date.now() - dropped} ms`);
    expect(node(name).answers.answers).toBe(true);
    expect(replica(name)).toMatchObject({ answers: true, impaired: { cause: 'unreachable' } });
    expect(computeVerdict(view(), Date.now())).toMatchObject({
      text: 'Cannot lose another node',
      detail: `${name} does not respond to the leader, ${currentLeader()}`,
    });
    // LXD itself says Offline after the threshold.
    await seen((now) => (replica(name, now).impaired?.cause === 'offline' ? null : 'LXD does not say Offline'), 40_000);
  } finally {
    await inNode(name, 'iptables', '-D', ...rule);
  }
  await healthy();
});

test('still observes a disconnected node', async () => {
  await healthy();
  const leader = currentLeader();
  const { id, addresses } = node(leader);
  for (const { network } of addresses) await engine.nodes.disconnect(id, network);
  await seen((now) => {
    // This is true from the first view on, before the servers notice it.
    if (now.nodes.some((one) => one.cut)) expect(getQuorum(database(now))).toMatchObject({ answering: 2, canLose: 0 });
    const { leader: next } = getQuorum(database(now));
    return next !== null && next !== leader ? null : `${next ?? 'nobody'} leads`;
  });
  expect(replica(leader)).toMatchObject({ cut: true, answers: true, leads: null, role: 'voter' });
  expect(node(leader)).toMatchObject({ cut: true, state: 'running', answers: { answers: true } });
  for (const { network, address } of addresses) await engine.nodes.connect(id, network, address);
  await healthy();
});

test('without quorum, shows no leader, the last known roles, and when LXD last responded', async () => {
  await healthy();
  for (const one of ['node-1', 'node-2']) await engine.nodes.kill(node(one).id);
  await seen((now) => {
    const { state, leader } = getQuorum(database(now));
    if (state !== 'lost' || leader !== null) return `${state}, ${leader ?? 'nobody'} leads`;
    // It follows the old leader until its election timeout.
    const follows = replica('node-3', now).leader;
    if (follows !== null) return `node-3 still follows ${follows}`;
    return now.members.some(({ answers }) => answers) || now.entities?.answers !== false ? 'LXD still responds' : null;
  });
  expect(replica('node-3')).toMatchObject({
    kind: 'voter',
    role: 'voter',
    leader: null,
    leads: false,
    answers: true,
  });
  expect(replica('node-1')).toMatchObject({
    kind: 'gone',
    role: expect.stringMatching(/voter|leader/),
    answers: false,
  });
  expect(view().members).toHaveLength(3);
  expect(member('node-3').observedAt).toBeGreaterThan(0);
  expect(computeVerdict(view(), Date.now()).text).toBe('dqlite has no quorum');
  expect(view().warnings).toContainEqual(
    expect.objectContaining({
      code: 'database/no-quorum',
      fix: expect.stringContaining('Start node-1 · Start node-2'),
    }),
  );
  // A new observer gets no response from LXD, but does not wait for it forever.
  const fresh = new Labs({ engine, recipes });
  const start = Date.now();
  const first = await fresh.inspect(lab.name, { timeoutMs: 30_000 });
  console.log(`inspect without quorum took ${Date.now() - start} ms`);
  expect(Date.now() - start).toBeLessThan(8000);
  expect(replica('node-3', first)).toMatchObject({ role: 'voter', answers: true });
  expect(getQuorum(database(first))).toMatchObject({ state: 'lost', voters: 3, answering: 1 });
  fresh.close();
  for (const one of ['node-1', 'node-2']) await engine.nodes.start(node(one).id);
  await healthy();
});

test('reads the roles of a node from a file if its daemon is stopped', async () => {
  await healthy();
  await inNode('node-2', 'sv', '-w', '20', 'stop', service);
  // The file is only read some time after the start of the node, because its daemon may still be starting.
  const first = await until(async () => {
    const fresh = new Labs({ engine, recipes });
    const seen = await fresh.inspect(lab.name, { timeoutMs: 30_000 });
    fresh.close();
    return replica('node-2', seen).servers.length > 0 ? seen : null;
  });
  expect(replica('node-2', first)).toMatchObject({ kind: 'stopped', answers: false, observedAt: null });
  expect(replica('node-2', first).servers).toHaveLength(3);
  expect(['voter', 'spare', 'stand-by']).toContain(replica('node-2', first).role);
  await inNode('node-2', 'sv', 'up', service);
  await healthy();
});
