import { beforeAll, expect, test, vi } from 'vitest';
import { quorateOk, deployOperatedLab } from './operated-lab.ts';
import { buildCli, quorate } from './quorate.ts';
import { expectWrites } from './expect-safe.ts';

beforeAll(buildCli, 300_000);
vi.setConfig({ testTimeout: 900_000 });

const nodes = ['node-1', 'node-2', 'node-3'];

test('valkey: a node with priority 0 recovers the quorum, and new nodes get its settings', async () => {
  const lab = await deployOperatedLab('members-valkey', 'valkey');
  const typed = (...lines: readonly string[]) => `valkey-cli <<'END'\n${lines.join('\n')}\nEND`;
  await quorateOk('do', lab.name, 'priority', 'node-3', '--set', 'priority=0');
  await quorateOk('do', lab.name, 'min-replicas', '--set', 'count=1');
  for (const node of nodes)
    await lab.read(node, 'valkey-cli -e -p 26379 SENTINEL SET lab auth-pass example down-after-milliseconds 20000');
  for (const node of nodes)
    await lab.read(node, typed('CONFIG SET primaryauth example requirepass example', 'AUTH example', 'CONFIG REWRITE'));
  await lab.read('node-1', 'valkey-cli -e ACL SETUSER default -psync');
  await lab.refuses(/psync/, 'member', 'replace', lab.name, 'node-2', '--yes');

  await lab.loseQuorum('node-2', 'node-1');
  await quorateOk('do', lab.name, 'recover-quorum', 'node-3', '--set', 'force=true', '--yes');
  expect(await lab.read('node-3', 'valkey-cli SET a kept')).toBe('OK');
  await lab.read('node-3', typed('ACL SETUSER app on >other ~a +get', 'CONFIG SET maxmemory 50000000'));
  await quorateOk('member', 'replace', lab.name, 'node-1', '--yes');

  const setting = (key: string) => lab.read('node-1', `valkey-cli CONFIG GET ${key} | tail -n 1`);
  expect(await Promise.all(['maxmemory', 'min-replicas-to-write', 'replica-priority'].map(setting))).toEqual([
    '50000000',
    '1',
    '100',
  ]);
  expectWrites(await lab.read('node-1', 'REDISCLI_AUTH=other valkey-cli --user app GET a')).toBe('kept');
  expect(
    JSON.parse(await lab.read('node-1', 'env -u REDISCLI_AUTH valkey-cli -p 26379 --json SENTINEL PRIMARY lab')),
  ).toMatchObject({
    flags: 'master',
    quorum: '2',
    'down-after-milliseconds': '20000',
  });
});

test('patroni: a paused cluster refuses a replacement, and recovers with a node that has nofailover', async () => {
  const lab = await deployOperatedLab('members-patroni', 'patroni');
  await quorateOk('do', lab.name, 'nofailover', 'node-3');
  await quorateOk('do', lab.name, 'synchronous', '--set', 'strict=true');
  await lab.read('node-1', `psql -c "ALTER ROLE replicator PASSWORD 'changed'"`);
  await lab.refuses(/password authentication failed/, 'member', 'replace', lab.name, 'node-3', '--yes');
  const edit = `s/replicator, password: .*/replicator, password: changed }/; s/^  parameters:$/&\\n    work_mem: 7MB/`;
  for (const node of nodes) await lab.read(node, `sed -i '${edit}' /etc/patroni/config.yml; systemctl reload patroni`);
  await quorateOk('do', lab.name, 'pause');
  await lab.refuses(/paused/, 'member', 'replace', lab.name, 'node-3', '--yes');

  await lab.loseQuorum('node-2', 'node-1');
  await quorateOk('do', lab.name, 'recover-quorum', 'node-3', '--set', 'force=true', '--yes');
  await lab.read('node-3', 'timeout 20 psql -c "CREATE TABLE kept ()"');
  expect(await lab.read('node-3', 'patronictl show-config')).toContain('pause: true');
  await quorateOk('do', lab.name, 'resume');
  await quorateOk('member', 'replace', lab.name, 'node-1', '--yes');
  expect(await lab.read('node-1', 'psql -XAt -c "SHOW work_mem" -c "TABLE kept"')).toBe('7MB');
  expect(await lab.read('node-1', 'patronictl show-config')).toContain('synchronous_mode_strict: true');
});

