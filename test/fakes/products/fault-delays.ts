import { FaultDelays, type IsDue } from '../../../electron/products/ovn/observe/daemons/delays.ts';

/** The delays of a lab whose sources answered at once. A test gives the time of each round. */
export function delaysSince(openedAt: number) {
  let now = openedAt;
  const delays = new FaultDelays({ now: () => now, settledFor: () => now - openedAt, changed: () => {} });
  return {
    round<T>(at: number, check: (isDue: IsDue) => T): T {
      now = at;
      const result = delays.round(check);
      // Ends the timer for the next round.
      delays.close();
      return result;
    },
  };
}
