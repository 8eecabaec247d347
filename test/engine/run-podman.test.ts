import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { describeOnOtherEngine } from '../other-engines/describe-on.ts';
import { quorate } from './quorate.ts';
import { createTestFolder, getNodeImage, listEngineObjects } from './run-lab.ts';
import { defineRunSuite } from './run-suite.ts';

const lab = `clients-podman-${process.pid}`;

await describeOnOtherEngine('podman', ['etcd', 'net'], (other) => {
  const { folder, write } = createTestFolder();

  test("refuses a folder that Podman's machine does not share", { timeout: 120_000 }, async () => {
    write('package.json', '{}');
    expect(await quorate('run', lab, '-n', '--image', await getNodeImage(lab), '--mount', folder, 'ls')).toMatchObject({
      exitCode: 2,
      stderr: expect.stringContaining('Podman cannot see the files') as string,
    });
    expect(await listEngineObjects(`${lab}-client`)).toEqual([]);
  });

  defineRunSuite(lab, async () => {
    const { slot, run } = other().machine;
    const script = 'mkdir -p "$0" && ln -sfn /engine "$1"';
    expect(await run(['sh', '-c', script, dirname(slot), slot])).toMatchObject({ exitCode: 0 });
    return join(slot, 'run');
  });
});
