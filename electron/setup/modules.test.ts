import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import {
  chmodSync,
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { createServer, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, expect, it, vi } from 'vitest';

const hasStagingFolder = (root: string) =>
  readdirSync(join(root, 'node_modules')).some((name) => name.startsWith('.staging'));

/** Imported dynamically, since the setup scripts are JavaScript without type declarations. */
const { ensureModules } = (await import(join(import.meta.dirname, 'modules.mjs'))) as {
  ensureModules(root: string): Promise<string>;
};
const folder = mkdtempSync(join(tmpdir(), 'quorate-modules-'));

afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(folder, { recursive: true, force: true });
});

/** A project with a stand-in for Electron, and a registry that interrupts the first `broken` downloads. */
async function project(broken: number, tarballPath = '/electron/-/electron-1.0.0.tgz') {
  const source = join(folder, 'source', 'package');
  mkdirSync(source, { recursive: true });
  writeFileSync(join(source, 'package.json'), JSON.stringify({ name: 'electron', version: '1.0.0' }));
  spawnSync('tar', ['-czf', join(folder, 'thing.tgz'), '-C', join(folder, 'source'), 'package']);
  const thing = readFileSync(join(folder, 'thing.tgz'));
  const integrity = `sha512-${createHash('sha512').update(thing).digest('base64')}`;
  let asked = 0;
  let wasListed = false;
  const registry = createServer(({ url }, response: ServerResponse) => {
    const dist = { tarball: new URL(tarballPath, address), integrity };
    const versions = { '1.0.0': { name: 'electron', version: '1.0.0', dist } };
    wasListed ||= url === '/electron';
    if (url === '/electron') return response.end(JSON.stringify({ name: 'electron', versions }));
    // npm also asks for its own newest version.
    if (url !== tarballPath) return response.writeHead(404).end();
    response.writeHead(200, { 'content-length': thing.length });
    if (++asked > broken) response.end(thing);
    else response.write(thing.subarray(0, 20), () => response.destroy());
  }).listen(0, '127.0.0.1');
  await once(registry, 'listening');
  const address = `http://127.0.0.1:${(registry.address() as AddressInfo).port}/`;

  const root = join(folder, 'project');
  mkdirSync(root);
  const top = { name: 'project', version: '1.0.0', dependencies: { electron: '1.0.0' } };
  const packages = { '': top, 'node_modules/electron': { version: '1.0.0', integrity } };
  writeFileSync(join(root, 'package.json'), JSON.stringify(top));
  writeFileSync(join(root, 'package-lock.json'), JSON.stringify({ ...top, lockfileVersion: 3, packages }));
  vi.stubEnv('npm_config_registry', address);
  vi.stubEnv('npm_config_cache', join(folder, 'cache'));
  return { root, asked: () => asked, wasListed: () => wasListed, [Symbol.dispose]: () => registry.close() };
}

it('installs a package although its first download was interrupted', async () => {
  using one = await project(1);
  expect(await ensureModules(one.root)).toBe('installed');
  expect(existsSync(join(one.root, 'node_modules', 'electron', 'package.json'))).toBe(true);
  expect(one.asked()).toBe(2);
  expect(await ensureModules(one.root)).toBe('present');
});

it("downloads no package's list of versions, and leaves no address of the registry in the project", async () => {
  using one = await project(0);
  const lockfile = readFileSync(join(one.root, 'package-lock.json'), 'utf8');
  await ensureModules(one.root);
  expect(one.wasListed()).toBe(false);
  expect(readdirSync(join(one.root, 'node_modules')).toSorted()).toEqual(['.quorate-lock', 'electron']);
  expect(readFileSync(join(one.root, 'package-lock.json'), 'utf8')).toBe(lockfile);
});

it('installs from a registry that keeps its tarballs at other addresses', async () => {
  using one = await project(0, '/files/thing.tgz');
  await ensureModules(one.root);
  expect(existsSync(join(one.root, 'node_modules', 'electron', 'package.json'))).toBe(true);
  expect(hasStagingFolder(one.root)).toBe(false);
});

it('gives up after three interrupted downloads, with the error of npm', async () => {
  using one = await project(Infinity);
  await expect(ensureModules(one.root)).rejects.toThrow('npm error network');
  expect(one.asked()).toBe(3);
});

/** Changes the words of the stamp file, as if another process had installed the packages. */
function editStamp(root: string, pattern: RegExp | string, replacement: string): void {
  const file = join(root, 'node_modules', '.quorate-lock');
  writeFileSync(file, readFileSync(file, 'utf8').replace(pattern, replacement));
}

/** Writes what Electron's installer leaves, and returns a function that tells whether it is still there. */
function downloadBinary(root: string, version: string): () => boolean {
  const files = { 'dist/version': version, 'dist/electron': 'binary', 'path.txt': 'electron' };
  const toPath = (name: string) => join(root, 'node_modules', 'electron', name);
  mkdirSync(toPath('dist'));
  for (const [name, content] of Object.entries(files)) writeFileSync(toPath(name), content);
  return () => Object.keys(files).every((name) => existsSync(toPath(name)));
}

it.for([
  ['another Node', /node-\d+/, 'node-2', '1.0.0', true],
  ['a release that did not record its Node', / .*/, '', '1.0.0', true],
  ['another system', process.arch, 'vax', '1.0.0', false],
  ['another version of Electron', /^\w+/, 'other', '0.9.0', false],
] as const)(
  "installs again after %s, and keeps Electron's binary if it fits",
  async ([, pattern, replacement, binaryVersion, isKept]) => {
    using one = await project(0);
    await ensureModules(one.root);
    const hasBinary = downloadBinary(one.root, binaryVersion);
    editStamp(one.root, pattern, replacement);
    expect([await ensureModules(one.root), hasBinary()]).toEqual(['installed', isKept]);
    expect(await ensureModules(one.root)).toBe('present');
  },
);

it('keeps the installed packages if a new installation fails', async () => {
  using one = await project(0);
  await ensureModules(one.root);
  const hasBinary = downloadBinary(one.root, '1.0.0');
  writeFileSync(join(one.root, 'package.json'), '{');
  editStamp(one.root, /^\w+/, 'other');
  await expect(ensureModules(one.root)).rejects.toThrow('npm');
  expect([hasBinary(), hasStagingFolder(one.root)]).toEqual([true, false]);
});

/** Runs `ensureModules` as a user who may not write to the project. */
function ensureAsOtherUser(root: string) {
  for (const name of ['setup', 'lib/node-version.mjs', 'lib/state'])
    cpSync(join(import.meta.dirname, '..', name), join(folder, name), { recursive: true });
  chmodSync(folder, 0o755);
  const program = `const { ensureModules } = await import('./setup/modules.mjs'); console.log(await ensureModules('${root}'));`;
  const node = [process.execPath, '--input-type=module', '--eval', program];
  return spawnSync('setpriv', ['--reuid=65534', '--clear-groups', ...node], { cwd: folder, encoding: 'utf8' });
}

it.skipIf(process.getuid?.() !== 0)('tells another user who can install, unless only their Node differs', async () => {
  using one = await project(0);
  expect(ensureAsOtherUser(one.root).stderr).toContain(
    `Quorate in ${one.root} has to be built again, and only root can do that.`,
  );
  await ensureModules(one.root);
  editStamp(one.root, /node-\d+/, 'node-2');
  expect(ensureAsOtherUser(one.root).stdout).toBe('present\n');
});
