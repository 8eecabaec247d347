import { FuseState, FuseV1Options, getCurrentFuseWire } from '@electron/fuses';
import { execFile } from 'node:child_process';
import { mkdir, readdir, readFile, stat } from 'node:fs/promises';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { parse } from 'yaml';
import { recipes } from '../../electron/products/index.ts';
import { buildDeployLink, deployAndType } from '../desktop/lab-steps.ts';
import { buildAndUnpackPackage } from '../desktop/linux-package.ts';
import { isAlive, StandIn } from '../desktop/stand-in.ts';
import { expect, freshName, loaded, test } from './app.ts';
import { root } from './backend.ts';
import { objectsOf, sweep } from './docker.ts';

/**
 * Tests the Debian package as electron-builder produces it. It is unpacked outside the checkout, where the only module
 * is the stand-in for Electron, and runs with nothing but its own files.
 */
test.describe.configure({ timeout: 600_000 });
const run = promisify(execFile);
let standIn: StandIn;
const inPackage = (...path: readonly string[]) => join(standIn.folder, 'opt', 'Quorate', ...path);
const withoutEngine = () => ({ DOCKER_HOST: `unix://${join(standIn.folder, 'no-engine.sock')}` });

test.beforeAll(async () => {
  test.setTimeout(600_000);
  standIn = await StandIn.createFromPackage(buildAndUnpackPackage);
});
test.afterEach(() => standIn.reset());
test.afterAll(() => standIn.remove());

async function listFiles(folder: string): Promise<string[]> {
  const entries = await readdir(folder, { recursive: true, withFileTypes: true });
  return entries
    .flatMap((entry) => (entry.isFile() ? [join(entry.parentPath, entry.name).slice(folder.length + 1)] : []))
    .toSorted();
}

test('app-builder-lib accepts the configuration, and the fuses are set as the app needs them @browser', async () => {
  const { validateConfiguration } = createRequire(import.meta.url)('app-builder-lib/out/util/config/config') as {
    validateConfiguration(config: unknown, log: { isEnabled: boolean }): Promise<void>;
  };
  const config = parse(await readFile(join(root, 'electron-builder.yml'), 'utf8')) as Record<string, unknown>;
  await validateConfiguration(config, { isEnabled: false });
  await expect(validateConfiguration({ ...config, assar: true }, { isEnabled: false })).rejects.toThrow(/assar/);
  expect(config).toMatchObject({
    linux: { target: ['AppImage', 'deb', 'rpm'] },
    mac: { target: [{ target: 'dmg', arch: ['x64', 'arm64'] }] },
    win: { target: ['nsis'] },
    nsis: { artifactName: expect.stringMatching(/^\S+$/) },
  });
  const wire = await getCurrentFuseWire(inPackage('quorate-desktop'));
  expect(wire).toMatchObject({
    [FuseV1Options.RunAsNode]: FuseState.ENABLE,
    [FuseV1Options.EnableCookieEncryption]: FuseState.DISABLE,
    [FuseV1Options.EnableNodeOptionsEnvironmentVariable]: FuseState.DISABLE,
    [FuseV1Options.EnableNodeCliInspectArguments]: FuseState.DISABLE,
    [FuseV1Options.EnableEmbeddedAsarIntegrityValidation]: FuseState.DISABLE,
    [FuseV1Options.OnlyLoadAppFromAsar]: FuseState.DISABLE,
    [FuseV1Options.GrantFileProtocolExtraPrivileges]: FuseState.DISABLE,
  });
});

test("the package depends on the libraries of Electron that electron-builder's defaults lack @browser", async () => {
  const control = await readFile(join(standIn.folder, 'DEBIAN', 'control'), 'utf8');
  expect(/^Depends: (.*)$/m.exec(control)?.[1]?.split(', ')).toEqual(
    expect.arrayContaining(['libgtk-3-0', 'libasound2t64 | libasound2', 'libgbm1']),
  );
});

test('the package has one tree of plain files, with the resources of the checkout and no sources @browser', async () => {
  const files = await listFiles(inPackage('resources'));
  expect(files.filter((file) => !/^app\/(resources|dist\/(renderer|packages))\//.test(file))).toEqual([
    'app/LICENSE',
    ...['backend.js', 'cli.cjs', 'cli.js', 'job.js', 'launch.js', 'main.js', 'preload.cjs', 'vm-owner.js'].map(
      (bundle) => `app/dist/${bundle}`,
    ),
    'app/package.json',
    'apparmor-profile',
    'bin/quorate',
    'bin/quorate.cmd',
    'cli/dist/cli.js',
  ]);
  expect(files.filter((file) => /\/(node_modules|src)\/|\.(test\.ts|map)$/.test(file))).toEqual([]);
  // The tags of node images and the versions of recipes are hashes of these files.
  const notShipped = /^(desktop|icons)\/|^tsconfig\.|(^|\/)src\/|\.test\.ts$/;
  const resources = (await listFiles(join(root, 'resources'))).filter((file) => !notShipped.test(file));
  expect(await listFiles(inPackage('resources', 'app', 'resources'))).toEqual(resources);
});

