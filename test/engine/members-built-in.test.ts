import { beforeAll, expect, test, vi } from 'vitest';
import { runAndKill } from './killed-backend.ts';
import { quorateOk, deployOperatedLab } from './operated-lab.ts';
import { buildCli } from './quorate.ts';

beforeAll(buildCli, 300_000);
vi.setConfig({ testTimeout: 900_000 });

const killedAt = async (title: RegExp, ...words: readonly string[]) =>
  expect(await runAndKill((step) => title.test(step), new Promise(() => {}), ...words, '--yes')).toMatchObject({
    over: false,
  });

test('postgres: a new standby gets the settings of the primary, and the old one can be restored until then', async () => {
  const lab = await deployOperatedLab('members-postgres', 'postgres', '--nodes', '2');
  const replace = ['member', 'replace', lab.name, 'node-2'];
  await lab.read('node-1', 'psql -c "ALTER ROLE replicator NOLOGIN"');
  await lab.refuses(/not permitted to log in/, ...replace, '--yes');
  await lab.read('node-1', 'psql -c "ALTER ROLE replicator LOGIN"');

  await lab.read('node-2', 'echo old >/root/note');
  await killedAt(/^Start node-2/, ...replace);
  const [disk = ''] = await lab.snapshots();
  await lab.refuses(/has a node of that name/, 'snapshot', 'restore', lab.name, disk, '--yes');
  await quorateOk('member', 'remove', lab.name, 'node-2', '--force', '--yes');
  await quorateOk('snapshot', 'restore', lab.name, disk, '--yes');
  await quorateOk('start', lab.name, 'node-2');
  expect(await lab.read('node-2', 'cat /root/note')).toBe('old');

  // With a lower max_connections than its primary, a standby does not start.
  for (const node of ['node-2', 'node-1'])
    await lab.read(
      node,
      'cd /etc/postgresql/17/main; echo "max_connections = 150" >>postgresql.conf; echo "host all reports samenet reject" >>pg_hba.conf; systemctl restart postgresql',
    );
  await lab.read('node-1', 'psql -XAtc "SELECT state FROM pg_stat_replication" | grep streaming');
  await lab.read('node-1', 'psql -c "ALTER SYSTEM SET max_connections = 30"');
  await lab.refuses(/max_connections is 30 in the settings, but 150/, ...replace, '--yes');
  await lab.read('node-1', 'psql -c "ALTER SYSTEM RESET max_connections"');
  await quorateOk(...replace, '--yes');
  const asked = `SELECT current_setting('max_connections'), current_setting('cluster_name') FROM pg_hba_file_rules WHERE user_name = '{reports}'`;
  expect(await lab.read('node-2', `psql -XAtc "${asked}"`)).toBe('150|node-2');
  expect(await lab.sh('node-2', 'cd /etc/postgresql/17/main; echo | tee -a *.conf conf.d/*')).toMatchObject({
    exitCode: 0,
  });
  expect(await lab.snapshots()).toEqual([]);
});

test.for([
  ['ovn-raft', 'ovs-vsctl', /^Start the servers/],
  ['microovn', 'microovn.ovs-vsctl', /^Start the daemon/],
  ['ovn-pacemaker', 'ovs-vsctl', /^Remove the lost nodes/],
  ['lxd', null, /^Remove the lost member node-2/],
] as const)(
  '%s: a recovery that is killed keeps the lost nodes, but lets them form no second cluster',
  async ([recipe, vsctl, step]) => {
    const lab = await deployOperatedLab(`members-${recipe}`, recipe, '--nodes', '3');
    const option = 'open_vswitch . external-ids:ovn-remote-probe-interval';
    if (vsctl !== null) await lab.read('node-1', `${vsctl} set ${option}=45000`);
    await lab.loseQuorum('node-2', 'node-3');
    await lab.refuses(/No node can join, because .* has no quorum/, 'member', 'add', lab.name);

    await killedAt(step, 'do', lab.name, 'recover-quorum', 'node-1', '--set', 'force=true');
    expect(await lab.containers()).toHaveLength(3);
    await lab.seen(({ databases }) =>
      databases.some(({ replicas }) => replicas.some((one) => one.answers && one.leads)),
    );
    await lab.refuses(/second cluster/, 'start', lab.name, 'node-2');
    await quorateOk('finish', lab.name);
    expect(await lab.containers()).toHaveLength(1);

    await quorateOk('member', 'add', lab.name);
    await quorateOk('member', 'replace', lab.name, 'node-2', '--yes');
    expect(await lab.snapshots()).toEqual([]);
    if (vsctl !== null) expect(await lab.read('node-2', `${vsctl} get ${option}`)).toBe('"45000"');
  },
);

test.for([
  ['lxd', 'lxc'],
  ['incus', 'incus'],
] as const)('%s: a new member gets the member-specific settings of its peer', async ([recipe, client]) => {
  const lab = await deployOperatedLab(`members-config-${recipe}`, recipe, '--nodes', '1');
  const create = `${client} network create up --type macvlan </dev/null`;
  await lab.read(
    'node-1',
    `${create} parent=eth0 --target node-1; ${create}; ${client} config set core.metrics_address=:9100`,
  );
  await quorateOk('member', 'add', lab.name);
  expect(
    await lab.read(
      'node-2',
      `${client} network get up parent --target node-2; ${client} config get core.metrics_address`,
    ),
  ).toBe('eth0\n:9100');
});
