import { FaultDelays, type IsDue } from '../../../electron/products/ovn/observe/daemons/delays.ts';

/**
 * Wraps `FaultDelays`, which debounces fault reports, in a manual clock, for a lab whose sources have all responded
 * since `openedAt`. The test passes the time of each evaluation to `round`.
 */
export function createManualFaultDelays(openedAt: number) {
  let now = openedAt;
  const delays = new FaultDelays({ now: () => now, getSettledMs: () => now - openedAt, reportChange: () => {} });
  return {
    round<T>(at: number, check: (isDue: IsDue) => T): T {
      now = at;
      const result = delays.runRound(check);
      // Cancel the timer that would trigger the next round.
      delays.close();
      return result;
    },
  };
}
