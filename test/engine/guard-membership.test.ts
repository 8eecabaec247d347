import { describe, expect, it, vi } from 'vitest';
import { getQuorum } from '../../shared/verdict/quorum.ts';
import { waitForInspectedView } from '../endurance/place-suite.ts';
import { getLeaderNodeName, setUpFolderLab } from './folder-lab.ts';
import { quorate } from './quorate.ts';

vi.setConfig({ testTimeout: 600_000 });

const newOvsdbCluster = (unit: string, file: string) =>
  `address=$(ovsdb-tool db-local-address ${file}) && systemctl stop ${unit} &&
  ovsdb-tool cluster-to-standalone /root/alone.db ${file} && rm ${file} &&
  ovsdb-tool create-cluster ${file} /root/alone.db $address && systemctl start ${unit}`;

const forceNewEtcdCluster = "echo 'force-new-cluster: true' >>/etc/etcd.yaml && systemctl restart etcd";

/** Each command makes node-1 a cluster of its own, as the product's manual describes for a lost quorum. */
describe.each([
  {
    recipe: 'ovn-raft',
    fault: 'kill',
    back: 'start',
    recover: newOvsdbCluster('ovn-ovsdb-server-nb', '/var/lib/ovn/ovnnb_db.db'),
  },
  {
    recipe: 'microovn',
    fault: 'pause',
    back: 'resume',
    recover: newOvsdbCluster(
      'snap.microovn.ovn-ovsdb-server-nb',
      '/var/snap/microovn/common/data/central/db/ovnnb_db.db',
    ),
  },
  {
    recipe: 'incus',
    fault: 'kill',
    back: 'start',
    // Without a quorum, a clean stop takes a minute or more.
    recover: `systemctl stop --no-block incus.service incus.socket; systemctl kill --signal=KILL incus
      systemctl stop incus.service incus.socket && echo yes | incus admin cluster recover-from-quorum-loss &&
      systemctl start incus.socket incus.service`,
  },
  { recipe: 'etcd', fault: 'kill', back: 'start', recover: forceNewEtcdCluster },
  { recipe: 'etcd', fault: 'cut', back: 'reconnect', recover: forceNewEtcdCluster },
  { recipe: 'patroni', fault: 'kill', back: 'start', recover: forceNewEtcdCluster },
  {
    recipe: 'ovn-pacemaker',
    fault: 'kill',
    back: 'start',
    recover: 'corosync-quorumtool -e 1 && pcs cluster node remove node-2 node-3 --force --skip-offline',
  },
])('the old voters of $recipe after $fault and a recovery by hand', ({ recipe, fault, back, recover }) => {
  const lab = setUpFolderLab(recipe, `stale-${fault}`);
  const expectRefusal = async (verb: string, ...args: string[]) => {
    const { exitCode, stderr } = await quorate(verb, lab.name, ...args);
    expect([exitCode, stderr], `${verb} ${args.join(' ')}`).toEqual([
      2,
      expect.stringContaining('would form a second cluster'),
    ]);
  };
  const listRepairs = async (): Promise<string> =>
    JSON.parse((await quorate('inspect', lab.name, '--json')).stdout)
      .repairs.map(({ command }: { command: string }) => command)
      .join('\n');

  it('are neither advised nor allowed to come back', async () => {
    expect((await quorate('deploy', recipe, '--name', lab.name)).exitCode).toBe(0);
    for (const node of ['node-2', 'node-3']) await lab.do(fault, node);
    expect(await listRepairs()).toContain(`quorate ${back} ${lab.name} node-2`);

    await lab.on('node-1', recover);
    const { warnings } = await waitForInspectedView(lab.name, (view) =>
      view.warnings.some(
        ({ code, message }) => code === 'replica/stale-membership' && message.includes('runs on node-1'),
      ),
    );
    expect(warnings.filter(({ code }) => code === 'replica/stale-membership').map(({ node }) => node)).toEqual([
      'node-2',
      'node-3',
    ]);
    expect(await listRepairs()).not.toMatch(/ (start|restart|resume|reconnect) |(remove|replace) \S+ node-1/);
    await expectRefusal(back, 'node-2');

    await lab.do('kill');
    expect(await listRepairs()).toBe('');
    await expectRefusal('start');
    await lab.do('start', 'node-1', '--force');
    await lab.do('destroy', '--yes');
  });
});

