import { spawn } from 'node:child_process';
import { rm } from 'node:fs/promises';
import { resolve } from 'node:path';
import { makeProcessFolder } from '../../lib/process-folder.ts';

const remove = (folder: string) => rm(folder, { recursive: true, force: true });

/**
 * Calls `use` with a new hidden folder in `place`, and removes it afterwards. If this process is killed, a shell does that as soon as its
 * input closes. Where there is none, or after a power failure, the next call for this place does.
 */
export async function inWorkFolder(place: string, use: (folder: string) => Promise<void>): Promise<void> {
  const folder = await makeProcessFolder(resolve(place), '.quorate-cp-', remove);
  const cleaner = spawn('/bin/sh', ['-c', 'read -r _; rm -rf -- "$1"', 'sh', folder], {
    detached: true,
    stdio: ['pipe', 'ignore', 'ignore'],
  });
  cleaner.on('error', () => undefined).unref();
  try {
    await use(folder);
  } finally {
    await remove(folder).finally(() => cleaner.kill());
  }
}
