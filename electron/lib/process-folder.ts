import { mkdtemp, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { isPidAlive } from './process-liveness.ts';

/**
 * Creates a temporary folder named after this process, `<parent>/<prefix><pid>-XXXXXX`. First calls `remove` for the
 * folders of processes that are not running, to clean up after those that were killed.
 */
export async function makeProcessFolder(
  parent: string,
  prefix: string,
  remove: (folder: string) => Promise<void>,
): Promise<string> {
  for (const name of await readdir(parent)) {
    const ownerPid = name.startsWith(prefix) ? /^(\d+)-/.exec(name.slice(prefix.length))?.[1] : undefined;
    if (ownerPid !== undefined && !isPidAlive(Number(ownerPid))) await remove(join(parent, name));
  }
  return mkdtemp(join(parent, `${prefix}${process.pid}-`));
}
