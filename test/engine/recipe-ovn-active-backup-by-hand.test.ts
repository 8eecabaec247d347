import { afterAll, beforeAll, expect, it } from 'vitest';
import { kind, openActiveBackup, type ActiveBackupLab } from './active-backup-lab.ts';

/** A server that the user starts with the replication options of ovsdb-server(1) is a part of the lab. */
const name = `rec-act-hand-${process.pid}`;
const controlSocket = '/var/run/ovn/ovnnb_db.ctl';
let lab: ActiveBackupLab;

async function restartByHand(...options: readonly string[]): Promise<void> {
  await lab.on('node-2', 'systemctl', 'stop', 'ovn-ovsdb-server-nb');
  await lab.on(
    'node-2',
    ...'ovsdb-server /var/lib/ovn/ovnnb_db.db --detach --log-file=/var/log/ovn/ovsdb-server-nb.log'.split(' '),
    ...['--pidfile=/var/run/ovn/ovnnb_db.pid', `--unixctl=${controlSocket}`],
    ...['--remote=punix:/var/run/ovn/ovnnb_db.sock', '--remote=ptcp:6641'],
    `--sync-from=tcp:${await lab.on('node-1', 'hostname', '-i')}:6641`,
    ...options,
  );
}

beforeAll(async () => {
  lab = await openActiveBackup(name);
  await lab.open.done(lab.open.runs.deploy({ recipe: kind, name, nodes: 2, settings: { demo: false } }));
}, 600_000);
afterAll(() => lab.open.close());

it('replicates all tables but the excluded ones, and refuses writes', async () => {
  await restartByHand('--sync-exclude-tables=OVN_Northbound:Address_Set');
  await lab.on('node-1', ...'ovn-nbctl create Address_Set name=excluded -- ls-add replicated'.split(' '));
  await lab.healthy();
  await expect.poll(() => lab.switches('node-2'), { timeout: 30_000 }).toEqual(['replicated']);
  expect(await lab.on('node-2', 'ovn-nbctl', 'list', 'Address_Set')).toBe('');
  await expect(lab.on('node-2', 'ovn-nbctl', 'ls-add', 'refused')).rejects.toThrow('not allowed');
});

it('accepts writes with --active, and loses them when it becomes a backup', async () => {
  await restartByHand('--active');
  await lab.on('node-2', 'ovn-nbctl', 'ls-add', 'lost');
  await lab.warned('database/split');
  await lab.on('node-2', 'ovs-appctl', '-t', controlSocket, 'ovsdb-server/connect-active-ovsdb-server');
  await lab.healthy();
  expect(await lab.switches('node-2')).toEqual(['replicated']);
});
