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
  const listRestartAdvice = ({ warnings }: LabView) => warnings.filter(({ code }) => code === 'resource/role-differs');
  await lab.waitFor((view) => (listRestartAdvice(view).some(({ node }) => node === backup) ? null : 'no warning yet'));
  const view = await lab.look();
  expect(view.warnings.map(({ code }) => code)).toContain('resource/silent-notify');
  for (const { fix, remedies } of listRestartAdvice(view).filter(({ node }) => node === backup)) {
    expectWrites(remedies).toBe(undefined);
    expect(fix).toContain('Address_Set stranded');
  }
});
