import { spawn } from 'node:child_process';
import { mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { LabError } from '../../../shared/errors.ts';
import { makeProcessFolder } from '../../lib/process-folder.ts';
import { getBootKitFolder, bootKitSourcesFolder, type VmFolders } from './folders.ts';
import { fileExists } from './owner/json-file.ts';

/** The timeout for downloading 28 MB of packages and building the kit, which takes 15 s without the download. */
const timeoutMs = 600_000;

/**
 * Builds the boot kit unless it exists. The kit is what every virtual machine boots with: a kernel, its modules and the
 * agent, made from the packages of this Debian or Ubuntu system.
 * @returns its folder
 * @throws LabError 'engine/refused' with the output of the build script
 */
export async function ensureKit(folders: VmFolders, signal: AbortSignal): Promise<string> {
  const kitFolder = getBootKitFolder(folders);
  if (await fileExists(kitFolder)) return kitFolder;
  await mkdir(folders.cache, { recursive: true });
  // Copy the sources out first: they can be inside the packaged app's archive, which only this process can read.
  const copiedSourcesFolder = await makeProcessFolder(folders.cache, 'sources-', (staleFolder) =>
    rm(staleFolder, { recursive: true, force: true }),
  );
  try {
    for (const name of await readdir(bootKitSourcesFolder))
      await writeFile(join(copiedSourcesFolder, name), await readFile(join(bootKitSourcesFolder, name)));
    const child = spawn('sh', [join(copiedSourcesFolder, 'kit.sh'), kitFolder], {
      stdio: ['ignore', 'pipe', 'pipe'],
      signal,
      timeout: timeoutMs,
    });
    const exited = new Promise<number | null>((resolve, reject) => child.once('error', reject).once('close', resolve));
    const [exitCode, ...outputs] = await Promise.all([exited, text(child.stdout), text(child.stderr)]);
    if (exitCode === 0) return kitFolder;
    throw new LabError('engine/refused', 'The kernel for virtual machines could not be prepared.', {
      detail: outputs.join('').trim(),
      fix: 'It comes from the package lists of this system. To update them: `sudo apt-get update`',
    });
  } catch (error) {
    if (signal.aborted) throw new LabError('cancelled', 'Cancelled.');
    throw error;
  } finally {
    await rm(copiedSourcesFolder, { recursive: true, force: true });
  }
}
