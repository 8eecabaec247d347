import { expect, it, vi } from 'vitest';
import type { DrillView } from '../../shared/model/drill.ts';
import type { LabView } from '../../shared/model/lab.ts';
import { expectQuorateSucceeds, waitForInspectedView } from '../endurance/place-suite.ts';
import { runConnectionCommands, setUpUserFolder } from './daily-work.ts';
import { setUpFolderLab, getLeaderNodeName } from './folder-lab.ts';
import { quorateJson } from './quorate.ts';
import { expectWrites } from './expect-safe.ts';

/** The actions of the recipe, which `quorate recipe test` leaves out. The tests share one lab. */
const lab = setUpFolderLab('patroni', 'actions');
const user = setUpUserFolder();
vi.setConfig({ testTimeout: 480_000 });

const roleOf = (node: string) =>
  lab.on(node, `patronictl list -f json | jq -r '.[] | select(.Member == "${node}").Role'`);

it('is reached with the commands that inspect shows', async () => {
  await expectQuorateSucceeds('deploy', 'patroni', '--name', lab.name);
  await lab.write('node-1', 'a');
  expect(await runConnectionCommands(lab.name, user, 'PostgreSQL', 'SELECT name || 42 FROM rows')).toContain('a42');
  expect(await runConnectionCommands(lab.name, user, 'Patroni')).toContain('"role": "leader"');
  expect(await runConnectionCommands(lab.name, user, 'etcd')).toContain('/service/lab/leader\nnode-1');
});

it('switches over', async () => {
  await lab.do('do', 'switchover', 'node-2');
  await lab.write('node-2', 'b');
  expect(getLeaderNodeName(await lab.healthy())).toBe('node-2');
  expectWrites(await lab.rows('node-1')).toEqual(['a', 'b']);
});

it('counts on no standby with the tag nofailover', async () => {
  await lab.do('do', 'nofailover', 'node-1');
  await lab.do('do', 'nofailover', 'node-3');
  await lab.says('Can lose only node-1 or node-3');
  for (const node of ['node-1', 'node-3']) await lab.do('do', 'nofailover', node, '--set', 'enabled=false');
  await lab.says('Can lose any 1 node');
});

it('shows the standby that Patroni has made synchronous', async () => {
  await lab.do('do', 'synchronous');
  const synchronousIn = ({ databases }: LabView) =>
    databases[0]?.replicas.find(({ role }) => role === 'sync standby')?.node;
  const view = await waitForInspectedView(lab.name, (one) => synchronousIn(one) !== undefined);
  expect(await roleOf(synchronousIn(view) ?? '')).toBe('Sync Standby');
  await lab.do('do', 'synchronous', '--set', 'enabled=false');
  await waitForInspectedView(lab.name, (one) => synchronousIn(one) === undefined);
});

it('accepts writes without etcd in failsafe mode, and says so', async () => {
  await lab.do('do', 'failsafe');
  await lab.on('node-2', "etcdctl get --print-value-only /service/lab/failsafe | jq -en 'input | length == 3'");
  for (const node of ['node-1', 'node-3']) await lab.on(node, 'systemctl stop etcd');
  await waitForInspectedView(lab.name, ({ warnings }) =>
    warnings.some(({ message }) => message.includes('failsafe mode')),
  );
  await lab.says('Cannot lose another node');
  await lab.write('node-2', 'c');
  for (const node of ['node-1', 'node-3']) await lab.do('do', 'start-services', node);
  await lab.healthy();
  await lab.do('do', 'failsafe', '--set', 'enabled=false');
});

it('fails over by hand while it is paused', async () => {
  await lab.do('do', 'pause');
  await lab.do('kill', 'node-2');
  await lab.refuses('Patroni erases them', 'do', 'failover', 'node-3', '--yes');
  await lab.do('do', 'failover', 'node-3', '--yes', '--set', 'force=true');
  await lab.write('node-3', 'd');
  await lab.followAdvice('status/warning');
  await lab.do('start', 'node-2');
  await lab.healthy();
  expectWrites(await lab.rows('node-2')).toEqual(['a', 'b', 'c', 'd']);
});

it('ends a split by giving up the commits of the old primary', async () => {
  await lab.on('node-3', 'systemctl kill --signal=STOP patroni');
  await waitForInspectedView(lab.name, ({ warnings }) => warnings.some(({ code }) => code === 'database/split'));
  await lab.write('node-3', 'lost');
  await lab.refuses('node-3 has taken writes', 'do', 'rejoin', 'node-3', '--yes');
  await lab.do('do', 'rejoin', 'node-3', '--yes', '--set', 'force=true');
  await lab.healthy();
  expectWrites(await lab.rows('node-3')).toEqual(['a', 'b', 'c', 'd']);
});

it('copies the data of a standby again', async () => {
  await lab.on('node-3', 'as-user postgres touch /var/lib/postgresql/data/old');
  await lab.do('do', 'reinit', 'node-3', '--yes');
  expect(await lab.on('node-3', 'as-user postgres ls /var/lib/postgresql/data')).not.toMatch(/^old$/m);
  expectWrites(await lab.rows('node-3')).toEqual(['a', 'b', 'c', 'd']);
});

it('measures a failover in a drill', async () => {
  await lab.healthy();
  const drill = await quorateJson<DrillView>('drill', lab.name, '--restore');
  expect(drill).toMatchObject({ target: { led: true }, left: null });
  expect(drill.writes.longestGap).toBeGreaterThan(10_000);
});
