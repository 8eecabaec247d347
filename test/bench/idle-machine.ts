import { cpus } from 'node:os';
import { setTimeout } from 'node:timers/promises';

/** Milliseconds between two samples, and for the whole wait. */
const [sampleIntervalMs, timeoutMs] = [500, 120_000];
/** The CPU use, in cores, below which the machine counts as idle. An observed lab without load uses less. */
const maxBusyCores = 0.5;

const busyMillis = () => cpus().reduce((sum, { times }) => sum + times.user + times.nice + times.sys + times.irq, 0);

/**
 * Waits until the machine's CPUs are idle, so that work left from an earlier change is not measured.
 * @throws if they stay busy until the timeout
 */
export async function untilIdle(): Promise<void> {
  let busy = 0;
  for (let waited = 0; waited < timeoutMs; waited += sampleIntervalMs) {
    const before = busyMillis();
    await setTimeout(sampleIntervalMs);
    busy = (busyMillis() - before) / sampleIntervalMs;
    if (busy < maxBusyCores) return;
  }
  throw new Error(`The machine was not idle within ${timeoutMs / 1000} s: ${busy.toFixed(1)} cores are in use.`);
}
