import { cpus, loadavg } from 'node:os';

/** The timeouts have enough margin for this many tasks per processor. */
const TOLERATED_LOAD = 4;
const MAX_FACTOR = 10;

let processorCount: number | undefined;

/**
 * Stretches a timeout in proportion to the load of the machine. The members of a lab share one machine, so its load
 * delays their responses too, and must not make them look dead. A container sees the load of the whole machine.
 */
export function stretchTimeout(timeoutMs: number): number {
  processorCount ??= Math.max(1, cpus().length);
  const factor = (loadavg()[0] ?? 0) / processorCount / TOLERATED_LOAD;
  return Math.ceil(timeoutMs * Math.min(MAX_FACTOR, Math.max(1, factor)));
}
