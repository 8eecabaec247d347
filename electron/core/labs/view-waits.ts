import { fromWireError, LabError, type WireError } from '../../../shared/errors.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { LabWatch, Watcher } from './lab-watch.ts';
import { unknownLab } from '../../lib/unknown.ts';

export interface WaitOptions {
  /** In milliseconds. */
  readonly timeout: number;
  readonly signal: AbortSignal;
  readonly onUnmet?: (words: string) => void;
}

export interface SettleOptions {
  /** In milliseconds. */
  readonly timeout: number;
  /** Also wait for warnings that are about to come. A view at the time limit is then marked as `unsettled`. */
  readonly warnings?: boolean;
  /** Also measure the usage of the nodes. */
  readonly usage?: boolean | undefined;
  /** No other view follows, so the sources close at once unless somebody else watches. */
  readonly once?: true;
}

/**
 * The first view in which every source has responded, or the last one within the time limit.
 * @throws LabError 'input/unknown'
 */
export function settledView(lab: string, watch: LabWatch, options: SettleOptions): Promise<LabView> {
  return new Promise((resolve, reject) => {
    let last: LabView | null = null;
    const isSettled = () => watch.settled && !(options.warnings === true && watch.awaitsWarnings);
    const timer = setTimeout(() => {
      if (last !== null && options.warnings === true && !isSettled()) last = { ...last, unsettled: true };
      finish();
    }, options.timeout);
    const finish = () => {
      clearTimeout(timer);
      undo();
      if (last === null) reject(unknownLab(lab));
      else resolve(last);
    };
    // `add` may send the first view before it returns.
    let undo = () => {};
    undo = watch.add({
      usage: options.usage === true,
      once: options.once === true,
      awaits: isSettled,
      onView: (view) => {
        last = view;
        if (isSettled()) queueMicrotask(finish);
      },
      onEnd: () => {
        clearTimeout(timer);
        reject(unknownLab(lab));
      },
    });
  });
}

/**
 * Resolves when `unmet` returns null for a view. It is called with each view, and returns what is still
 * missing, in words. `onUnmet` gets these words when they change.
 * @throws LabError 'step/timeout' with the last of these words, 'cancelled', 'input/unknown' if the lab is
 * destroyed
 */
export function waitForView(
  lab: string,
  watch: (watcher: Watcher) => () => void,
  options: WaitOptions & { readonly unmet: (view: LabView) => string | null },
): Promise<void> {
  const { timeout, signal, onUnmet, unmet } = options;
  return new Promise((resolve, reject) => {
    let words = 'no response yet';
    let undo = () => {};
    const finish = (error: unknown) => {
      clearTimeout(timer);
      signal.removeEventListener('abort', onAbort);
      queueMicrotask(() => undo());
      if (error === null) resolve();
      else reject(error);
    };
    const timer = setTimeout(
      () => finish(new LabError('step/timeout', `Timed out after ${timeout / 1000} s: ${words}`)),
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
        const left = unmet(view);
        if (left === null) finish(null);
        else if (left !== words) {
          words = left;
          onUnmet?.(left);
        }
      } catch (error) {
        finish(error);
      }
    };
    const onEnd = (error: WireError | null) => finish(error === null ? unknownLab(lab) : fromWireError(error));
    undo = watch({ onView, onEnd, usage: false });
  });
}
