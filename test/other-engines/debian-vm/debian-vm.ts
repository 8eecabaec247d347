import { createHash } from 'node:crypto';
import { copyFile, link, mkdir, readdir, readFile } from 'node:fs/promises';
import { join, relative } from 'node:path';
import { hasProgram, thisHost } from '../../../electron/lib/host.ts';
import { engineCacheFolder, EngineUnavailableError, fillFromMirror } from '../debian-tree.ts';
import type { HeldMachine } from '../hold-machine.ts';

const diskScript = join(import.meta.dirname, 'make-disk.sh');

/**
 * Returns a folder with the disk, kernel and initrd of the engine `debian-vm`. Installs Debian 13 on the disk if it is
 * not in the cache.
 * @throws EngineUnavailableError
 */
export async function ensureGuestDisk(): Promise<string> {
  if (process.arch !== 'x64') throw new EngineUnavailableError('it needs an x86-64 processor');
  for (const program of ['mmdebstrap', 'mke2fs'])
    if (!(await hasProgram(thisHost(), program))) throw new EngineUnavailableError(`${program} is not installed`);
  const entries = await readdir(join(import.meta.dirname, 'files'), { recursive: true, withFileTypes: true });
  const files = entries.filter((entry) => entry.isFile()).map(({ parentPath, name }) => join(parentPath, name));
  const hash = createHash('sha256');
  for (const path of [diskScript, ...files.toSorted()])
    hash.update(relative(import.meta.dirname, path)).update(await readFile(path));
  const folder = join(engineCacheFolder, `trixie-disk-${hash.digest('hex').slice(0, 8)}`);
  await fillFromMirror(folder, 'trixie', diskScript, []);
  return folder;
}

/** Puts what QEMU boots into the slot of a machine that is still off. */
export async function provideGuest({ slot }: HeldMachine): Promise<void> {
  const [diskFolder, runFolder] = [await ensureGuestDisk(), join(slot, 'run')];
  await mkdir(runFolder);
  for (const name of await readdir(diskFolder)) await link(join(diskFolder, name), join(runFolder, name));
  await copyFile(join(import.meta.dirname, 'run-qemu.sh'), join(runFolder, 'run-qemu.sh'));
}

/**
 * Runs a script with `sh -e` as root in the guest of the engine `debian-vm`, for up to four minutes. Does not throw if
 * the exit code is not 0.
 * @returns the exit code, and both output streams as one text without its last line break
 */
export async function runInGuest(
  machine: Pick<HeldMachine, 'run'>,
  script: string,
): Promise<{ readonly exitCode: number; readonly output: string }> {
  const { stdout, stderr } = await machine.run(['socat', '-t', '240', '-', 'TCP:127.0.0.1:2300'], { input: script });
  const [, output, exitCode] = /^(.*?)\n?\n(\d+)$/s.exec(stdout) ?? [];
  if (output === undefined) throw new Error(`The guest did not finish \`${script}\`: ${stdout}${stderr}`);
  return { exitCode: Number(exitCode), output };
}
