import { it, vi } from 'vitest';
import { expectQuorateSucceeds, waitForInspectedView } from '../endurance/place-suite.ts';
import { setUpFolderLab } from './folder-lab.ts';
import { expectWrites } from './expect-safe.ts';

const lab = setUpFolderLab('etcd', 'guard');
vi.setConfig({ testTimeout: 480_000 });

it('names a member that runs a cluster of its own, and only removes it by force', async () => {
  await expectQuorateSucceeds('deploy', 'etcd', '--name', lab.name);
  await lab.write('node-1', 'a');
  await lab.on(
    'node-3',
    'systemctl stop etcd; rm -rf /var/lib/etcd; timeout 8 etcd --data-dir /var/lib/etcd 2>/dev/null; systemctl start etcd',
  );
  await waitForInspectedView(lab.name, ({ warnings }) =>
    warnings.some(({ code, node }) => code === 'replica/foreign' && node === 'node-3'),
  );
  await lab.refuses('node-3 is in another cluster', 'member remove', 'node-3', '--yes');
  await lab.followAdvice('replica/foreign');
  await lab.do('member add');
  await lab.says('Can lose any 1 node');
  expectWrites(await lab.rows('node-2')).toEqual(['a']);
});
