import { FuseState, FuseV1Options, getCurrentFuseWire } from '@electron/fuses';
import { execFile } from 'node:child_process';
import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { parse } from 'yaml';
import { imageTags } from './image-tags.ts';

/**
 * Tests packaging without Electron's binary. app-builder-lib itself checks the configuration. electron-builder then
 * packs a stand-in binary that contains the fuse sentinel, and the tests read back the packed files and the fuses, and
 * run the command line of the package.
 */
const root = join(import.meta.dirname, '..', '..');
const require = createRequire(join(root, 'package.json'));
const run = promisify(execFile);
/**
 * What electron/fuses looks for in the binary: a sentinel, the version of the fuse wire, the number of fuses, and the
 * state of each (`0` is off).
 */
const sentinel = 'dL7pKGdnNz796PbbjQWNKmHXBZaB9tsX';
const fuseCount = Object.values(FuseV1Options).filter((value) => typeof value === 'number').length;
/** Runs scripts as Electron does with this variable, and nothing else. */
const standIn = `#!/bin/sh\n[ "$ELECTRON_RUN_AS_NODE" = 1 ] && exec '${process.execPath}' "$@"\nexit 1\n`;

let work = '';
/** The contents of the Debian package. */
let unpacked = '';
let app = '';

beforeAll(async () => {
  work = await mkdtemp(join(tmpdir(), 'quorate-pack-'));
  const electron = join(work, 'electron');
  await mkdir(join(electron, 'resources'), { recursive: true });
  const fuses = [Buffer.from(standIn + sentinel), Buffer.from([1, fuseCount]), Buffer.alloc(fuseCount, '0')];
  await writeFile(join(electron, 'electron'), Buffer.concat([...fuses, Buffer.alloc(64)]), { mode: 0o755 });
  await writeFile(join(electron, 'version'), '45.4.1');
  const output = join(work, 'release');
  const settings = [`electronDist=${electron}`, `directories.output=${output}`, 'extraMetadata.homepage=file:///'];
  const options = ['--linux', 'deb', ...settings.map((setting) => `-c.${setting}`)];
  await run(process.execPath, [join(root, 'electron', 'setup', 'package.mjs'), ...options], {
    env: { ...process.env, CUSTOM_FPM_PATH: join(import.meta.dirname, 'fpm-double.mjs') },
  });
  const [name = ''] = (await readdir(output)).filter((file) => file.endsWith('.deb'));
  unpacked = join(work, 'unpacked');
  await run('dpkg-deb', ['--extract', join(output, name), unpacked]);
  app = join(unpacked, 'opt', 'Quorate');
}, 300_000);
afterAll(() => rm(work, { recursive: true, force: true }));

test('app-builder-lib accepts the configuration, and rejects an unknown key', { timeout: 60_000 }, async () => {
  const { validateConfiguration } = require('app-builder-lib/out/util/config/config') as {
    validateConfiguration(config: unknown, log: { isEnabled: boolean }): Promise<void>;
  };
  const config = parse(await readFile(join(root, 'electron-builder.yml'), 'utf8')) as Record<string, unknown>;
  await validateConfiguration(config, { isEnabled: false });
  await expect(validateConfiguration({ ...config, assar: true }, { isEnabled: false })).rejects.toThrow(/assar/);
  expect([config['linux'], config['mac'], config['win']]).toMatchObject([
    { target: ['AppImage', 'deb', 'rpm'] },
    { target: [{ target: 'dmg', arch: ['x64', 'arm64'] }] },
    { target: ['nsis'] },
  ]);
});

test('the fuses are set as the app needs them', async () => {
  const wire = await getCurrentFuseWire(join(app, 'quorate-desktop'));
  const on = (option: FuseV1Options) => wire[option] === FuseState.ENABLE;
  expect({
    runAsNode: on(FuseV1Options.RunAsNode),
    cookies: on(FuseV1Options.EnableCookieEncryption),
    nodeOptions: on(FuseV1Options.EnableNodeOptionsEnvironmentVariable),
    inspect: on(FuseV1Options.EnableNodeCliInspectArguments),
    integrity: on(FuseV1Options.EnableEmbeddedAsarIntegrityValidation),
    onlyAsar: on(FuseV1Options.OnlyLoadAppFromAsar),
    filePrivileges: on(FuseV1Options.GrantFileProtocolExtraPrivileges),
  }).toEqual({
    runAsNode: true,
    cookies: false,
    nodeOptions: false,
    inspect: false,
    integrity: true,
    onlyAsar: true,
    filePrivileges: false,
  });
});

test('the app contains the bundles, the page and the files of the node images, but no sources, tests or node modules', async () => {
  const asar = join(work, 'asar');
  await run(join(root, 'node_modules', '.bin', 'asar'), ['extract', join(app, 'resources', 'app.asar'), asar]);
  const files = await readdir(asar, { recursive: true });
  expect(files).toEqual(
    expect.arrayContaining([
      'package.json',
      'dist/main.js',
      'dist/backend.js',
      'dist/job.js',
      'dist/vm-owner.js',
      'dist/preload.cjs',
      'dist/packages/xterm.cjs',
      'dist/renderer/index.html',
    ]),
  );
  expect(
    files.filter((file) =>
      /(^|\/)(node_modules|src)\/|\.test\.ts$|\.map$|^(electron|renderer|shared|test)\//.test(file),
    ),
  ).toEqual([]);
  expect(await imageTags(asar)).toEqual(await imageTags(root));
});

test('the package has a `quorate` command that needs nothing else, and the same node images', async () => {
  const { stdout } = await run(join(app, 'resources', 'bin', 'quorate'), ['--version'], { cwd: work });
  expect(stdout.trim()).toMatch(/^\d+\.\d+\.\d+$/);
  expect(await readFile(join(unpacked, 'usr', 'bin', 'quorate'), 'utf8')).toContain('bin=/opt/Quorate/resources/bin\n');
  const cli = join(app, 'resources', 'cli');
  expect((await readdir(join(cli, 'dist'))).toSorted()).toEqual([
    'cli.cjs',
    'cli.js',
    'job.js',
    'main.js',
    'packages',
    'renderer',
    'vm-owner.js',
  ]);
  expect(await imageTags(cli)).toEqual(await imageTags(root));
});