test('every launcher of `quorate` leads to that tree, also the one that an old AppImage installed @browser', async () => {
  const { version } = JSON.parse(await readFile(join(root, 'package.json'), 'utf8')) as { version: string };
  const options = { cwd: standIn.folder, env: { ...process.env, ELECTRON_RUN_AS_NODE: '1', APPDIR: inPackage() } };
  expect((await run(inPackage('resources', 'bin', 'quorate'), ['--version'], options)).stdout).toBe(`${version}\n`);
  const releasedCode =
    'process.argv.splice(1, 1, "quorate"); import(process.env.APPDIR + "/resources/cli/dist/cli.js")';
  const releasedArgs = ['--eval', releasedCode, '--', '--no-sandbox', '--version'];
  expect((await run(inPackage('quorate-desktop'), releasedArgs, options)).stdout).toBe(`${version}\n`);
  const installedLauncher = await readFile(join(standIn.folder, 'usr', 'bin', 'quorate'), 'utf8');
  expect(installedLauncher).toContain('bin=/opt/Quorate/resources/bin\n');
  const windowsLauncher = await readFile(inPackage('resources', 'bin', 'quorate.cmd'), 'utf8');
  const [, script = ''] = /"%~dp0([^"]+\.js)"/.exec(windowsLauncher) ?? [];
  expect((await stat(inPackage('resources', 'bin', ...script.split('\\')))).isFile()).toBe(true);
});

test('the packed app deploys a lab, opens a terminal, and has all recipes, walkthroughs and the manual @browser', async () => {
  const lab = freshName('package');
  const env = { ...process.env, XDG_STATE_HOME: dirname(standIn.stateFolder) };
  const quorate = (...words: readonly string[]) =>
    run(inPackage('resources', 'bin', 'quorate'), words, { cwd: standIn.folder, env });
  try {
    const app = await standIn.start({}, buildDeployLink(lab));
    const page = await app.getPage();
    await deployAndType(page);

    await page.evaluate(() => (location.hash = '#/'));
    const folders = await readdir(join(root, 'resources', 'recipes'), { withFileTypes: true });
    const recipeCount = recipes.size + folders.filter((entry) => entry.isDirectory()).length;
    await expect(page.getByRole('article').getByRole('button', { name: /^Options… / })).toHaveCount(recipeCount);
    const { length: walkthroughCount } = await readdir(join(root, 'resources', 'walkthroughs'));
    await expect(page.getByRole('region', { name: 'Learn' })).toContainText(`${walkthroughCount} walkthroughs`);
    app.send({ do: 'choose', label: 'Quorate Manual' });
    await expect(page.getByRole('dialog', { name: /Manual/i })).toContainText('The desktop app');

    app.process.kill('SIGTERM');
    expect(await app.exited).toBe(0);
    const job = [inPackage('resources', 'app', 'dist', 'job.js'), 'guard-timed-links', lab];
    const asNode = { cwd: standIn.folder, env: { ...env, ELECTRON_RUN_AS_NODE: '1' } };
    expect((await run(inPackage('quorate-desktop'), job, asNode)).stderr).toBe('');
    await quorate('destroy', lab, '--yes');
    expect(await objectsOf(lab)).toEqual([]);
  } finally {
    await sweep(lab);
  }
});

test('if its page never connects, the packed app serves a browser until it quits @browser', async ({ page }) => {
  const home = join(standIn.folder, 'home');
  await mkdir(home);
  const app = await standIn.start({ ...withoutEngine(), DOUBLE_CHROMIUM: '', HOME: home });
  expect((await app.answer('Show Log File')).message).toBe('The window of Quorate has not connected to its backend.');
  expect(await readFile((await app.waitFor('show file')) as string, 'utf8')).toContain('The page has not connected.');

  await app.answer('Open in Browser');
  const redirect = (await app.waitFor('external')) as string;
  expect((await stat(dirname(fileURLToPath(redirect)))).mode & 0o777).toBe(0o700);
  // The lab of another test can add a network at this moment, which cancels the request.
  await expect(async () => {
    await page.goto(redirect, { waitUntil: 'commit' });
    await loaded(page);
  }).toPass({ timeout: 90_000 });
  await expect(page.getByRole('article', { name: 'MicroOVN' })).toBeVisible();

  await app.answer('Copy Address');
  const address = new URL((await app.waitFor('clipboard')) as string);
  expect(address.origin).toBe(new URL(page.url()).origin);
  expect(standIn.readLog() + redirect).not.toContain(address.hash.replace('#token=', ''));

  await app.answer('Quit');
  expect(await app.exited).toBe(0);
  expect(standIn.listBackends().filter(isAlive)).toEqual([]);
  await expect(page.getByText('The Quorate backend is not responding')).toBeVisible();
  await expect.poll(() => readdir(home)).toEqual([]);
});
