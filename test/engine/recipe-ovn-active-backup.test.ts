import { afterAll, beforeAll, expect, it } from 'vitest';
import { describeMissingSyncRoles } from '../../electron/products/ovn/active-backup/health-step.ts';
import { getReplicationStatus } from '../../shared/verdict/activity.ts';
import { getQuorum } from '../../shared/verdict/quorum.ts';
import { computeVerdict } from '../../shared/verdict/verdict.ts';
import { kind, openActiveBackup, type ActiveBackupLab } from './active-backup-lab.ts';
import { expectLogs } from './expect-logs.ts';
import { expectReleasedKeys } from './expect-released-keys.ts';
import { expectRoles, expectWrites } from './expect-safe.ts';

/** One lab from deploy to destroy: its active server is lost, promoted, split and switched over. */
const name = `rec-act-${process.pid}`;
let lab: ActiveBackupLab;

beforeAll(async () => {
  lab = await openActiveBackup(name);
}, 600_000);
afterAll(() => lab.open.close());

it('deploys in one run, with only the privileges of root', async () => {
  const run = await lab.open.done(lab.open.runs.deploy({ recipe: kind, name }));
  console.info(
    `${kind}: ${(run.endedAt ?? 0) - run.startedAt} ms; ${run.steps
      .map((step) => `${step.id} ${(step.endedAt ?? 0) - (step.startedAt ?? 0)}`)
      .join(', ')}`,
  );
  expect(run.made).toEqual({ containers: 3, networks: 1 });
  const view = await lab.inspect();
  expect(view.state).toBe('complete');
  expect(view.warnings).toEqual([]);
  for (const id of ['nb', 'sb'])
    expectRoles(await lab.roles(id), { active: ['node-1'], follow: ['node-2', 'node-3'], state: 'quorum' });
  expect(view.nodes.map(({ services }) => services)).toEqual([['central', 'northd'], ['central'], ['central']]);
  const status = await lab.on('node-1', 'grep', '-E', 'CapEff|NoNewPrivs', '/proc/1/status');
  expect(status.replaceAll(/\s+/g, ' ')).toBe('CapEff: 00000000000000fb NoNewPrivs: 1');
});

it('has all keys that the releases printed', () => expectReleasedKeys(lab.open));

it('has lines in its logs', () => expectLogs(lab.open));

it('replicates writes and runs northd; backups refuse writes', async () => {
  await lab.on('node-1', 'ovn-nbctl', '--wait=sb', '--timeout=10', 'ls-add', 'written');
  await lab.waitFor((view) => describeMissingSyncRoles(view, 'sb', ['node-1', 'node-2', 'node-3']));
  expect(await lab.switches('node-3')).toEqual(['ls0', 'written']);
  const actions = await lab.on('node-2', 'ovn-sbctl', '--no-leader-only', 'lflow-list', 'written');
  expect(actions).toContain('Datapath: "written"');
  expect((await lab.open.exec('node-2', 'ovn-nbctl', 'ls-add', 'refused')).stderr).toContain('not allowed');
  expect((await lab.inspect()).logical.switches.map(({ name }) => name)).toEqual(['ls0', 'written']);
});

it('shows that there is no active server after a kill, although the backups still say `replicating`', async () => {
  await lab.act('node-1', 'kill');
  await lab.warned('database/no-active');
  const view = await lab.inspect();
  for (const database of view.databases) {
    expect(getQuorum(database)).toMatchObject({ state: 'no-leader', leader: null });
    for (const replica of database.replicas.filter(({ answers }) => answers)) {
      // The status of the server itself has not changed.
      expect(replica.status).toMatch(/^replicating: tcp:/);
      expect(getReplicationStatus(replica, database)).toEqual({
        state: 'outOfSync',
        reason: 'node-1 does not respond',
      });
    }
  }
  expect(computeVerdict(view, view.at).text).toBe('OVN NB and OVN SB have no active copy');
  expect((await lab.open.exec('node-3', 'ovn-nbctl', 'ls-add', 'refused')).exitCode).toBe(1);
});

it('can be promoted by hand: the other backup follows, and no acknowledged row is lost', async () => {
  const run = await lab.action('promote', 'node-2');
  expect(run.steps.at(-1)?.note).toContain('node-1 did not respond');
  await lab.on('node-2', 'ovn-nbctl', '--wait=sb', '--timeout=10', 'ls-add', 'after');
  await lab.waitFor((view) => describeMissingSyncRoles(view, 'nb', ['node-2', 'node-3']));
  expectWrites(await lab.switches('node-3')).toEqual(['after', 'ls0', 'written']);
  expectRoles(await lab.roles(), { active: ['node-2'], follow: ['node-3'], state: 'quorum' });
});

