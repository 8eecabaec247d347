import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { expect, it, onTestFinished, vi } from 'vitest';
import type { LabView } from '../../shared/model/lab.ts';
import type { MemberView } from '../../shared/model/member-view.ts';
import { listReplicatingStandbys } from '../../shared/verdict/activity.ts';
import { getTally } from '../../shared/verdict/quorum.ts';
import { expectQuorateSucceeds, waitForInspectedView } from '../endurance/place-suite.ts';
import { setUpFolderLab } from './folder-lab.ts';
import { quorate, startQuorate } from './quorate.ts';
import { expectWrites } from './expect-safe.ts';

/** Pacemaker takes the address from the backups before it demotes the active server. */
const lab = setUpFolderLab('ovn-pacemaker', 'guard');
vi.setConfig({ testTimeout: 480_000 });

const isInStandby = ({ status }: MemberView) => status === 'standby';

const backupsInSync = () =>
  waitForInspectedView(lab.name, ({ databases }) =>
    databases.slice(1).every((database) => listReplicatingStandbys(database).length === 2),
  );

async function northbound() {
  const { databases } = await waitForInspectedView(lab.name, (view) => view.databases[1]?.clientCheck?.works === true);
  const { replicas = [], clientCheck } = databases[1] ?? {};
  const [active = '', backup = ''] = [true, false].map((role) => replicas.find(({ leads }) => leads === role)?.node);
  return { active, backup, address: clientCheck?.address };
}

it.each(['move', 'standby'])('%s keeps the writes that arrive meanwhile, also on the local socket', async (action) => {
  if (action === 'move') await expectQuorateSucceeds('deploy', 'ovn-pacemaker', '--name', lab.name);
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
  expectWrites(acknowledged.filter((name) => !kept.includes(name))).toEqual([]);
});

it('brings no node back that a kept constraint would promote with its old rows', async () => {
  await lab.do(
    'do',
    'unstandby',
    (await waitForInspectedView(lab.name, () => true)).members.find(isInStandby)?.name ?? '',
  );
  await lab.healthy();
  const { backup: preferred } = await northbound();
  await lab.do('do', 'move', preferred, '--set', 'keep=true');
  await backupsInSync();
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
  await waitForInspectedView(lab.name, ({ members }) => members.some(isInStandby));
  await lab.do('do', 'unstandby', preferred);
  await lab.healthy();
  expectWrites(await lab.on(preferred, `ovn-nbctl --db=${address} ls-list`)).toContain('missed');
});

/** Moves the promoted role with a constraint that stays. Deploys the lab if this test runs alone. */
async function keepMove() {
  if ((await quorate('inspect', lab.name)).exitCode !== 0)
    await expectQuorateSucceeds('deploy', 'ovn-pacemaker', '--name', lab.name);
  const { backup: preferred, address } = await northbound();
  await lab.do('do', 'move', preferred, '--set', 'keep=true');
  await backupsInSync();
  const hasMoved = (view: LabView) =>
    view.databases.slice(1).every((database) => ![null, preferred].includes(getTally(database).leader));
  return {
    preferred,
    why: `Pacemaker would promote ${preferred} at once`,
    /** Waits for another active node, and returns it. */
    writeWithout: async (row: string) => {
      const active =
        getTally((await waitForInspectedView(lab.name, hasMoved)).databases[1] ?? expect.fail()).leader ?? '';
      const write = `ovn-nbctl --db=${address} --timeout=5 --may-exist ls-add ${row}`;
      await lab.on(active, `timeout 60 sh -c 'until ${write}; do sleep 0.5; done'`);
      return active;
    },
    rows: () => lab.on(preferred, `ovn-nbctl --db=${address} ls-list`),
  };
}

it('ends no partition after which a kept constraint would promote old rows', async () => {
  const { preferred, why, writeWithout, rows } = await keepMove();
  await lab.refuses(why, 'partition', preferred, '--for', '30s');
  await lab.refuses(why, 'experiment', 'split-brain');
  await lab.do('partition', preferred);
  const active = await writeWithout('apart');
  await lab.refuses(why, 'heal');
  await lab.refuses(why, 'link', preferred, active);
  await lab.refuses(why, 'partition', active);
  await lab.do('do', 'clear');
  await lab.do('heal');
  await lab.healthy();
  expectWrites(await rows()).toContain('apart');
});

it('keeps a timed partition for a constraint that was added meanwhile', async () => {
  await backupsInSync();
  const { active: old, backup, address } = await northbound();
  await lab.do('partition', old, '--for', '60s');
  const end = Date.now() + 60_000;
  await lab.on(
    backup,
    `timeout 50 sh -c 'until ovn-nbctl --db=${address} -t 5 --may-exist ls-add timed; do sleep 0.5; done'`,
  );
  await lab.on(backup, `pcs constraint location add timed ovndb_servers-master ${old} INFINITY`);
  await setTimeout(end + 3000 - Date.now());
  await lab.refuses(`would promote ${old} at once`, 'heal');
  await lab.on(backup, 'pcs constraint delete timed');
  await lab.do('heal');
  await lab.healthy();
  expectWrites(await lab.on(old, `ovn-nbctl --db=${address} ls-list`)).toContain('timed');
});

it('starts no whole lab in which it would', async () => {
  const { preferred, why, writeWithout, rows } = await keepMove();
  await lab.do('kill', preferred);
  await writeWithout('meanwhile');
  await lab.do('stop');
  await lab.refuses(`${why}.*\\n.*Bring the other nodes back without ${preferred}`, 'start');
  for (const node of ['node-1', 'node-2', 'node-3'].filter((one) => one !== preferred)) await lab.do('start', node);
  await writeWithout('again');
  await lab.do('do', 'clear');
  await lab.do('start');
  await lab.healthy();
  expectWrites(await rows()).toContain('meanwhile');
});

it('lets an experiment wait with its heal for a constraint that was added meanwhile', async () => {
  await backupsInSync();
  const { active: old, backup, address } = await northbound();
  const file = join(mkdtempSync(join(tmpdir(), 'quorate-guard-')), 'late.yaml');
  onTestFinished(() => rmSync(dirname(file), { recursive: true }));
  writeFileSync(file, 'experiment: Late\nsteps: [{partition: isolate, on: leader}, failover, {wait: 15s}, heal]\n');
  const { ended } = startQuorate(['experiment', lab.name, file]);
  await waitForInspectedView(
    lab.name,
    ({ databases }) => ![null, old].includes(getTally(databases[1] ?? expect.fail()).leader),
  );
  await lab.on(backup, `pcs constraint location add late ovndb_servers-master ${old} INFINITY`);
  await lab.on(backup, `timeout 60 sh -c 'until ovn-nbctl --db=${address} -t 5 ls-add late; do sleep 0.5; done'`);
  expect(await ended).toMatchObject({ exitCode: 1, stderr: expect.stringContaining(`would promote ${old} at once`) });
  await lab.on(backup, 'pcs constraint delete late');
  await lab.do('finish');
  await lab.healthy();
  expectWrites(await lab.on(old, `ovn-nbctl --db=${address} ls-list`)).toContain('late');
});
