import { expect, it, vi } from 'vitest';
import { expectQuorateSucceeds } from '../endurance/place-suite.ts';
import { recordingPath } from '../released/recordings.ts';
import { setUpFolderLab, getLeaderNodeName } from './folder-lab.ts';
import { quorate } from './quorate.ts';
import { expectWrites } from './expect-safe.ts';

/** A lab with the image and the services of a release, which noted nothing about the log. The tests share it. */
const lab = setUpFolderLab('valkey', 'released');
vi.setConfig({ testTimeout: 480_000 });

it('keeps its writes through a snapshot, a stop and a crash, without force', async () => {
  await expectQuorateSucceeds(
    'deploy',
    recordingPath('19e4a0b2', 'valkey'),
    '--name',
    lab.name,
    '--set',
    'downAfter=60000',
    '--yes',
  );
  await lab.write('node-1', 'a');
  await lab.do('snapshot take');
  await lab.do('stop');
  await lab.do('start');
  expect(getLeaderNodeName(await lab.healthy())).toBe('node-1');
  await lab.do('kill', 'node-1');
  await lab.do('start', 'node-1');
  await lab.healthy();
  expectWrites(await lab.rows('node-2')).toEqual(['a']);
});

it('has a test client that works, although its image has older helper programs', async () => {
  const { exitCode, stdout, stderr } = await quorate('drill', lab.name, '--target', 'node-3', '--restore');
  expect(exitCode, stdout + stderr).toBe(0);
});

it('refuses to start a primary that has turned off its log while nobody looked', async () => {
  await lab.on('node-1', 'systemctl restart valkey; until valkey-cli -e PING; do sleep 0.1; done');
  await lab.on('node-1', 'valkey-cli -e CONFIG SET appendonly no');
  await lab.write('node-1', 'b');
  await lab.do('kill', 'node-1');
  await lab.refuses('state does not say "log complete"', 'start', 'node-1');
});

it('also watches a server that the old service has started', async () => {
  await lab.do('destroy', '--yes');
  await expectQuorateSucceeds(
    'deploy',
    recordingPath('19e4a0b2', 'valkey'),
    '--name',
    lab.name,
    '--set',
    'downAfter=60000',
    '--yes',
  );
  await lab.write('node-1', 'a');
  await lab.healthy();
  await lab.on('node-1', 'valkey-cli -e CONFIG SET appendonly no');
  await lab.refuses('does not have its writes on disk', 'snapshot take');
  await lab.on('node-1', 'valkey-cli -e CONFIG SET appendonly yes');
  await lab.on('node-1', "timeout 30 sh -c 'until tail -n 1 /etc/valkey/state | grep complete; do sleep 0.1; done'");
  await lab.do('snapshot take');
});
