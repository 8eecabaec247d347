import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { imageTags } from '../desktop/image-tags.ts';

/** Installs Quorate as users do, and deploys a lab with it. */
const root = join(import.meta.dirname, '..', '..');
const execute = promisify(execFile);
let folder = '';

/** Runs a program outside the checkout, and returns its output. */
async function run(program: string, ...args: readonly string[]): Promise<string> {
  const env = { ...process.env, XDG_STATE_HOME: join(folder, 'state') };
  return (await execute(program, args, { cwd: folder, env, timeout: 280_000 })).stdout;
}

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'quorate-install-'));
});
afterAll(() => rm(folder, { recursive: true, force: true }));

interface Manifest {
  readonly devDependencies: Readonly<Record<string, string>>;
}

interface Installed {
  readonly command: string;
  /** Folder with package.json. */
  readonly folder: string;
}

/** `npm install --global` of a packed tarball. */
async function fromTarball(): Promise<Installed> {
  const packed = (await run('npm', 'pack', root, '--silent')).trim().split('\n').at(-1) ?? '';
  const prefix = join(folder, 'global');
  await run('npm', 'install', '--global', '--prefix', prefix, join(folder, packed));
  return { command: join(prefix, 'bin', 'quorate'), folder: join(prefix, 'lib', 'node_modules', 'quorate') };
}

/**
 * Packages that only tests and the desktop packages need. npm would install them too, which takes longer than
 * everything else here.
 */
const notForBuild =
  /^(@electron|@playwright|@types|axe-core|electron|eslint|fast-check|oxfmt|svelte-check|typescript|vitest)/;

/** `npm install git+file://…` of a repository that has the files as they are now. */
async function fromGit(): Promise<Installed> {
  const repository = join(folder, 'quorate.git');
  const git = (...args: readonly string[]) => run('git', `--git-dir=${repository}`, `--work-tree=${root}`, ...args);
  await git('init', '--quiet');
  await git('add', '--all', root);
  const manifest = JSON.parse(await readFile(join(root, 'package.json'), 'utf8')) as Manifest;
  const needed = Object.entries(manifest.devDependencies).filter(([name]) => !notForBuild.test(name));
  const file = join(folder, 'package.json');
  await writeFile(file, JSON.stringify({ ...manifest, devDependencies: Object.fromEntries(needed) }));
  const blob = (await git('hash-object', '-w', file)).trim();
  await git('update-index', '--cacheinfo', `100644,${blob},package.json`);
  await rm(file);
  await git('-c', 'user.name=test', '-c', 'user.email=test@localhost', 'commit', '--quiet', '--message=Test');
  const prefix = join(folder, 'local');
  // They are already in npm's cache, since the set-up installs them.
  await run('npm', 'install', '--prefer-offline', '--prefix', prefix, `git+file://${repository}`);
  const modules = join(prefix, 'node_modules');
  return { command: join(modules, '.bin', 'quorate'), folder: join(modules, 'quorate') };
}

it.each([
  ['a packed tarball', 'install-tarball', fromTarball],
  ['a git repository', 'install-git', fromGit],
])('installed from %s, `quorate` deploys a lab and serves the app', async (_from, lab, install) => {
  const installed = await install();
  const quorate = (...words: readonly string[]) => run(installed.command, ...words);
  expect(await quorate('deploy', 'ovn-raft', '--nodes', '1', '--name', lab)).toBe(`${lab}\n`);
  expect(await quorate('destroy', lab, '--yes')).toContain(lab);

  const server = spawn(installed.command, ['serve'], { cwd: folder, stdio: ['ignore', 'pipe', 'inherit'] });
  const [line] = (await once(server.stdout, 'data')) as [Buffer];
  expect(await (await fetch(new URL(line.toString().trim()).origin)).text()).toContain('<title>');
  server.kill();
  await once(server, 'close');

  // With other tags, it would build node images of its own.
  expect(await imageTags(installed.folder)).toEqual(await imageTags(root));
  expect(await readFile(join(installed.folder, 'dist', 'cli.cjs'), 'utf8')).not.toContain(root);
});
