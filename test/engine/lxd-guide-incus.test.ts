import { describe, expect, it } from 'vitest';
import { incusDialect } from '../../electron/products/lxd/dialect.ts';
import { LxdGuideLab } from './lxd-guide-lab.ts';

const stop = 'sudo systemctl stop incus.service incus.socket';
const start = 'sudo systemctl start incus.socket incus.service';

// `docs/lxd.md` lists where these commands differ from the guides.
describe("Incus's guides to clusters, typed into a lab without a cluster", { timeout: 480_000 }, () => {
  const lab = new LxdGuideLab(incusDialect);
  const createToken = (k: number) => lab.type(2, `incus cluster add -q server${k} | tail -n 1`);

  it('form a cluster, on any of the nodes', async () => {
    await lab.deploy();
    await lab.type(
      2,
      `incus admin init --preseed <<END
config:
  core.https_address: ${lab.address(2)}:8443
  images.auto_update_interval: 15
storage_pools:
- { name: default, driver: dir }
- { name: my-pool, driver: dir }
networks:
- { name: incusbr0, type: bridge }
profiles:
- name: default
  devices:
    root: { path: /, pool: my-pool, type: disk }
    eth0: { name: eth0, nictype: bridged, parent: incusbr0, type: nic }
cluster: { server_name: server2, enabled: true }
END`,
    );
    await lab.type(
      1,
      `incus admin init --preseed <<END
cluster:
  enabled: true
  server_address: ${lab.address(1)}:8443
  cluster_token: ${await createToken(1)}
  member_config:
  - { entity: storage-pool, name: default, key: source, value: "" }
  - { entity: storage-pool, name: my-pool, key: source, value: "" }
END`,
    );
    // Clustering, address, joining, token, erasing, the sources of both pools, printing the preseed.
    const answers = `yes '' yes ${await createToken(3)} yes '' '' no`;
    await lab.type(3, String.raw`printf '%s\n' ${answers} | timeout 60 sudo incus admin init`);
    await lab.threeVote();
  });

  it('manage the members, and evacuate one with an instance of the image tiny', async () => {
    expect(await lab.type(3, 'node-help')).toContain('incus launch tiny c1');
    await lab.type(
      1,
      `incus cluster info server1
      incus config set cluster.max_voters=5 cluster.offline_threshold=11
      incus cluster set server1 scheduler.instance manual
      incus cluster role add server1 event-hub
      incus launch tiny c1 --target server3
      echo yes | incus cluster evacuate server3`,
    );
    expect(await lab.type(1, 'incus list -c nsL -f csv')).toBe('c1,RUNNING,server2');
    await lab.type(1, 'echo yes | incus cluster restore server3');
    expect(await lab.type(1, 'incus list -c nsL -f csv')).toBe('c1,RUNNING,server3');
    for (const line of ['incus pause c1', 'incus config set c1 limits.memory=64MiB'])
      expect(await lab.typeFailing(1, line)).toContain('cannot limit or freeze');
    await lab.type(1, 'incus delete --force c1');
    await lab.threeVote();
  });

  it('reconfigure the members while all daemons are stopped', async () => {
    const everyNode = [1, 2, 3];
    for (const k of everyNode) await lab.type(k, stop);
    const members = await lab.type(1, 'incus admin cluster show');
    for (const k of everyNode) await lab.type(k, `sudo incus admin cluster edit <<END\n${members}\nEND`);
    // A start only returns once there is a quorum.
    await Promise.all(everyNode.map((k) => lab.type(k, start)));
    await lab.threeVote();
  });

  it('recover from the loss of the quorum', async () => {
    await lab.loseQuorum('node-2', 'node-3');
    expect(await lab.type(1, 'sudo incus admin cluster list-database')).toContain(lab.address(1));
    await lab.type(
      1,
      `${stop}
      echo yes | sudo incus admin cluster recover-from-quorum-loss
      ${start}
      for n in 2 3; do echo yes | incus cluster remove --force server$n; done`,
    );
    await lab.seenRecovered();
    await lab.type(1, 'incus launch tiny c2 --target server1');
    expect(await lab.type(1, 'journalctl -u incus')).toMatch(/ incusd(?:\[\d+\])?: .*level=warning/);
  });
});
