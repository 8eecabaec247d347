import { execFile } from 'node:child_process';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { findPackageWithoutCommand, installCommand } from './install-command.ts';

let home = '';
beforeEach(async () => {
  home = await mkdtemp(join(tmpdir(), "quorate's home "));
});
afterEach(() => rm(home, { recursive: true }));

/** The start script that electron-builder puts into AppImages. */
const { generateAppRunScript } = createRequire(import.meta.url)(
  'app-builder-lib/out/targets/appimage/appImageUtil',
) as { generateAppRunScript(names: Readonly<Record<string, string>>): string };

it('adds a `quorate` that runs the command line in an AppImage, and replaces it later', async () => {
  const app = join(home, 'app');
  await mkdir(join(app, 'resources', 'app', 'dist'), { recursive: true });
  const names = { ExecutableName: 'quorate-desktop', ProductName: 'Quorate', ProductFilename: 'Quorate' };
  await writeFile(join(app, 'AppRun'), generateAppRunScript(names), { mode: 0o755 });
  await writeFile(join(app, 'quorate-desktop'), `#!/bin/sh\nexec '${process.execPath}' "$@"\n`, { mode: 0o755 });
  await writeFile(join(app, 'resources', 'app', 'dist', 'cli.js'), 'console.log(process.argv.slice(2).join("|"))');
  const given = { kind: 'AppImage', file: join(app, 'AppRun'), home } as const;
  const path = await installCommand(given);
  const env = { ...process.env, APPDIR: app };
  const { stdout } = await promisify(execFile)(path, ['exec', 'a b', '--json'], { env });
  expect(stdout).toBe('exec|a b|--json\n');
  expect(await installCommand(given)).toBe(path);
});

it('does not replace another program', async () => {
  const path = join(home, '.local', 'bin', 'quorate');
  await mkdir(join(home, '.local', 'bin'), { recursive: true });
  await writeFile(path, '#!/usr/bin/env node\n');
  await expect(installCommand({ kind: 'AppImage', file: '/a', home })).rejects.toThrow(
    `${path} belongs to another installation.`,
  );
});

const packaged = { isPackaged: true, isInApplicationsFolder: () => true };

it('offers the command on macOS only in a packaged app', () => {
  const mac = { platform: 'darwin', env: {}, resourcesPath: '/Applications/Quorate.app/Contents/Resources' } as const;
  expect(findPackageWithoutCommand(packaged, home, mac)).toMatchObject({ kind: 'mac', resources: mac.resourcesPath });
  expect(findPackageWithoutCommand({ ...packaged, isPackaged: false }, home, mac)).toBeNull();
});

it('does not link to an app that runs from its disk image', async () => {
  const mac = {
    platform: 'darwin',
    env: {},
    resourcesPath: '/Volumes/Quorate/Quorate.app/Contents/Resources',
  } as const;
  const found = findPackageWithoutCommand({ ...packaged, isInApplicationsFolder: () => false }, home, mac);
  await expect(found && installCommand(found)).rejects.toThrow('Move Quorate to the folder Applications');
});

it('does not take the AppImage of another program for its own', () => {
  const find = (resourcesPath: string) =>
    findPackageWithoutCommand(packaged, home, {
      platform: 'linux',
      env: { APPIMAGE: '/a.AppImage', APPDIR: '/tmp/.mount_a' },
      resourcesPath,
    });
  expect(find('/tmp/.mount_a/resources')).toEqual({ kind: 'AppImage', file: '/a.AppImage', home });
  expect(find('/opt/Quorate/resources')).toBeNull();
});
