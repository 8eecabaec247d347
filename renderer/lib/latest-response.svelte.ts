import { toWireError, type WireError } from '../../shared/errors.ts';

/** The reactive result of the latest request. Both fields are null until it has finished. */
export interface TrackedResponse<T> {
  readonly value: T | null;
  readonly error: WireError | null;
}

/**
 * Repeats a request whenever the reactive state that `request` reads has changed, and ignores the responses to earlier
 * requests. Call it while a component initialises.
 * @param request returns null if there is nothing to request
 */
export function trackLatestResponse<T>(request: () => Promise<T> | null): TrackedResponse<T> {
  let value = $state.raw<T | null>(null);
  let error = $state.raw<WireError | null>(null);
  $effect(() => {
    let isCurrent = true;
    value = null;
    error = null;
    void request()?.then(
      (response) => {
        if (isCurrent) value = response;
      },
      (thrown: unknown) => {
        if (isCurrent) error = toWireError(thrown);
      },
    );
    return () => (isCurrent = false);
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
