import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { findAccelerator } from './accelerator.ts';
import { checkQemuHealth } from './health.ts';

let home = '';
beforeEach(async () => void (home = await mkdtemp(join(tmpdir(), 'quorate-test-'))));
afterEach(() => rm(home, { recursive: true }));

async function healthWith(version: string) {
  for (const name of ['qemu-system-x86_64', 'qemu-img', 'flock', 'apt-get'])
    await writeFile(join(home, name), `#!/bin/sh\necho 'QEMU emulator version ${version}'\n`, { mode: 0o755 });
  return (await checkQemuHealth({ platform: 'linux', env: { PATH: home }, home, uid: 1000 })).health;
}

describe.runIf(process.platform === 'linux' && process.arch === 'x64')('QEMU', () => {
  it.each([
    ['6.2.0 (Debian 1:6.2+dfsg-2ubuntu6.27)', 'missing'],
    ['7.1.0', 'missing'],
    ['7.2.22 (Debian 1:7.2+dfsg-7+deb12u18+b3)', 'ready'],
    ['10.0.3', 'ready'],
  ])('%s is %s', async (version, state) => {
    expect(await healthWith(version)).toMatchObject({ state, version: version.split(' ')[0] });
  });

  it('is not said to have KVM before a kernel has started with it', async () => {
    expect((await healthWith('8.2.2')).message).not.toContain('with KVM');
    await writeFile(join(home, 'kvm'), '');
    expect(await findAccelerator(join(home, 'kit'), join(home, 'kvm'))).toMatchObject({
      isKvmUntested: true,
      timeoutFactor: 5,
    });
  });
});
