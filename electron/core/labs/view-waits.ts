import { fromWireError, LabError, type WireError } from '../../../shared/errors.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { Deadline } from '../../lib/deadline.ts';
import type { LabWatch } from './lab-watch.ts';
import type { LabWatcher } from './lab-watcher.ts';
import { createUnknownLabError } from '../../lib/unknown-errors.ts';

export interface WaitOptions {
  readonly timeoutMs: number;
  /** Takes the place of `timeoutMs`. */
  readonly deadline?: Deadline | undefined;
  readonly signal: AbortSignal;
  readonly onUnmet?: (unmetReason: string) => void;
}

export interface SettleOptions {
  readonly timeoutMs: number;
  /** Also wait while a warning may still appear. If that times out, the view is marked as `unsettled`. */
  readonly waitsForWarnings?: boolean;
  /** Also measure the processor and memory usage of the nodes. */
  readonly measuresUsage?: boolean | undefined;
  /** Also read the logs and files of the nodes. Default: true. */
  readonly gathersEvidence?: boolean;
  /** Set if the caller needs no further view. The observers then close at once, unless they have other watchers. */
  readonly isLastView?: true;
}

/**
 * Waits for the first view in which every source has responded. On a timeout, returns the latest view.
 * @throws LabError 'input/unknown'
 */
export function waitForSettledView(lab: string, labWatch: LabWatch, options: SettleOptions): Promise<LabView> {
  return new Promise((resolve, reject) => {
    let latestView: LabView | null = null;
    const isSettled = () => labWatch.settled && !(options.waitsForWarnings === true && labWatch.hasPendingWarnings);
    const timer = setTimeout(() => {
      if (latestView !== null && options.waitsForWarnings === true && !isSettled())
        latestView = { ...latestView, unsettled: true };
      finish();
    }, options.timeoutMs);
    const finish = () => {
      clearTimeout(timer);
      unsubscribe();
      if (latestView === null) reject(createUnknownLabError(lab));
      else resolve(latestView);
    };
    // `subscribe` may send the first view before it returns.
    let unsubscribe = () => {};
    unsubscribe = labWatch.subscribe({
      needsUsage: options.measuresUsage === true,
      needsEvidence: options.gathersEvidence !== false,
      needsOneView: options.isLastView === true,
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
 * Resolves when `options.unmet` returns null for a view. Until then, each new description from `unmet` is passed to
 * `onUnmet`.
 * @param subscribe subscribes a watcher to the lab's views, and returns a function that unsubscribes
 * @throws LabError 'step/timeout' with the last description, 'cancelled', 'input/unknown' if the lab is destroyed
 */
export function waitForView(
  lab: string,
  subscribe: (watcher: LabWatcher) => () => void,
  options: WaitOptions & { readonly unmet: (view: LabView) => string | null },
): Promise<void> {
  const { timeoutMs, deadline, signal, onUnmet, unmet } = options;
  return new Promise((resolve, reject) => {
    let lastUnmetReason = 'no response yet';
    let unsubscribe = () => {};
    const finish = (error: unknown) => {
      clearTimeout(timer);
      signal.removeEventListener('abort', onAbort);
      // Deferred, because `subscribe` may send the first view before it has returned `unsubscribe`.
      queueMicrotask(() => unsubscribe());
      if (error === null) resolve();
      else reject(error);
    };
    const startedAt = Date.now();
    const timeOut = (ms: number) =>
      finish(new LabError('step/timeout', `Timed out after ${ms / 1000} s: ${lastUnmetReason}`));
    const timer = deadline === undefined ? setTimeout(timeOut, timeoutMs, timeoutMs) : undefined;
    void deadline?.expired.then(() => timeOut(Math.round((Date.now() - startedAt) / 1000) * 1000));
    const onAbort = () => finish(new LabError('cancelled', 'Cancelled.'));
    signal.addEventListener('abort', onAbort, { once: true });
    if (signal.aborted) {
      onAbort();
      return;
    }
    const onView = (view: LabView) => {
      if (!view.observed) return;
      try {
        const unmetReason = unmet(view);
        if (unmetReason === null) finish(null);
        else if (unmetReason !== lastUnmetReason) {
          lastUnmetReason = unmetReason;
          onUnmet?.(unmetReason);
        }
      } catch (error) {
        finish(error);
      }
    };
    const onEnd = (error: WireError | null) =>
      finish(error === null ? createUnknownLabError(lab) : fromWireError(error));
    unsubscribe = subscribe({ onView, onEnd, needsUsage: false });
  });
}
