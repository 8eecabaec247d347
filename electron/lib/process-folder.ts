import { mkdtemp, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { isAlive } from './is-alive.ts';

/**
 * Creates a folder named after this process, `<place>/<prefix><pid>-XXXXXX`. First calls `remove` for the folders of
 * processes that no longer run, to clean up after a process that was killed.
 */
export async function makeProcessFolder(
  place: string,
  prefix: string,
  remove: (folder: string) => Promise<void>,
): Promise<string> {
  for (const name of await readdir(place)) {
    const owner = name.startsWith(prefix) ? /^(\d+)-/.exec(name.slice(prefix.length))?.[1] : undefined;
    if (owner !== undefined && !isAlive(Number(owner))) await remove(join(place, name));
  }
  return mkdtemp(join(place, `${prefix}${process.pid}-`));
}
