import { expect, it, vi } from 'vitest';
import { expectQuorateSucceeds } from '../endurance/place-suite.ts';
import { setUpFolderLab } from './folder-lab.ts';

const lab = setUpFolderLab('microovn', 'removed');
vi.setConfig({ testTimeout: 480_000 });

it('finish resets a member that was removed by force while it was dead, and joins it again', async () => {
  await expectQuorateSucceeds('deploy', 'microovn', '--name', lab.name, '--set', 'electionTimer=2000');
  await lab.write('node-2', 'kept');
  await lab.do('kill', 'node-1');
  await lab.on('node-2', 'microovn cluster remove node-1 --force');
  await lab.do('finish');
  await lab.says('Can lose any 1 node');
  expect((await lab.rows('node-1')).join(' ')).toContain('kept');
  // The first reset has succeeded, although ovn-controller had no Southbound in which to remove its chassis.
  expect(await lab.on('node-1', 'cat /var/snap/microovn/common/backup_*/logs/daemon.log')).not.toContain('reset: sv');
});