describe('the stopped Sentinels of valkey', () => {
  const lab = setUpFolderLab('valkey', 'stale');

  it('may come back after a failover, but not after a promotion by hand', async () => {
    expect((await quorate('deploy', 'valkey', '--name', lab.name)).exitCode).toBe(0);
    await lab.do('kill', 'node-1');
    const view = await waitForInspectedView(lab.name, (one) => getLeaderNodeName(one) !== 'no leader');
    const primary = getLeaderNodeName(view);
    const replica = primary === 'node-2' ? 'node-3' : 'node-2';
    await lab.on(primary, `test "$(primary-address)" = "$address"`);
    await lab.do('kill', replica);
    for (const node of ['node-1', replica]) await lab.do('start', node);
    await lab.healthy();

    for (const node of ['node-1', primary]) await lab.do('kill', node);
    await lab.on(replica, 'valkey-cli -e REPLICAOF NO ONE');
    const { stdout } = await quorate('inspect', lab.name, '--json');
    expect(stdout).toContain('replica/stale-membership');
    expect(stdout).not.toContain('quorate start');
    for (const node of ['node-1', primary])
      expect(await quorate('start', lab.name, node)).toMatchObject({
        exitCode: 2,
        stderr: expect.stringContaining(`still takes ${primary} for the primary`),
      });

    for (const change of [
      'PING',
      'REPLICAOF NO ONE && valkey-cli -e CONFIG REWRITE',
      '-p 26379 SENTINEL REMOVE lab',
      '-p 26379 SENTINEL MONITOR lab "$address" 6379 1',
    ]) {
      await lab.on(replica, `valkey-cli -e ${change}`);
      await lab.do('stop');
      expect(await quorate('start', lab.name), change).toMatchObject({
        exitCode: 2,
        stderr: expect.stringContaining('would discard the writes of one primary'),
      });
      await lab.do('start', replica, '--force');
    }
  });
});

describe('an etcd whose configuration still has force-new-cluster', () => {
  const lab = setUpFolderLab('etcd', 'forced');

  it('is not started beside the others', async () => {
    expect((await quorate('deploy', 'etcd', '--name', lab.name)).exitCode).toBe(0);
    await lab.on('node-1', "echo 'force-new-cluster: true' >>/etc/etcd.yaml");
    await waitForInspectedView(lab.name, ({ warnings }) =>
      warnings.some(({ fix }) => fix?.includes('Delete that line')),
    );
    await lab.on('node-1', 'systemctl stop etcd');
    await lab.write('node-2', 'kept');
    const refusal = { exitCode: 2, stderr: expect.stringContaining('On its own, it would form a second cluster') };
    expect(await quorate('do', lab.name, 'start-services', 'node-1')).toMatchObject(refusal);
    await lab.do('kill', 'node-1');
    await lab.refuses('node-1 is in another cluster', 'member replace', 'node-1');
    expect(await quorate('start', lab.name, 'node-1')).toMatchObject(refusal);
    expect(JSON.parse((await quorate('inspect', lab.name, '--json')).stdout).repairs).toEqual([]);
  });
});

describe.each(['microovn', 'incus'])('a stopped voter of %s whose vote has gone to another member', (recipe) => {
  const lab = setUpFolderLab(recipe, 'demoted');

  it('is started as usual', async () => {
    expect((await quorate('deploy', recipe, '--name', lab.name, '--nodes', '4')).exitCode).toBe(0);
    await lab.do('kill', 'node-2');
    await waitForInspectedView(
      lab.name,
      ({ databases: [own] }) => own !== undefined && getQuorum(own).members.includes('node-4'),
    );
    const { repairs } = JSON.parse((await quorate('inspect', lab.name, '--json')).stdout);
    expect(repairs).toMatchObject([{ command: `quorate start ${lab.name} node-2` }]);
    await lab.do('repair');
    await lab.do('destroy', '--yes');
  });
});
