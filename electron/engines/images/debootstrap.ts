import { spawn } from 'node:child_process';
import { mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { makeProcessFolder } from '../../lib/process-folder.ts';
import { bootstrapFolder, slimConfigFiles, waitForBootstrapProcess } from './bootstrap-common.ts';

const folderPrefix = 'quorate-base-';

/** Paths that are left out of the image: caches, documentation, translations, and files that the engine provides. */
const excludedPaths = [
  './dev/*',
  './proc/*',
  './sys/*',
  './tmp/*',
  './run/*',
  './var/cache/apt/*',
  './var/cache/debconf/*-old',
  './var/lib/apt/lists/*',
  './var/log/*',
  './usr/share/man/*',
  './usr/share/info/*',
  './usr/share/locale/*',
  // Together, these two patterns retain the `copyright` files.
  './usr/share/doc/*/[!c]*',
  './usr/share/doc/*/changelog*',
];

/**
 * Bootstraps a minimal Debian with debootstrap, which needs root, and passes its tar to `use`. The temporary tree is
 * removed afterwards, or by the next call if this process is killed.
 * @param suite `trixie`, `bookworm`
 * @throws LabError 'image/unavailable' with the last lines of debootstrap's output; 'cancelled'
 */
export async function debootstrap(
  suite: string,
  use: (tar: Readable) => Promise<void>,
  onLine: (line: string) => void,
  signal: AbortSignal,
): Promise<void> {
  const tree = await makeProcessFolder(bootstrapFolder, folderPrefix, removeTree);
  const removeTreeAtExit = () => rmSync(tree, { recursive: true, force: true });
  process.once('exit', removeTreeAtExit);
  try {
    // With `--pdeathsig`, debootstrap gets SIGTERM if this process is killed, and unmounts what it has mounted.
    const args = ['--pdeathsig', 'TERM', 'debootstrap', '--variant=minbase', suite, tree];
    const child = spawn('setpriv', args, { stdio: ['ignore', 'pipe', 'pipe'] });
    await waitForBootstrapProcess(child, { name: 'debootstrap', output: [child.stdout, child.stderr], onLine, signal });
    for (const [path, { text, mode }] of Object.entries(slimConfigFiles)) {
      await mkdir(join(tree, path, '..'), { recursive: true });
      await writeFile(join(tree, path), text, { mode });
    }
    const tarArgs = [
      '-C',
      tree,
      '--numeric-owner',
      ...excludedPaths.map((pattern) => `--exclude=${pattern}`),
      '-c',
      '.',
    ];
    const tar = spawn('tar', tarArgs, { stdio: ['ignore', 'pipe', 'pipe'] });
    await Promise.all([use(tar.stdout), waitForBootstrapProcess(tar, { name: 'tar', output: [tar.stderr], signal })]);
  } finally {
    await removeTree(tree);
    process.removeListener('exit', removeTreeAtExit);
  }
}

/** Removes a bootstrap tree, after unmounting anything still mounted in it, e.g. /proc by a killed debootstrap. */
async function removeTree(tree: string): Promise<void> {
  // The fifth field of each line is the mount point. Sorting by length unmounts nested ones first.
  const mounts = (await readFile('/proc/self/mountinfo', 'utf8'))
    .split('\n')
    .map((line) => line.split(' ')[4] ?? '')
    .filter((path) => path.startsWith(`${tree}/`))
    .sort((a, b) => b.length - a.length);
  for (const path of mounts) {
    const umount = spawn('umount', ['-l', path], { stdio: 'ignore' });
    await new Promise<void>((resolve) => umount.once('close', () => resolve()).once('error', () => resolve()));
  }
  await rm(tree, { recursive: true, force: true });
}
