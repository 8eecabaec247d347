import { expect, it, vi } from 'vitest';
import { expectQuorateSucceeds, waitForInspectedView } from '../endurance/place-suite.ts';
import { setUpFolderLab, getLeaderNodeName } from './folder-lab.ts';
import { inspectWithCli, quorate, startQuorate } from './quorate.ts';
import { expectWrites } from './expect-safe.ts';

/** Sentinel promotes by priority, so it would choose a replica without any data. The tests share one lab. */
const lab = setUpFolderLab('valkey', 'guard');
vi.setConfig({ testTimeout: 480_000 });

const onPrimary = (words: string) => lab.on('node-3', `valkey-cli -e -h "$(primary-address)" ${words}`);

it('refuses everything that could promote a stale replica', async () => {
  await expectQuorateSucceeds('deploy', 'valkey', '--name', lab.name);
  await lab.do('do', 'priority', 'node-2', '--set', 'priority=10');
  await lab.on('node-2', 'echo "primaryauth outdated" >>/etc/valkey/valkey.conf; systemctl restart valkey');
  await lab.write('node-1', 'a');
  await lab.says('Can lose only node-2 or node-3');
  const why = 'node-2 could be promoted, but does not replicate.*node-2 is \\d+ (bytes|kB) behind node-1';
  await lab.refuses(why, 'do', 'failover');
  await lab.refuses(why, 'member remove', 'node-1', '--yes');
  for (const fault of ['kill', 'process']) await lab.refuses(why, 'drill', '--fault', fault);
  await lab.refuses(why, 'prove', '--yes');
  await lab.refuses(why, 'experiment', 'kill-leader');
  expectWrites([await lab.rows('node-1'), await onPrimary('DBSIZE')]).toEqual([['a'], '1']);
});

it('hands over once that replica cannot be promoted, with every write, also with min-replicas-max-lag 0', async () => {
  await lab.do('do', 'priority', 'node-2', '--set', 'priority=0');
  await lab.on('node-1', 'valkey-cli -e CONFIG SET min-replicas-max-lag 0');
  const writing = lab.on(
    'node-3',
    "timeout 90 valkey-cli -h node-1 -e -r -1 -i 0.01 INCR n 2>&1 | grep -E '^[0-9]+$' | tail -n 1; :",
  );
  await lab.do('do', 'failover');
  expectWrites(await onPrimary('GET n')).toBe(await writing);
  expect(await lab.on('node-1', 'valkey-cli CONFIG GET min-replicas-max-lag | tail -n 1')).toBe('0');
});

it('keeps keys of the user that look like those of a drill', async () => {
  await lab.on('node-2', "valkey-cli -e CONFIG SET primaryauth ''");
  await waitForInspectedView(lab.name, (view) => view.warnings.length === 0 && getLeaderNodeName(view) === 'node-3');
  const keys = ['quorate-probe', 'quorate:20261231:1767139200', 'quorate:config', 'quorate:orders:1'];
  for (const key of keys) await onPrimary(`SET ${key} mine`);
  await lab.do('drill', '--target', 'follower', '--restore');
  expectWrites(await onPrimary("KEYS 'quorate*' | sort")).toBe(keys.join('\n'));
  expectWrites(await onPrimary('GET quorate-probe')).toBe('mine');
});

it('lets a hand-over end before a cancel, so that writes work afterwards', async () => {
  const old = getLeaderNodeName(await lab.healthy());
  const { child, ended } = startQuorate(['member', 'remove', lab.name, old, '--yes']);
  await lab.on(old, 'until valkey-cli CONFIG GET min-replicas-to-write | grep -qx 99; do :; done');
  child.kill('SIGINT');
  await ended;
  await lab.do('finish');
  await lab.healthy();
  await lab.write('node-1', 'a');
  for (const node of ['node-1', 'node-2', 'node-3'])
    expect(await lab.on(node, 'valkey-cli CONFIG GET min-replicas-to-write | tail -n 1')).toBe('0');
});

it('refuses to remove a replica that clients can write to', async () => {
  const replica = getLeaderNodeName(await lab.healthy()) === 'node-1' ? 'node-2' : 'node-1';
  await lab.on(replica, 'valkey-cli -e CONFIG SET replica-read-only no');
  await lab.refuses('writable replica', 'member remove', replica, '--yes');
});

it('refuses to restart a primary whose data is only in memory', async () => {
  await lab.healthy();
  await onPrimary('CONFIG SET appendonly no');
  await lab.refuses('does not have its writes on disk', 'stop');
  await lab.refuses('only in memory', 'prove', '--yes');
  await lab.refuses('only in memory', 'drill', '--fault', 'process');
  await lab.refuses('only in memory', 'experiment', 'kill-leader');
  expectWrites(await lab.rows('node-3')).toEqual(['a']);
});

