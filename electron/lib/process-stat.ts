import { readFileSync } from 'node:fs';

/** Some fields of `/proc/PID/stat`, see proc_pid_stat(5). */
export interface ProcessStat {
  /** Its first 15 bytes. */
  readonly name: string;
  /** E.g. `T` if it is stopped, and `Z` if it has ended but its parent has not collected it. */
  readonly state: string;
  readonly group: number;
  /** The group that has its terminal; -1 without a terminal. */
  readonly foregroundGroup: number;
  /** Processor time in hundredths of a second. */
  readonly ticks: number;
  /** Pages in memory. */
  readonly pages: number;
}

/** Null for any other text. */
export function parseStat(text: string): ProcessStat | null {
  // The name can contain spaces and parentheses.
  const [, name, state, rest] = /^\d+ \((.*)\) (\S) ([^)]*)$/s.exec(text) ?? [];
  if (name === undefined || state === undefined || rest === undefined) return null;
  const numbers = rest.split(' ');
  const field = (position: number): number => Number(numbers[position - 4]);
  return { name, state, group: field(5), foregroundGroup: field(8), ticks: field(14) + field(15), pages: field(24) };
}

/**
 * Of a process of this machine. Null if it is gone, or if there is no such file: only Linux has it, and not in every
 * chroot.
 */
export function statOf(pid: number | 'self'): ProcessStat | null {
  try {
    return parseStat(readFileSync(`/proc/${pid}/stat`, 'utf8'));
  } catch {
    return null;
  }
}
