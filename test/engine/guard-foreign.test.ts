import { describe, expect, it, vi } from 'vitest';
import { expectQuorateSucceeds, waitForInspectedView } from '../endurance/place-suite.ts';
import { setUpFolderLab } from './folder-lab.ts';
import { expectWrites } from './expect-safe.ts';

vi.setConfig({ testTimeout: 600_000 });

/** Replaces the Northbound of a node by a new cluster. */
const ownNorthbound = (service: string, file: string) =>
  `address=$(ovsdb-tool db-local-address ${file}) && sv -w 30 stop ${service} && rm ${file} &&
  ovsdb-tool create-cluster ${file} /usr/share/ovn/ovn-nb.ovsschema $address && sv up ${service}`;

const microovn = '/var/snap/microovn/common';

/**
 * As after a reinstallation with the commands for a first node: the others still count it, and it accepts writes that
 * they never see.
 */
describe.each([
  {
    recipe: 'ovn-raft',
    reinstall: ownNorthbound('ovn-nb', '/var/lib/ovn/ovnnb_db.db'),
    write: 'ovn-nbctl --db=unix:/var/run/ovn/ovnnb_db.sock -t 30 --may-exist ls-add own',
  },
  {
    recipe: 'microovn',
    reinstall: ownNorthbound('ovn-ovsdb-server-nb', `${microovn}/data/central/db/ovnnb_db.db`),
    write: `microovn.ovn-nbctl --db=unix:${microovn}/run/ovn/ovnnb_db.sock -t 30 --may-exist ls-add own`,
  },
  {
    recipe: 'lxd',
    reinstall: `address=$(lxc config get core.https_address) && sv -w 5 force-stop lxd
      grep -o '/var/lib/lxd/[^ ]*' /proc/mounts | xargs -r umount -l; find /var/lib/lxd -mindepth 1 -delete
      sv up lxd && lxd waitready -t 60 && lxc config set core.https_address $address && lxc cluster enable $(hostname)`,
    write: 'lxc profile set default user.own=true',
  },
])('a node of $recipe that runs a cluster of its own', ({ recipe, reinstall, write }) => {
  const lab = setUpFolderLab(recipe, 'foreign');

  it('is named, and only removed by force, and the others keep their rows', async () => {
    // The first node, so that the order of the nodes does not favour the lab's own cluster.
    const node = 'node-1';
    await expectQuorateSucceeds('deploy', recipe, '--name', lab.name);
    await lab.write('node-2', 'kept');
    await lab.on(node, reinstall);
    await lab.on(node, write);
    const { warnings } = await waitForInspectedView(lab.name, (view) =>
      view.warnings.some(({ code }) => code === 'replica/foreign'),
    );
    expect(warnings.filter(({ code }) => /^(replica|node)\//.test(code))).toMatchObject([
      { code: 'replica/foreign', node },
    ]);
    await lab.refuses(`${node} is in another cluster`, 'member remove', node, '--yes');
    await lab.followAdvice('replica/foreign');
    await lab.write('node-2', 'later');
    expectWrites((await lab.rows('node-3')).join(' ')).toMatch(/kept[^]*later|later[^]*kept/);
  });
});
