import { hostname, uptime } from 'node:os';
import { readProcessStat } from './process-stat.ts';

/**
 * Whether a process of this machine is running. A zombie, which has exited but was not yet reaped by its parent, is
 * not.
 */
export function isPidAlive(pid: number): boolean {
  try {
    process.kill(pid, 0);
  } catch (error) {
    // Signal 0 only tests for the process. EPERM means that the process exists, but belongs to another user.
    return (error as NodeJS.ErrnoException).code === 'EPERM';
  }
  return readProcessStat(pid)?.state !== 'Z';
}

/** Identifies the process that began a piece of work, in a stored record that outlives it. */
export interface OwnerProcess {
  readonly host: string;
  readonly pid: number;
  /** When the process began that work, in milliseconds since 1970. */
  readonly at: number;
}

/** The host names that this process has put into records. macOS changes the name when it joins another network. */
const ownHostNames = new Set<string>();

/** Identifies this process as the owner of work that begins at this moment. */
export function thisProcess(host = hostname()): OwnerProcess {
  ownHostNames.add(host);
  return { host, pid: process.pid, at: Date.now() };
}

/**
 * Whether the owner of a record is still running on this machine. Its PID may since have been given to another process.
 * So the record only counts if it is from after the last boot or, if it has this process's PID, from after this process
 * started.
 */
export function isOwnerRunning({ host, pid, at: workBeganAt }: OwnerProcess): boolean {
  const uptimeSeconds = pid === process.pid ? process.uptime() : uptime();
  const earliestValidAt = Date.now() - uptimeSeconds * 1000;
  const isThisMachine = host === hostname() || ownHostNames.has(host);
  return isThisMachine && workBeganAt > earliestValidAt && isPidAlive(pid);
}
