import { readdir, readFile } from 'node:fs/promises';
import { setTimeout } from 'node:timers/promises';
import { statOf } from '../../../lib/process-stat.ts';

/**
 * A machine is recognised by its command line, which has the id of its node: process ids are used again, and other
 * programs start QEMU, too.
 * @returns its process id; null if it does not run
 */
export async function machineProcess(id: string): Promise<number | null> {
  for (const pid of await readdir('/proc'))
    if (/^\d+$/.test(pid) && (await isMachine(Number(pid), id))) return Number(pid);
  return null;
}

async function isMachine(pid: number, id: string): Promise<boolean> {
  try {
    const words = (await readFile(`/proc/${pid}/cmdline`, 'utf8')).split('\0');
    return words[words.indexOf('-uuid') + 1] === id;
  } catch {
    // It has ended.
    return false;
  }
}

/** Kills a machine, if it still runs, and resolves when it has ended. */
export async function killMachine(id: string): Promise<void> {
  const until = Date.now() + 10_000;
  for (let pid = await machineProcess(id); pid !== null; pid = (await isMachine(pid, id)) ? pid : null) {
    if (Date.now() > until) throw new Error(`Process ${pid} does not end.`);
    process.kill(pid, 'SIGKILL');
    await setTimeout(10);
  }
}

/** What a process has used so far: nanoseconds of processor time, and bytes of memory now. Null if it has ended. */
export function usageOf(pid: number): { readonly nanos: number; readonly bytes: number } | null {
  const stat = statOf(pid);
  return stat && { nanos: stat.ticks * 1e7, bytes: stat.pages * 4096 };
}
