import { hostname, uptime } from 'node:os';
import { statOf } from './process-stat.ts';

/** Whether a process of this machine runs. One that has ended does not, even if its parent has not collected it yet. */
export function isAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EPERM';
  }
  return statOf(pid)?.state !== 'Z';
}

/** The process that has begun a piece of work, for a record that outlives it. */
export interface Owner {
  readonly host: string;
  readonly pid: number;
  /** When it began that work, in ms since 1970. */
  readonly at: number;
}

/** For the record of work that this process begins now. */
export const thisProcess = (): Owner => ({ host: hostname(), pid: process.pid, at: Date.now() });

/**
 * Whether that process still runs on this machine. Its number can belong to a later one, e.g. after a restart of the
 * machine.
 */
export function isRunning({ host, pid, at }: Owner): boolean {
  const since = pid === process.pid ? process.uptime() : uptime();
  return host === hostname() && at > Date.now() - since * 1000 && isAlive(pid);
}
