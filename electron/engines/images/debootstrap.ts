import { spawn } from 'node:child_process';
import { mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { makeProcessFolder } from '../../lib/process-folder.ts';
import {
  bootstrapFolder,
  getBaseConfigFiles,
  waitForBootstrapProcess,
  type BootstrapSource,
} from './bootstrap-common.ts';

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
  // These two patterns leave out the documentation, but not the `copyright` files.
  './usr/share/doc/*/[!c]*',
  './usr/share/doc/*/changelog*',
];

/**
 * Bootstraps a minimal Debian with debootstrap, which needs root, and passes its tar to `consumeTar`. The temporary
 * root folder is removed afterwards, or by the next call if this process is killed.
 * @throws LabError 'image/unavailable' with the last lines of debootstrap's output; 'cancelled'
 */
export async function debootstrap(
  source: BootstrapSource,
  consumeTar: (tar: Readable) => Promise<void>,
  onLine: (line: string) => void,
  signal: AbortSignal,
): Promise<void> {
  const rootFolder = await makeProcessFolder(bootstrapFolder, folderPrefix, removeRootFolder);
  const removeRootFolderAtExit = () => rmSync(rootFolder, { recursive: true, force: true });
  process.once('exit', removeRootFolderAtExit);
  try {
    // With `--pdeathsig`, debootstrap gets SIGTERM if this process is killed, and unmounts what it has mounted.
    const args = ['--pdeathsig', 'TERM', 'debootstrap', '--variant=minbase', source.suite, rootFolder];
    if (source.mirror !== undefined) args.push(source.mirror);
    const child = spawn('setpriv', args, { stdio: ['ignore', 'pipe', 'pipe'] });
    await waitForBootstrapProcess(child, {
      programName: 'debootstrap',
      logStreams: [child.stdout, child.stderr],
      onLine,
      signal,
    });
    for (const [path, { text, mode }] of Object.entries(getBaseConfigFiles(source))) {
      await mkdir(join(rootFolder, path, '..'), { recursive: true });
      await writeFile(join(rootFolder, path), text, { mode });
    }
    const tarArgs = [
      '-C',
      rootFolder,
      '--numeric-owner',
      ...excludedPaths.map((pattern) => `--exclude=${pattern}`),
      '-c',
      '.',
    ];
    const tar = spawn('tar', tarArgs, { stdio: ['ignore', 'pipe', 'pipe'] });
    await Promise.all([
      consumeTar(tar.stdout),
      waitForBootstrapProcess(tar, { programName: 'tar', logStreams: [tar.stderr], signal }),
    ]);
  } finally {
    await removeRootFolder(rootFolder);
    process.removeListener('exit', removeRootFolderAtExit);
  }
}

/**
 * Removes a temporary root folder. First unmounts whatever a killed debootstrap has left mounted in it, such as /proc.
 */
async function removeRootFolder(rootFolder: string): Promise<void> {
  // The fifth field of each line is the mount point. Sorting by length unmounts nested ones first.
  const mounts = (await readFile('/proc/self/mountinfo', 'utf8'))
    .split('\n')
    .map((line) => line.split(' ')[4] ?? '')
    .filter((path) => path.startsWith(`${rootFolder}/`))
    .sort((a, b) => b.length - a.length);
  for (const path of mounts) {
    const umount = spawn('umount', ['-l', path], { stdio: 'ignore' });
    await new Promise<void>((resolve) => umount.once('close', () => resolve()).once('error', () => resolve()));
  }
  await rm(rootFolder, { recursive: true, force: true });
}
