import { describe, expect, it, vi } from 'vitest';
import { isNodeRemoval } from '../../shared/verdict/remedy.ts';
import { listRepairs } from '../../shared/verdict/repairs.ts';
import { expectQuorateSucceeds, waitForInspectedView } from '../endurance/place-suite.ts';
import { setUpFolderLab } from './folder-lab.ts';

vi.setConfig({ testTimeout: 600_000 });

const northboundFile = '/var/lib/ovn/ovnnb_db.db';

/** node-1 has the only writes since the recovery, although the old servers are the majority again. */
describe.each([
  {
    recipe: 'ovn-raft',
    service: 'ovn-ovsdb-server-nb',
    recover: `address=$(ovsdb-tool db-local-address ${northboundFile}) &&
      ovsdb-tool cluster-to-standalone /root/nb.db ${northboundFile} && rm ${northboundFile} &&
      ovsdb-tool create-cluster ${northboundFile} /root/nb.db $address`,
  },
  {
    recipe: 'etcd',
    service: 'etcd',
    recover: `url=$(sed -n 's/^initial-advertise-peer-urls: *//p' /etc/etcd.yaml) && cd /var/lib/etcd &&
      etcdctl snapshot restore member/snap/db --skip-hash-check --data-dir restored --name node-1 \\
        --initial-advertise-peer-urls $url --initial-cluster node-1=$url --initial-cluster-token restored &&
      rm -r member && mv restored/member .`,
  },
])('a cluster of $recipe that was recovered by hand', ({ recipe, service, recover }) => {
  const lab = setUpFolderLab(recipe, 'recovered');

  it('is not advised to be erased when the old servers run again', async () => {
    await expectQuorateSucceeds('deploy', recipe, '--name', lab.name);
    await lab.write('node-1', 'before');
    await Promise.all(['node-1', 'node-2', 'node-3'].map((node) => lab.on(node, `systemctl stop ${service}`)));
    await lab.on('node-1', `${recover} && systemctl start ${service}`);
    await lab.write('node-1', 'after');
    await Promise.all(['node-2', 'node-3'].map((node) => lab.on(node, `systemctl start ${service}`)));

    const view = await waitForInspectedView(
      lab.name,
      ({ warnings, databases }) =>
        warnings.some(({ code, node }) => code === 'replica/foreign' && node === 'node-1') &&
        databases[0]?.replicas.some(({ node, answers, leads }) => node !== 'node-1' && answers && leads === true) ===
          true,
    );
    expect(view.warnings.find(({ code }) => code === 'replica/foreign')?.fix).toContain('node-1 may have the newest');
    expect(listRepairs(view, []).filter(isNodeRemoval)).toEqual([]);
    expect(view.warnings.map(({ fix }) => fix).join()).not.toContain('quorate member');
  });
});