test.for(['etcd', 'valkey', 'patroni'])('%s: the leader can be replaced', async (recipe) => {
  const lab = await deployOperatedLab(`members-leader-${recipe}`, recipe);
  await quorateOk('member', 'replace', lab.name, 'node-1', '--yes');
  expect((await lab.green()).nodes).toHaveLength(3);
});

const enableAuth = 'etcdctl user add root:example && etcdctl user grant-role root root && etcdctl auth enable';
const storeLogin = 'echo export ETCDCTL_USER=root:example >/etc/default/etcdctl';

test('etcd: a replacement and a recovery that fail keep the old disks, and `finish` completes them', async () => {
  const lab = await deployOperatedLab('members-etcd', 'etcd');
  const failOn = (node: string, words: string) =>
    lab.read(
      node,
      `printf '#!/bin/sh\\ncase "$*" in *"${words}"*) exit 1; esac\\nexec /usr/bin/etcdctl "$@"\\n' | install /dev/stdin /usr/local/bin/etcdctl`,
    );
  await lab.read('node-1', `etcdctl put greeting hello && ${enableAuth}`);
  await lab.refuses(/user name is empty/, 'member', 'replace', lab.name, 'node-3', '--yes');
  for (const node of nodes) await lab.read(node, `${storeLogin}; echo 'max-txn-ops: 99' >>/etc/etcd.yaml`);
  await quorateOk('kill', lab.name, 'node-3');
  await lab.refuses(/node-3 does not respond/, 'member', 'add', lab.name);

  for (const node of ['node-1', 'node-2']) await failOn(node, 'member promote');
  expect(await quorate('member', 'replace', lab.name, 'node-3', '--yes')).toMatchObject({
    exitCode: 1,
    stderr: expect.stringContaining('is kept as the snapshot old-node-3'),
  });
  for (const node of ['node-1', 'node-2']) await lab.read(node, 'rm /usr/local/bin/etcdctl');
  await quorateOk('finish', lab.name);
  expect(await lab.snapshots()).toEqual([]);
  expect(await lab.read('node-3', 'grep max-txn-ops /etc/etcd.yaml')).toBe('max-txn-ops: 99');

  await lab.loseQuorum('node-1', 'node-2');
  await lab.refuses(/has no quorum/, 'member', 'add', lab.name);
  await failOn('node-3', 'data-dir alone');
  expect(await quorate('do', lab.name, 'recover-quorum', 'node-3', '--set', 'force=true', '--yes')).toMatchObject({
    exitCode: 1,
    stderr: expect.stringContaining('node-1 and node-2 still have their disks'),
  });
  await lab.read('node-3', 'rm /usr/local/bin/etcdctl');
  await quorateOk('finish', lab.name);
  expect(await lab.read('node-3', 'etcdctl get greeting --print-value-only')).toBe('hello');
  expect(await lab.containers()).toHaveLength(1);
});

test('etcd: an upgrade from 3.4 with authentication needs force', async () => {
  const lab = await deployOperatedLab('members-auth', 'etcd', '--nodes', '1', '--set', 'version=previous');
  await lab.read('node-1', `${enableAuth} && ${storeLogin}`);
  await lab.refuses(/does not support a rolling upgrade/, 'do', lab.name, 'upgrade', 'node-1', '--yes');
  expect(await lab.read('node-1', 'etcd --version')).toContain('3.4');
  expect(await quorateOk('do', lab.name, 'upgrade', 'node-1', '--set', 'force=true', '--yes')).toContain(
    'rolling upgrade',
  );
});
