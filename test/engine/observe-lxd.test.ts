import { describe, expect, test } from 'vitest';
import type { AttachedProcess } from '../../electron/engines/node-access.ts';
import { incusDialect, lxdDialect, type LxdDialect } from '../../electron/products/lxd/dialect.ts';
import type { LabView } from '../../shared/model/lab.ts';
import { getQuorum } from '../../shared/verdict/quorum.ts';
import { computeVerdict } from '../../shared/verdict/verdict.ts';
import { setUpObservedLxd } from './observed-lxd.ts';
import { waitForRelayCount } from './relays.ts';
import { until } from './until.ts';

describe.each([lxdDialect, incusDialect])('A cluster of $title', observation);

function observation(dialect: LxdDialect): void {
  const { kind, client, service, daemonProcessName, adminArgv, socket } = dialect;
  const lab = setUpObservedLxd(dialect);
  const { name, engine, labs, runs, events, seen, healthy } = lab;
  const { view, database, node, replica, member, currentLeader, inNode } = lab;
  /** For tests that would use the same code and data with Incus. */
  const onlyLxd: (title: string, run: () => Promise<void>) => void = kind === 'lxd' ? test : () => undefined;

  /**
   * Reads LXD's own list in a node again and again. `listed` resolves with the time when it first contains another
   * leader.
   */
  async function witness(on: string, leader: string): Promise<{ attached: AttachedProcess; listed: Promise<number> }> {
    const list = `curl -s -m 1 --unix-socket ${socket} 'unix/1.0/cluster/members?recursion=1'`;
    const leaders = `jq -r '.metadata[]? | select(.roles | index("database-leader")) | .server_name'`;
    const loop = `while :; do ${list} | ${leaders}; sleep 0.05; done`;
    const attached = await engine.attach(node(on).id, ['sh', '-c', loop], { tty: false });
    const listed = new Promise<number>((resolve) =>
      attached.onData((bytes) => {
        const names = new TextDecoder()
          .decode(bytes)
          .split('\n')
          .filter((word) => word !== '');
        if (names.some((word) => word !== leader)) resolve(Date.now());
      }),
    );
    return { attached, listed };
  }

  /** Resolves with the time of the first view in which another node leads. */
  function shownLeader(leader: string): Promise<{ at: number; leader: string }> {
    return new Promise((resolve) => {
      const undo = labs.watch(
        name,
        (now) => {
          const { leader: next, state } = getQuorum(database(now));
          if (next === null || next === leader || state !== 'quorum') return;
          resolve({ at: Date.now(), leader: next });
          queueMicrotask(undo);
        },
        () => {},
      );
    });
  }

  test('sees the whole lab', async () => {
    await healthy();
    await seen(({ entities }) => ((entities?.entities.length ?? 0) > 0 ? null : 'no storage pool'));
    expect(view()).toMatchObject({ state: 'complete', observed: true, warnings: [] });
    expect(computeVerdict(view(), Date.now()).text).toBe('Can lose any 1 node');
    expect(view().nodes.map(({ name, services, answers }) => ({ name, services, answers: answers.answers }))).toEqual(
      [1, 2, 3].map((n) => ({ name: `node-${n}`, services: [service], answers: true })),
    );
    const leader = currentLeader();
    expect(member(leader)).toMatchObject({
      role: 'leader',
      status: 'Online',
      message: 'Fully operational',
      facts: expect.arrayContaining([
        { label: 'Roles', value: 'database-leader, database' },
        { label: 'Raft ID', value: replica(leader).serverId },
        { label: 'Failure domain', value: 'default' },
        { label: 'Groups', value: 'default' },
      ]),
    });
    for (const { node: name, ...facts } of database().replicas)
      expect(facts).toMatchObject({
        kind: name === leader ? 'leader' : 'voter',
        role: name === leader ? 'leader' : 'voter',
        leader,
        votes: true,
        answers: true,
        term: expect.any(Number),
        address: `${node(name).addresses[0]?.address ?? ''}:8443`,
      });
    expect(view().entities?.entities).toContainEqual(
      expect.objectContaining({
        kind: 'storage pool',
        name: 'default',
        state: 'Created',
        pending: false,
        on: [1, 2, 3].map((n) => ({ node: `node-${n}`, state: 'Created' })),
      }),
    );
  });

  test('shows changes of pools and volumes as soon as LXD reports them, and what is pending', async () => {
    await healthy();
    const entity = (now: LabView, name: string) => now.entities?.entities.find((one) => one.name === name);
    const pools = [client, 'storage', 'create', '--target', 'node-2', 'data', 'dir'];
    expect((await inNode('node-1', ...pools)).exitCode).toBe(0);
    const made = Date.now();
    await seen((now) => (entity(now, 'data') === undefined ? 'no pool data' : null));
    console.log(`a pending pool was shown ${Date.now() - made} ms after the command ended`);
    expect(entity(view(), 'data')).toMatchObject({
      kind: 'storage pool',
      state: 'Pending',
      pending: true,
      on: [{ node: 'node-2', state: 'Pending' }],
    });
    // Without events, the contents are read every two seconds. Then only one in four changes would be this fast.
    const delays: number[] = [];
    const change = async (verb: 'create' | 'delete', on: string, holders: readonly string[]) => {
      const words = [client, 'storage', 'volume', verb, 'default', 'web', '--target', on];
      expect((await inNode('node-1', ...words)).exitCode).toBe(0);
      const done = Date.now();
      const held = (now: LabView) => (entity(now, 'default/web')?.on ?? []).map((one) => one.node);
      await seen((now) => (held(now).join() === holders.join() ? null : `on ${held(now).join()}`));
      delays.push(Date.now() - done);
    };
    for (let round = 0; round < 2; round++) {
      await change('create', 'node-1', ['node-1']);
      await change('create', 'node-3', ['node-1', 'node-3']);
      await change('delete', 'node-1', ['node-3']);
      await change('delete', 'node-3', []);
    }
    console.log(`volumes were shown ${delays.join(', ')} ms after the commands ended`);
    expect(delays.filter((ms) => ms < 500).length).toBeGreaterThanOrEqual(6);
    // A pool that stays pending gets a warning, which later tests do not expect.
    expect((await inNode('node-1', client, 'storage', 'delete', 'data')).exitCode).toBe(0);
  });

  test('shows a new leader within 1 s after LXD lists it, and that the killed daemon does not respond', async () => {
    await healthy();
    const leader = currentLeader();
    const others = ['node-1', 'node-2', 'node-3'].filter((name) => name !== leader);
    const witnesses = await Promise.all(others.map((name) => witness(name, leader)));
    const shown = shownLeader(leader);
    await inNode(leader, 'sv', 'once', service);
    const killed = Date.now();
    await inNode(leader, 'pkill', '-KILL', '-x', daemonProcessName);
    await seen(
      (now) => (now.nodes.find(({ name }) => name === leader)?.answers.answers === false ? null : 'answers'),
      6000,
    );
    console.log(`the end of the leading daemon was shown ${Date.now() - killed} ms after the kill`);
    // A dead leader does not lead, although LXD lists it until there is another.
    expect(getQuorum(database())).toMatchObject({ leader: null, answering: 2 });
    const listed = await Promise.race(witnesses.map((one) => one.listed));
    const saw = await shown;
    await Promise.all(witnesses.map(({ attached }) => attached.kill()));
    console.log(`leader killed, listed by LXD after ${listed - killed} ms, shown ${saw.at - listed} ms later`);
    expect(saw.at - listed).toBeLessThan(1000);
    expect(others).toContain(saw.leader);
    expect(replica(leader)).toMatchObject({ kind: 'stopped', answers: false, leads: null, role: 'voter' });
    expect(node(leader)).toMatchObject({ state: 'running', services: [], answers: { answers: false } });
    expect(node(leader).answers.observedAt).toBeGreaterThan(killed - 3000);
    expect(node(leader).answers.observedAt).toBeLessThan(Date.now());
    expect(events.map(({ action }) => action)).toEqual(
      expect.arrayContaining(['no-leader', 'leader', 'term', 'silent']),
    );
    // LXD itself says Offline after the threshold.
    await seen((now) => {
      const { status } = now.members.find(({ name }) => name === leader) ?? expect.fail('no member');
      return status === 'Offline' ? null : `LXD says ${status}`;
    });
    expect(member(leader).message).toMatch(/^No heartbeat for /);
    await inNode(leader, 'sv', 'up', service);
    await healthy();
  });

  onlyLxd('shows that nodes without a cluster respond and have no copy of the database', async () => {
    const fresh = `${name}-fresh`;
    const { runId } = await runs.deploy({ recipe: kind, name: fresh, nodes: 2, settings: { form: false } });
    expect(await runs.waitUntilSettled(runId)).toMatchObject({ state: 'done' });
    const signal = new AbortController().signal;
    await labs.waitFor(
      fresh,
      ({ nodes }) => (nodes.every(({ answers }) => answers.answers) ? null : 'a daemon does not respond yet'),
      { timeoutMs: 20_000, signal },
    );
    const now = await labs.inspect(fresh, { timeoutMs: 60_000 });
    expect(now).toMatchObject({ state: 'complete', members: [], warnings: [], entities: null });
    expect(now.nodes.map(({ answers, services }) => [answers.answers, services])).toEqual([
      [true, [service]],
      [true, [service]],
    ]);
    expect(now.databases[0]?.replicas.map(({ kind, votes, role }) => ({ is: kind, votes, role }))).toEqual([
      { is: 'none', votes: false, role: null },
      { is: 'none', votes: false, role: null },
    ]);
    await runs.waitUntilSettled((await runs.destroy(fresh)).runId);
  });

  onlyLxd('warns of the row of a join that hung, and of a server that is not a member', async () => {
    await healthy();
    // A busy database sometimes refuses a statement. Then it has not changed anything.
    const sql = (statement: string) =>
      until(async () => {
        const { exitCode, stderr } = await inNode('node-1', ...adminArgv, 'sql', 'global', statement);
        if (exitCode !== 0) console.log(`node-1 refused: ${stderr}`);
        return exitCode === 0 ? true : null;
      });
    const columns = 'name, address, schema, api_extensions, arch, description, state, heartbeat';
    const warned = (code: string) =>
      seen((now) => (now.warnings.some((one) => one.code === code) ? null : 'no warning'), 40_000);
    const address = node('node-3').addresses[0]?.address ?? '';
    await sql(
      `INSERT INTO nodes (${columns}) SELECT 'node-9', '0.0.0.0:2', schema, api_extensions, arch, '', 1, heartbeat FROM nodes LIMIT 1; ` +
        `UPDATE nodes SET address = '0.0.0.0:1' WHERE name = 'node-3'`,
    );
    await warned('database/leftover');
    await sql(`UPDATE nodes SET address = '${address}:8443' WHERE name = 'node-3'`);
    await warned('member/pending');
    expect(view().members.map(({ name }) => name)).toEqual(['node-1', 'node-2', 'node-3']);
    await sql(`DELETE FROM nodes WHERE name = 'node-9'`);
    await seen((now) => (now.warnings.length === 0 ? null : now.warnings.map(({ code }) => code).join()));
    await healthy();
  });

  onlyLxd('runs one relay in each node while the lab is watched, and none afterwards', async () => {
    await healthy();
    const { nodes } = view();
    await waitForRelayCount(engine, nodes, 1);
    labs.close();
    await waitForRelayCount(engine, nodes, 0);
  });
}
