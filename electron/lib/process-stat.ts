import { readFileSync } from 'node:fs';

/** Some fields of `/proc/PID/stat`, see proc_pid_stat(5). */
export interface ProcessStat {
  /** The first 15 bytes of the process's name. */
  readonly name: string;
  /** The state, e.g. `T` if the process is stopped, and `Z` if it has exited but its parent has not reaped it. */
  readonly state: string;
  readonly processGroup: number;
  /** The foreground process group of its terminal; -1 without a terminal. */
  readonly foregroundGroup: number;
  /** The processor time used, in ticks of a hundredth of a second. */
  readonly cpuTicks: number;
  readonly residentPages: number;
}

/** Parses the content of `/proc/PID/stat`. Returns null for any other text. */
export function parseProcessStat(text: string): ProcessStat | null {
  // The name can contain spaces and parentheses.
  const [, name, state, rest] = /^\d+ \((.*)\) (\S) ([^)]*)$/s.exec(text) ?? [];
  if (name === undefined || state === undefined || rest === undefined) return null;
  const numbers = rest.split(' ');
  // The manual counts the fields from 1, and `numbers` begins with the fourth.
  const field = (position: number): number => Number(numbers[position - 4]);
  return {
    name,
    state,
    processGroup: field(5),
    foregroundGroup: field(8),
    cpuTicks: field(14) + field(15),
    residentPages: field(24),
  };
}

/**
 * Reads the statistics of a process of this machine. Null if it is gone, or if there is no `/proc`: only Linux has it,
 * and not in every chroot.
 */
export function readProcessStat(pid: number | 'self'): ProcessStat | null {
  try {
    return parseProcessStat(readFileSync(`/proc/${pid}/stat`, 'utf8'));
  } catch {
    return null;
  }
}
