import { expect, it, vi } from 'vitest';
import type { MemberView } from '../../shared/model/lab.ts';
import { inSync } from '../../shared/verdict/activity.ts';
import { run, seen } from '../endurance/place-suite.ts';
import { folderLab } from './folder-lab.ts';

/** Pacemaker takes the address from the backups before it demotes the active server. */
const lab = folderLab('ovn-pacemaker', 'guard');
vi.setConfig({ testTimeout: 480_000 });

const isInStandby = ({ status }: MemberView) => status === 'standby';

async function northbound() {
  const { databases } = await seen(lab.name, (view) => view.databases[1]?.clientCheck?.works === true);
  const { replicas = [], clientCheck } = databases[1] ?? {};
  const [active = '', backup = ''] = [true, false].map((role) => replicas.find(({ leads }) => leads === role)?.node);
  return { active, backup, address: clientCheck?.address };
}

it.each(['move', 'standby'])('%s keeps the writes that arrive meanwhile, also on the local socket', async (action) => {
  if (action === 'move') await run('deploy', 'ovn-pacemaker', '--name', lab.name);
  const { active, backup, address } = await northbound();
  const write = (name: string, db: string) =>
    `for i in $(seq 0 20000); do [ ! -e /tmp/${action} ] || break
      ovn-nbctl --db=${db} -t 2 create address_set name=${name}$i >/dev/null 2>&1 && echo ${name}$i; done; :`;
  const writers = [
    lab.on(active, write(`${action}_local`, 'unix:/var/run/ovn/ovnnb_db.sock')),
    lab.on(backup, write(`${action}_remote`, address ?? '')),
  ];
  await lab.do('do', action, action === 'move' ? backup : active);
  for (const node of [active, backup]) await lab.on(node, `touch /tmp/${action}`);
  const acknowledged = (await Promise.all(writers)).flatMap((names) => names.split('\n'));
  const kept = (await lab.on(backup, `ovn-nbctl --db=${address} --bare --columns=name list address_set`)).split('\n');
  expect(acknowledged).toEqual(expect.arrayContaining([`${action}_local0`, `${action}_remote0`]));
  expect(acknowledged.filter((name) => !kept.includes(name))).toEqual([]);
});

it('brings no node back that a kept constraint would promote with its old rows', async () => {
  await lab.do('do', 'unstandby', (await seen(lab.name, () => true)).members.find(isInStandby)?.name ?? '');
  await lab.healthy();
  const { backup: preferred } = await northbound();
  await lab.do('do', 'move', preferred, '--set', 'keep=true');
  await seen(lab.name, ({ databases }) => databases.slice(1).every((database) => inSync(database).length === 2));
  await lab.do('do', 'standby', preferred);
  const { active, address } = await northbound();
  await lab.on(active, `ovn-nbctl --db=${address} ls-add missed`);
  const why = `cli-prefer-ovndb_servers-master, Pacemaker would promote ${preferred} at once`;
  await lab.refuses(why, 'do', 'unstandby', preferred);
  await lab.do('do', 'stop-cluster', preferred);
  await lab.refuses(why, 'do', 'start-cluster', preferred);
  await lab.refuses(why, 'finish');
  await lab.do('kill', preferred);
  await lab.refuses(why, 'start', preferred);
  await lab.do('do', 'clear');
  await lab.do('start', preferred);
  await seen(lab.name, ({ members }) => members.some(isInStandby));
  await lab.do('do', 'unstandby', preferred);
  await lab.healthy();
  expect(await lab.on(preferred, `ovn-nbctl --db=${address} ls-list`)).toContain('missed');
});
