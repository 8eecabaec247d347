import { readdir, readFile } from 'node:fs/promises';
import { setTimeout } from 'node:timers/promises';
import { readProcessStat } from '../../../lib/process-stat.ts';

/**
 * Finds the QEMU process of a node by the node's id in its command line. A stored process id would not do, since ids
 * are reused and other programs start QEMU too.
 * @returns its process id, or null if it is not running
 */
export async function findMachinePid(nodeId: string): Promise<number | null> {
  for (const pid of await readdir('/proc'))
    if (/^\d+$/.test(pid) && (await isQemuOfNode(Number(pid), nodeId))) return Number(pid);
  return null;
}

async function isQemuOfNode(pid: number, nodeId: string): Promise<boolean> {
  try {
    const argv = (await readFile(`/proc/${pid}/cmdline`, 'utf8')).split('\0');
    return argv[argv.indexOf('-uuid') + 1] === nodeId;
  } catch {
    // The process has exited.
    return false;
  }
}

/** Kills the QEMU process of a node, if it still runs, and resolves when it has exited. */
export async function killMachine(nodeId: string): Promise<void> {
  const deadlineAt = Date.now() + 10_000;
  const pid = await findMachinePid(nodeId);
  if (pid === null) return;
  do {
    if (Date.now() > deadlineAt) throw new Error(`Process ${pid} does not end.`);
    process.kill(pid, 'SIGKILL');
    await setTimeout(10);
  } while (await isQemuOfNode(pid, nodeId));
}

/**
 * Reads the CPU time that a process has used, in nanoseconds, and its current memory in bytes. Returns null if it has
 * exited.
 */
export function readProcessUsage(pid: number): { readonly cpuNanos: number; readonly memoryBytes: number } | null {
  const stat = readProcessStat(pid);
  // A clock tick is 10 ms, and a page 4 KiB.
  return stat === null ? null : { cpuNanos: stat.cpuTicks * 1e7, memoryBytes: stat.residentPages * 4096 };
}
