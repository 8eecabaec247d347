import { readdir, readFile } from 'node:fs/promises';

/** Lists the IDs of this machine's processes that have `word` as one of their command-line arguments. */
export async function findProcessIds(word: string): Promise<readonly number[]> {
  const pids = (await readdir('/proc')).filter((name) => /^\d+$/.test(name));
  const lines = await Promise.all(pids.map((pid) => readFile(`/proc/${pid}/cmdline`, 'utf8').catch(() => '')));
  return pids.filter((_pid, index) => lines[index]?.split('\0').includes(word)).map(Number);
}