it('is split when the old active server comes back, and shows which rows only one of them has', async () => {
  await expect(lab.open.runs.finish(name)).rejects.toThrow('node-1 would start as a second active server of OVN NB');
  await lab.act('node-1', 'start');
  await lab.waitFor((view) => {
    const split = view.databases.filter((database) => getQuorum(database).state === 'split').map(({ id }) => id);
    return split.join() === 'nb,sb' ? null : `split: ${split.join()}`;
  });
  await lab.on('node-1', 'ovn-nbctl', 'ls-add', 'only-old');
  await lab.waitFor((view) => {
    const warning = view.warnings.find(({ code, database }) => code === 'database/split' && database === 'nb');
    const message = warning?.message ?? 'no warning about a split';
    const rows = /Only on node-1: 1 row: Logical_Switch only-old\. Only on node-2: \d+ rows?: Logical_Switch after/;
    return rows.test(message) ? null : message;
  });
  expect(await lab.roles()).toMatchObject({ active: ['node-1', 'node-2'], state: 'split' });
  await expect(lab.open.runs.finish(name)).rejects.toMatchObject({ code: 'input/invalid' });
});

it('can be repaired: one server keeps its rows, and the other follows it', async () => {
  await lab.action('mend', 'node-2');
  await lab.healthy();
  for (const node of ['node-1', 'node-2', 'node-3'])
    expectWrites(await lab.switches(node)).toEqual(['after', 'ls0', 'written']);
  expectRoles(await lab.roles('sb'), { active: ['node-2'], follow: ['node-1', 'node-3'], state: 'quorum' });
  expect((await lab.open.exec('node-1', 'pgrep', '-x', 'ovn-northd')).stdout).toBe('');
  expect((await lab.inspect()).warnings).toEqual([]);
});

it('can be switched over while it is healthy, together with northd', async () => {
  await lab.action('promote', 'node-3');
  await lab.healthy();
  expectRoles(await lab.roles(), { active: ['node-3'], follow: ['node-1', 'node-2'], state: 'quorum' });
  expect((await lab.inspect()).nodes.find(({ name }) => name === 'node-3')?.services).toContain('northd');
  await lab.on('node-3', 'ovn-nbctl', '--wait=sb', '--timeout=10', 'ls-add', 'switched');
  const arrived = 'ovn-nbctl --timeout=10 --no-leader-only wait-until Logical_Switch switched name=switched';
  expect(await lab.on('node-1', ...arrived.split(' '))).toBe('');
});

it('refuses to remove the only active copy, or to let a server follow itself', async () => {
  const refused = (actionId: string, node: string, source: string) =>
    expect(lab.open.runs.startAction(name, { action: actionId, node, settings: { source } })).rejects.toMatchObject({
      code: expect.stringMatching(/^input/) as string,
    });
  await refused('demote', 'node-3', 'node-1');
  await refused('repoint', 'node-1', 'node-1');
  await refused('repoint', 'node-1', 'node-9');
  await refused('repoint', 'node-3', 'node-1');
  await expect(lab.open.runs.removeMember(name, 'node-3', true)).rejects.toMatchObject({
    code: 'input/invalid',
    field: 'node',
  });
});

it('keeps its roles when the whole lab is stopped and started', async () => {
  await lab.all('stop');
  expect((await lab.open.labs.requireResources(name)).nodes.map(({ exitCode }) => exitCode)).toEqual([0, 0, 0]);
  await lab.all('start');
  await lab.healthy();
  expectRoles(await lab.roles(), { active: ['node-3'], follow: ['node-1', 'node-2'], state: 'quorum' });
  await lab.on('node-3', 'ovn-nbctl', '--wait=sb', '--timeout=10', 'ls-add', 'again');
});

it('adds and removes a node; finishing a complete lab changes nothing', async () => {
  await lab.open.done(lab.open.runs.addMember(name));
  expectWrites(await lab.switches('node-4')).toEqual(['after', 'again', 'ls0', 'switched', 'written']);
  await lab.open.done(lab.open.runs.removeMember(name, 'node-2', false));
  await lab.healthy();
  await lab.open.done(lab.open.runs.finish(name));
  expect(await lab.open.nodes()).toEqual(['node-1', 'node-3', 'node-4']);
  expect((await lab.inspect()).warnings).toEqual([]);
});

it('lists what it removed when it is destroyed', async () => {
  const { receipt } = await lab.open.done(lab.open.runs.destroy(name));
  expect(receipt?.removed.map(({ name }) => name).toSorted()).toEqual(
    ['mgmt', 'node-1', 'node-3', 'node-4'].map((part) => `${name}-${part}`),
  );
  expect(receipt?.remained).toEqual([]);
});
