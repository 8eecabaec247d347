import { onTestFinished, vi } from 'vitest';
import { suspensions } from '../../electron/lib/suspensions.ts';

/**
 * Lets a test with fake timers put the computer to sleep as Linux does: the wall clock jumps, and no timer fires. Call
 * it before anything watches for sleep.
 * @returns a function that sleeps for a number of milliseconds
 */
export function useFakeSleep(): (ms: number) => void {
  const { read } = suspensions;
  let sleptMs = 0;
  suspensions.read = () => ({
    wall: Date.now(),
    monotonic: Date.now() - sleptMs,
    sinceBoot: Date.now(),
    awake: null,
    // Fake time passes without ticks of the watch, which must not look as if the process had been held up.
    ownWork: Date.now() - sleptMs,
  });
  onTestFinished(() => void (suspensions.read = read));
  return (ms) => {
    suspensions.findLatest();
    sleptMs += ms;
    vi.setSystemTime(Date.now() + ms);
  };
}