it('refuses to start it after a crash, when only its old log is left', async () => {
  const primary = getLeaderNodeName(await lab.healthy());
  for (const node of ['node-1', 'node-2', 'node-3']) await lab.on(node, 'systemctl stop sentinel');
  await lab.do('kill', primary);
  await lab.refuses('state does not say "log complete"', 'start', primary);
});

it('refuses to start a primary whose log was cut while it was down', async () => {
  await quorate('destroy', lab.name, '--yes');
  await expectQuorateSucceeds('deploy', 'valkey', '--name', lab.name, '--set', 'downAfter=60000');
  await lab.write('node-1', 'a');
  await lab.on('node-1', 'systemctl stop valkey');
  await lab.do('do', 'start-services', 'node-1');
  await lab.healthy();
  await lab.on('node-1', 'systemctl stop valkey');
  await lab.on('node-1', 'truncate -s 0 /var/lib/valkey/appendonlydir/*.incr.aof');
  await lab.refuses('node-2 and node-3 would lose all rows', 'do', 'start-services', 'node-1');
});

it('refuses every start of an empty primary that its replicas would copy, and a snapshot', async () => {
  await quorate('destroy', lab.name, '--yes');
  await expectQuorateSucceeds(
    'deploy',
    'valkey',
    '--name',
    lab.name,
    '--set',
    'persistence=false',
    '--set',
    'downAfter=60000',
  );
  await lab.write('node-1', 'a');
  const why = 'Valkey on node-1 does not have its writes on disk';
  await lab.refuses(why, 'restart', 'node-1');
  await lab.refuses(why, 'restart');
  await lab.refuses(why, 'snapshot take');
  await lab.do('restart', 'node-3');
  await lab.healthy();
  const expectKept = async (after: string) =>
    expectWrites(await lab.on('node-2', 'valkey-cli DBSIZE'), after).toBe('1');
  await expectKept('the restarts');
  // Without their majority, the Sentinels promote no replica, however slow the machine is.
  for (const node of ['node-2', 'node-3']) await lab.on(node, 'systemctl stop sentinel');
  await lab.on('node-1', 'systemctl stop valkey');
  const emptied = `${why}.*node-2 and node-3 would lose all rows`;
  await lab.refuses(emptied, 'do', 'start-services', 'node-1');
  await expectKept('start-services');
  await lab.do('kill', 'node-1');
  await lab.refuses(emptied, 'start', 'node-1');
  await lab.refuses(emptied, 'start');
  await expectKept('start');
  await lab.refuses(emptied, 'finish');
  expect((await inspectWithCli(lab.name)).nodes[0]?.state).toBe('stopped');
  await expectKept('finish');
  await lab.do('start', 'node-1', '--force');
  await lab.on('node-2', 'timeout 30 sh -c \'until [ "$(valkey-cli DBSIZE)" = 0 ]; do sleep 0.2; done\'');
});

it('starts a whole lab again that has nothing left to lose', async () => {
  await lab.do('stop');
  await lab.do('start');
  await lab.healthy();
});

it('does not let finish wait long for a replica that does not replicate', async () => {
  await lab.on('node-2', 'echo "primaryauth outdated" >>/etc/valkey/valkey.conf; systemctl restart valkey');
  const { exitCode, stderr } = await quorate('finish', lab.name);
  expect([exitCode, stderr]).toEqual([1, expect.stringMatching(/on node-2 does not replicate[^]*left as it is/)]);
});

it('stops no node that has the last copy of writes in its memory', async () => {
  await quorate('destroy', lab.name, '--yes');
  await expectQuorateSucceeds('deploy', 'valkey', '--name', lab.name, '--set', 'persistence=false');
  await lab.do('stop');
  await lab.do('start');
  const old = getLeaderNodeName(await lab.healthy());
  await lab.write(old, 'a');
  await lab.refuses('does not have its writes on disk', 'stop');
  await lab.do('stop', old);
  const successor = getLeaderNodeName(
    await waitForInspectedView(lab.name, (view) => ![old, 'no leader'].includes(getLeaderNodeName(view))),
  );
  await lab.do('stop', ['node-1', 'node-2', 'node-3'].find((node) => node !== old && node !== successor) ?? '');
  await lab.refuses(`Valkey on ${successor} does not have its writes on disk`, 'stop', successor);
  expect(await lab.on(successor, 'valkey-cli DBSIZE')).toBe('1');
  await lab.do('stop', '--force');
});
