import { afterAll, beforeAll, expect, it } from 'vitest';
import { listFailoverReadyNodes } from '../../shared/verdict/activity.ts';
import { getQuorum } from '../../shared/verdict/quorum.ts';
import { kind, openActiveBackup, type ActiveBackupLab } from './active-backup-lab.ts';
import { expectWrites } from './expect-safe.ts';

/** What can go wrong between the active server and its backups, and how an operator repairs it. */
const name = `rec-act-sync-${process.pid}`;
let lab: ActiveBackupLab;

beforeAll(async () => {
  lab = await openActiveBackup(name);
  await lab.open.done(lab.open.runs.deploy({ recipe: kind, name }));
}, 600_000);
afterAll(() => lab.open.close());

it('shows that a backup of a backup is not in sync, until it follows the active server again', async () => {
  await lab.action('repoint', 'node-3', { source: 'node-2' });
  await lab.warned('replica/backup-of-backup node-3');
  expect((await lab.roles()).follow).toEqual(['node-2']);
  await lab.action('repoint', 'node-3', { source: 'node-1' });
  await lab.healthy();
});

it('does not count rows of an excluded table as missing', async () => {
  await lab.action('exclude', 'node-3');
  const rows = (node: string) =>
    lab.on(node, 'ovn-nbctl', '--no-leader-only', '--bare', '--columns=name', 'list', 'Address_Set');
  expect(await rows('node-1')).toBe('shown_on_node_3');
  expect(await rows('node-2')).toBe('shown_on_node_3');
  expect(await rows('node-3')).toBe('');
  await lab.healthy();
  const replica = (await lab.inspect()).databases[0]?.replicas.find(({ node }) => node === 'node-3');
  expect(replica?.sync).toMatchObject({ exclude: ['OVN_Northbound:Address_Set'], behind: 0 });
  await lab.on('node-1', 'ovn-nbctl', 'create', 'Address_Set', 'name=kept');
  await lab.action('exclude', 'node-3', { tables: '', show: false });
  await lab.healthy();
  // The table is copied again, and the row that only showed the exclusion is gone.
  for (const node of ['node-1', 'node-2', 'node-3']) expectWrites(await rows(node)).toBe('kept');
});

it('counts the rows that a backup lacks while its server hangs', async () => {
  const behind = async (node: string) =>
    (await lab.inspect()).databases[0]?.replicas.find((replica) => replica.node === node)?.sync?.behind;
  const stopped = (signal: string) => lab.on('node-2', 'pkill', signal, '-F', '/var/run/ovn/ovnnb_db.pid');
  // The lab is observed the whole time, as on a screen, because a stopped server accepts no new connection.
  const watch = lab.open.labs.watch(
    name,
    () => undefined,
    () => undefined,
  );
  try {
    await lab.healthy();
    await stopped('-STOP');
    await lab.on('node-1', 'ovn-nbctl', 'ls-add', 'lacking', '--', 'lsp-add', 'lacking', 'lacking-1');
    await lab.waitFor((view) => {
      const sync = view.databases[0]?.replicas.find(({ node }) => node === 'node-2')?.sync;
      // The switch, its port, and the row in which northd counts its work.
      return (sync?.behind ?? 0) >= 2 ? null : `behind ${String(sync?.behind)}`;
    }, 5000);
  } finally {
    await stopped('-CONT');
    watch();
  }
  await lab.healthy();
  expect(await behind('node-2')).toBe(0);
  await lab.on('node-1', 'ovn-nbctl', 'ls-del', 'lacking');
});

it('is split after a restart with --active; the demoted server loses its rows', async () => {
  await lab.action('start-active', 'node-2', { database: 'nb' });
  expect(await lab.roles()).toMatchObject({ active: ['node-1', 'node-2'], state: 'split' });
  await lab.on('node-2', 'ovn-nbctl', 'ls-add', 'doomed');
  // A single look shows it too.
  const { warnings } = await lab.open.labs.inspect(name, { timeoutMs: 60_000, waitsForWarnings: true });
  expect(warnings.find(({ code }) => code === 'database/split')?.message).toContain('Logical_Switch doomed');
  await lab.action('demote', 'node-2', { source: 'node-1', database: 'nb' });
  await lab.healthy();
  expect(await lab.switches('node-2')).toEqual(['ls0']);
});

it('is split after a backup was restarted without --sync-from, and can be repaired', async () => {
  await lab.action('restart-alone', 'node-3');
  expect(await lab.roles('sb')).toMatchObject({ active: ['node-1', 'node-3'], state: 'split' });
  await expect(lab.open.runs.startAction(name, { action: 'mend', node: 'node-2' })).rejects.toMatchObject({
    code: 'input/invalid',
  });
  await lab.action('mend', 'node-1');
  await lab.healthy();
});

it('shows a paused and a disconnected active server as not usable', async () => {
  await lab.act('node-1', 'pause');
  await lab.warned('database/no-active');
  await lab.act('node-1', 'resume');
  await lab.healthy();
  await lab.act('node-1', 'cut');
  await lab.warned('database/no-active');
  expect((await lab.inspect()).databases.map((database) => getQuorum(database).leaders)).toEqual([
    ['node-1'],
    ['node-1'],
  ]);
  await lab.act('node-1', 'reconnect');
  await lab.healthy();
});

it('does not restart a killed server until somebody starts it', async () => {
  await lab.on('node-3', 'pkill', '-KILL', '-F', '/var/run/ovn/ovnnb_db.pid');
  await lab.waitFor((view) =>
    listFailoverReadyNodes(view.databases[0] ?? expect.fail('no nb')).includes('node-3') ? 'follows' : null,
  );
  await lab.action('start-servers', 'node-3');
  await lab.healthy();
});
