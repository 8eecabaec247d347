import { fromWireError, LabError, type WireError } from '../../../shared/errors.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { LabWatch, LabWatcher } from './lab-watch.ts';
import { createUnknownLabError } from '../../lib/unknown-errors.ts';

export interface WaitOptions {
  /** In milliseconds. */
  readonly timeout: number;
  readonly signal: AbortSignal;
  readonly onUnmet?: (missing: string) => void;
}

export interface SettleOptions {
  /** In milliseconds. */
  readonly timeout: number;
  /** Also wait for warnings that are about to come. If that times out, the view is marked as `unsettled`. */
  readonly warnings?: boolean;
  /** Also measure the usage of the nodes. */
  readonly usage?: boolean | undefined;
  /** Set if no further view is needed, so the observers close at once unless somebody else watches. */
  readonly once?: true;
}

/**
 * Waits for the first view in which every source has responded. On a timeout, returns the latest view.
 * @throws LabError 'input/unknown'
 */
export function waitForSettledView(lab: string, watch: LabWatch, options: SettleOptions): Promise<LabView> {
  return new Promise((resolve, reject) => {
    let latestView: LabView | null = null;
    const isSettled = () => watch.settled && !(options.warnings === true && watch.awaitsWarnings);
    const timer = setTimeout(() => {
      if (latestView !== null && options.warnings === true && !isSettled())
        latestView = { ...latestView, unsettled: true };
      finish();
    }, options.timeout);
    const finish = () => {
      clearTimeout(timer);
      unsubscribe();
      if (latestView === null) reject(createUnknownLabError(lab));
      else resolve(latestView);
    };
    // `add` may send the first view before it returns.
    let unsubscribe = () => {};
    unsubscribe = watch.add({
      usage: options.usage === true,
      once: options.once === true,
      isReady: isSettled,
      onView: (view) => {
        latestView = view;
        if (isSettled()) queueMicrotask(finish);
      },
      onEnd: () => {
        clearTimeout(timer);
        reject(createUnknownLabError(lab));
      },
    });
  });
}

/**
 * Resolves when `options.unmet` returns null for a view. Until then, `unmet` returns a description of what is still
 * missing, which `onUnmet` gets whenever it changes.
 * @param watch subscribes a watcher to the lab's views, and returns a function that unsubscribes
 * @throws LabError 'step/timeout' with the last description, 'cancelled', 'input/unknown' if the lab is destroyed
 */
export function waitForView(
  lab: string,
  watch: (watcher: LabWatcher) => () => void,
  options: WaitOptions & { readonly unmet: (view: LabView) => string | null },
): Promise<void> {
  const { timeout, signal, onUnmet, unmet } = options;
  return new Promise((resolve, reject) => {
    let lastMissing = 'no response yet';
    let unsubscribe = () => {};
    const finish = (error: unknown) => {
      clearTimeout(timer);
      signal.removeEventListener('abort', onAbort);
      // Deferred, because `watch` may send the first view before it has returned `unsubscribe`.
      queueMicrotask(() => unsubscribe());
      if (error === null) resolve();
      else reject(error);
    };
    const timer = setTimeout(
      () => finish(new LabError('step/timeout', `Timed out after ${timeout / 1000} s: ${lastMissing}`)),
      timeout,
    );
    const onAbort = () => finish(new LabError('cancelled', 'Cancelled.'));
    signal.addEventListener('abort', onAbort, { once: true });
    if (signal.aborted) {
      onAbort();
      return;
    }
    const onView = (view: LabView) => {
      if (!view.observed) return;
      try {
        const missing = unmet(view);
        if (missing === null) finish(null);
        else if (missing !== lastMissing) {
          lastMissing = missing;
          onUnmet?.(missing);
        }
      } catch (error) {
        finish(error);
      }
    };
    const onEnd = (error: WireError | null) =>
      finish(error === null ? createUnknownLabError(lab) : fromWireError(error));
    unsubscribe = watch({ onView, onEnd, usage: false });
  });
}
