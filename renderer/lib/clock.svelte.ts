import { createSubscriber } from 'svelte/reactivity';

/**
 * Creates a reactive clock. Its `now` is the current time in milliseconds, and updates every `intervalMs` while
 * something on the screen uses it.
 */
export function createReactiveClock(intervalMs: number): { readonly now: number } {
  const subscribe = createSubscriber((update) => {
    const timer = setInterval(update, intervalMs);
    return () => clearInterval(timer);
  });
  return {
    get now() {
      subscribe();
      return Date.now();
    },
  };
}

/** A clock that ticks ten times a second, for showing ages of a few seconds. */
export const tenthsClock = createReactiveClock(100);
/** A clock that ticks once a second, for showing ages in minutes. */
export const secondsClock = createReactiveClock(1000);
