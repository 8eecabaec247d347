import { cpus } from 'node:os';
import { setTimeout } from 'node:timers/promises';

/** Milliseconds between two samples, and for the whole wait. */
const [sample, limit] = [500, 120_000];
/** In cores. A watched lab that does nothing uses less. */
const mostBusy = 0.5;

const busyMillis = () => cpus().reduce((sum, { times }) => sum + times.user + times.nice + times.sys + times.irq, 0);

/** Returns when the work that an earlier change has caused is over, so that it is not measured too. */
export async function untilIdle(): Promise<void> {
  let busy = 0;
  for (let waited = 0; waited < limit; waited += sample) {
    const before = busyMillis();
    await setTimeout(sample);
    busy = (busyMillis() - before) / sample;
    if (busy < mostBusy) return;
  }
  throw new Error(`The machine was not idle within ${limit / 1000} s: ${busy.toFixed(1)} cores are in use.`);
}
