import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { bulkWriteScript } from '../../electron/products/ovn/troubles/layout.ts';
import { fillSmallDiskScript } from '../../electron/core/recipes/troubles/common.ts';
import { kind, openActiveBackup, type ActiveBackupLab } from './active-backup-lab.ts';

/** What Quorate shows when it first polls a lab that is already in trouble. */
const name = `rec-act-look-${process.pid}`;
let lab: ActiveBackupLab;

beforeAll(async () => {
  lab = await openActiveBackup(name);
  await lab.open.done(lab.open.runs.deploy({ recipe: kind, name }));
}, 600_000);
afterAll(() => lab.open.close());

const firstLook = () =>
  lab.open.labs.inspect(name, { timeoutMs: 60_000, waitsForWarnings: true, usesSeparateObservers: true });

it('shows a killed northd on a node that has only just started', async () => {
  await lab.on('node-1', 'pkill', '-KILL', '-F', '/var/run/ovn/ovn-northd.pid');
  expect((await firstLook()).warnings.map(({ code }) => code)).toEqual(['northd/absent']);
  await lab.action('start-northd');
  await lab.healthy();
});

it('reads the rows from the active server, even if a backup with a full disk has responded first', async () => {
  const [stop, start] = ['ovn-ctl stop_nb_ovsdb', '. /etc/default/ovn-central && ovn-ctl $OVN_CTL_OPTS start_nb_ovsdb'];
  const move = 'mv /var/lib/ovn/ovnnb_db.db /dev/shm/ && ln -s /dev/shm/ovnnb_db.db /var/lib/ovn/';
  const readFrom = (node: string) =>
    lab.waitFor(
      ({ logical }) => (logical?.nb.source.endsWith(node) ? null : `read from ${logical?.nb.source}`),
      20_000,
    );
  onTestFinished(lab.open.labs.keepObserving(name));
  await lab.on('node-2', 'sh', '-c', `${stop} && ${move} && ${start}`);
  await lab.healthy();
  await lab.on('node-2', 'sh', '-c', fillSmallDiskScript);
  await lab.on('node-1', 'sh', '-c', bulkWriteScript);
  await lab.waitFor(({ databases }) => (databases[0]?.replicas[1]?.leads ? null : 'node-2 calls itself a backup'));

  await lab.on('node-1', 'sh', '-c', stop);
  await readFrom('node-2');
  await lab.on('node-1', 'sh', '-c', start);
  await readFrom('node-1');
  expect((await firstLook()).logical?.nb.source).toBe('OVN_Northbound on node-1');
});
