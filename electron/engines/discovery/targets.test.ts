import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { EngineTargets } from '../routing/engine-targets.ts';
import { EngineWatch } from '../routing/engine-watch.ts';
import { createContainerTarget, detectEngine } from './detect.ts';

it.runIf(process.platform === 'linux')('offers Podman, but does not run it, while DOCKER_HOST is set', async () => {
  const home = await mkdtemp(join(tmpdir(), 'quorate-test-'));
  onTestFinished(() => rm(home, { recursive: true }));
  await mkdir(join(home, '.local', 'share', 'containers', 'storage'), { recursive: true });
  await writeFile(join(home, 'podman'), `#!/bin/sh\n: >${home}/podman-has-run\n`, { mode: 0o755 });
  const env = { PATH: `${home}:/usr/bin:/bin`, XDG_RUNTIME_DIR: home, DOCKER_HOST: `unix://${home}/none.sock` };
  const host = { platform: 'linux', env, home, uid: 1000 } as const;
  const targets = new EngineTargets({
    host,
    mainWatch: new EngineWatch(() => detectEngine(host)),
    listTargets: async () => [createContainerTarget(host, 'podman')],
  });
  onTestFinished(() => targets.close());
  expect(await targets.list(/* shouldCheckHealth */ true)).toEqual([
    { name: 'podman', title: 'Podman', isDefault: false },
  ]);
  expect(existsSync(join(home, 'podman-has-run'))).toBe(false);
});
