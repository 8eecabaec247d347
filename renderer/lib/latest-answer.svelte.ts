import { toWireError, type WireError } from '../../shared/errors.ts';

/** Both are null until there is an answer. */
export interface LatestAnswer<T> {
  readonly value: T | null;
  readonly error: WireError | null;
}

/**
 * Asks again whenever something that `ask` reads has changed, and drops the answers to earlier questions. Call it while
 * a component is set up.
 * @param ask returns null if there is nothing to ask
 */
export function latestAnswer<T>(ask: () => Promise<T> | null): LatestAnswer<T> {
  let value = $state.raw<T | null>(null);
  let error = $state.raw<WireError | null>(null);
  $effect(() => {
    let isWanted = true;
    value = null;
    error = null;
    void ask()?.then(
      (answer) => isWanted && (value = answer),
      (thrown: unknown) => isWanted && (error = toWireError(thrown)),
    );
    return () => (isWanted = false);
  });
  return {
    get value() {
      return value;
    },
    get error() {
      return error;
    },
  };
}
