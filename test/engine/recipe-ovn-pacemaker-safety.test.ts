import { afterAll, beforeAll, expect, it } from 'vitest';
import {
  describeMissingPacemakerHealth,
  describeMissingPromotion,
  listPromotedNodes,
} from '../../electron/products/ovn/pacemaker/health.ts';
import type { LabView } from '../../shared/model/lab.ts';
import { expectRunFailure } from './failure-of.ts';
import { openPacemaker, type PacemakerLab } from './pacemaker-lab.ts';
import { expectWrites } from './expect-safe.ts';

/** Pacemaker would promote a backup that lacks rows. No action lets it do that without `force`. */
const name = `rec-pcm-safety-${process.pid}`;
let lab: PacemakerLab;
let [active, backup] = ['', ''];

const exclude = (tables: string) =>
  lab.output(backup, `ovn-appctl -t /var/run/ovn/ovnnb_db.ctl ovsdb-server/set-sync-exclude-tables ${tables}`);

beforeAll(async () => {
  lab = await openPacemaker(name);
  await lab.open.done(lab.open.runs.deploy({ recipe: 'ovn-pacemaker', name, nodes: 2 }));
  active = await lab.promoted();
  backup = active === 'node-1' ? 'node-2' : 'node-1';
  await exclude('OVN_Northbound:Address_Set');
  await lab.nbctl(active, 'create', 'Address_Set', 'name=precious');
}, 600_000);
afterAll(() => lab.open.close());

it.each(['move', 'standby', 'stop-cluster'])('refuses %s', async (action) => {
  const { message } = await expectRunFailure(
    lab.open,
    lab.open.runs.startAction(name, { action, node: action === 'move' ? backup : active }),
  );
  expect(message).toContain(`OVN NB on ${backup} lacks writes of ${active} to 1 row: Address_Set precious.`);
  expect(await lab.promoted()).toBe(active);
});

it('refuses to remove the promoted node', async () => {
  const { message } = await expectRunFailure(lab.open, lab.open.runs.removeMember(name, active, false));
  expect(message).toContain('1 row: Address_Set precious.');
});

it('moves the role when the backup has all rows again', async () => {
  await exclude('');
  await lab.waitFor((view) => describeMissingPacemakerHealth(view, ['node-1', 'node-2']));
  await lab.action('move', backup);
  expect(await lab.nbctl(backup, 'list', 'Address_Set')).toContain('precious');
});

it('keeps what was written while no backup replicated, when that is repaired', async () => {
  await lab.action('silent-notify');
  await lab.nbctl(await lab.promoted(), 'create', 'Address_Set', 'name=meanwhile');
  await lab.action('mend-notify');
  expectWrites(await lab.nbctl(await lab.promoted(), 'list', 'Address_Set')).toContain('meanwhile');
  expect(await lab.promoted()).toBe(backup);
});

it('refuses that repair, and a removal, if a backup has the only copy of a write', async () => {
  await lab.action('silent-notify');
  await lab.nbctl(backup, 'create', 'Address_Set', 'name=stranded');
  await lab.output(active, `pcs resource move ovndb_servers-master ${active} --promoted --wait=60`);
  await lab.waitFor((view) => (listPromotedNodes(view).join() === active ? describeMissingPromotion(view) : 'waiting'));
  const { message } = await expectRunFailure(lab.open, lab.open.runs.startAction(name, { action: 'mend-notify' }));
  expect(message).toContain('Address_Set stranded');
  const removal = await expectRunFailure(lab.open, lab.open.runs.removeMember(name, backup, false));
  expect(removal.message).toContain('Address_Set stranded');
  await expectRestartRefused('Address_Set stranded');
});

it('refuses to restart a second active server that has changed a row', async () => {
  await lab.action('mend-notify', undefined, { force: true });
  // Pacemaker would restart the server itself.
  await lab.type(
    active,
    `cibadmin --delete --xpath "//primitive[@id='ovndb_servers']//op[@name='monitor' and not(@role)]"`,
  );
  await lab.output(backup, '/usr/share/ovn/scripts/ovn-ctl promote_ovnnb');
  await lab.output(
    backup,
    'ovn-nbctl --db=unix:/var/run/ovn/ovnnb_db.sock set Address_Set precious addresses=10.9.9.9',
  );
  await expectRestartRefused('Address_Set precious');
  await lab.action('restart-backup', backup, { force: true });
  await lab.waitFor((view) => describeMissingPacemakerHealth(view, ['node-1', 'node-2']));
});

it('restarts a backup that has only missed writes', async () => {
  await lab.type(
    backup,
    'for command in "set-active-ovsdb-server tcp:127.0.0.1:9" connect-active-ovsdb-server; do ovn-appctl -t /var/run/ovn/ovnnb_db.ctl ovsdb-server/$command; done',
  );
  await lab.nbctl(active, 'set', 'Address_Set', 'precious', 'addresses=10.8.8.8');
  await lab.action('restart-backup', backup);
  const copy = await lab.output(backup, 'ovsdb-client dump unix:/var/run/ovn/ovnnb_db.sock Address_Set');
  expectWrites(copy).toContain('10.8.8.8');
});

it('leaves it to Pacemaker to recover a promoted server that has become a backup', async () => {
  await lab.output(
    active,
    '/usr/share/ovn/scripts/ovn-ctl demote_ovnnb --db-nb-sync-from-addr=127.0.0.1 --db-nb-sync-from-port=9',
  );
  await lab.waitFor(({ warnings }) =>
    warnings.some(({ code }) => code === 'resource/failed') ? null : 'no failure yet',
  );
  await lab.waitFor((view) => describeMissingPacemakerHealth(view, ['node-1', 'node-2']));
  expectWrites(await lab.nbctl(await lab.promoted(), 'list', 'Address_Set')).toContain('10.8.8.8');
});

/** Expects that the backup's restart is advised as an action, and that the guard refuses it because of this row. */
async function expectRestartRefused(row: string): Promise<void> {
  const findWarning = ({ warnings }: LabView) =>
    warnings.find(({ code, node }) => code === 'resource/role-differs' && node === backup);
  await lab.waitFor((view) => (findWarning(view) === undefined ? 'no warning yet' : null));
  for (const remedy of findWarning(await lab.look())?.remedies ?? []) expectWrites(remedy.do).toBe('action');
  const restart = lab.open.runs.startAction(name, { action: 'restart-backup', node: backup });
  expect((await expectRunFailure(lab.open, restart)).message).toContain(row);
}
