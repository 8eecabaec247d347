import { afterAll, beforeAll, expect, it } from 'vitest';
import { openattic } from '../../electron/products/openattic/openattic.ts';
import { openManualFailoverLab, type ManualFailoverLab } from './by-hand-lab.ts';

/** With `form=false`, the four steps of openATTIC's guide to a multi-node system build a working lab. */
const name = `rec-oa-hand-${process.pid}`;
const databaseIni = '/etc/openattic/database.ini';
let lab: ManualFailoverLab;

const type = (node: string, line: string) => lab.on(node, 'bash', '-c', line);

beforeAll(async () => {
  lab = await openManualFailoverLab(name, openattic);
  await lab.open.done(lab.open.runs.deploy({ recipe: 'openattic', name, settings: { form: false } }));
}, 600_000);
afterAll(() => lab.open.close());

it('shows the objects of both hosts on each of them', async () => {
  const [firstAddress, secondAddress] = [await type('node-1', 'hostname -i'), await type('node-2', 'hostname -i')];
  await type('node-1', 'oaconfig install');
  const settings = await type('node-1', `cat ${databaseIni}`);
  await type('node-2', `echo '${settings.replace('localhost', 'openattic01.yourdomain.com')}' > ${databaseIni}`);
  await expect(type('node-2', 'oaconfig install')).rejects.toThrow('refused');
  for (const line of [
    `echo "listen_addresses = 'localhost, ${firstAddress}'" >> /etc/postgresql/17/main/postgresql.conf`,
    `echo 'host openattic openattic ${secondAddress}/32 md5' >> /etc/postgresql/17/main/pg_hba.conf`,
    'systemctl restart postgresql',
  ])
    await type('node-1', line);
  await type('node-2', 'oaconfig install');
  for (const node of ['node-1', 'node-2'])
    for (const host of ['openattic01', 'openattic02'])
      expect(await type(node, 'oaconfig disks')).toContain(`${host}.yourdomain.com`);
});
