import type { WireError } from '../../../shared/errors.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { ViewDemand } from './view-throttle.ts';

/** A subscriber to the views of a lab. */
export interface LabWatcher {
  readonly onView: (view: LabView) => void;
  readonly onEnd: (error: WireError | null) => void;
  /** Whether it needs the processor and memory usage of the nodes. */
  readonly needsUsage: boolean;
  /** Whether it needs the evidence, and the warnings that follow from it. Default: true. */
  readonly needsEvidence?: boolean;
  /** Set if its views may be some seconds old. The lab's pace is reduced while that is so for all its watchers. */
  readonly allowsReducedPace?: boolean;
  /** Set if it acts on views, and so must get none that rests on the polls of a reduced pace. */
  readonly needsCurrentViews?: boolean;
  /** Set if no further watcher is expected after this one, so that the observers close at once when it leaves. */
  readonly needsOneView?: boolean;
  /**
   * Set if the watcher waits for a single view, instead of showing each one. Returns whether that view can be made now.
   */
  readonly isReady?: () => boolean;
}

/**
 * How urgently the watchers need the next view, which decides how it is throttled:
 * - `awaited` (at once): all watchers wait for a single view, and one of them is ready for it.
 * - `unused` (rarely): all watchers wait for a single view, none is ready, and the lab has not settled.
 * - `shown` (the usual rate): all other cases.
 */
export function getViewDemand(watchers: readonly LabWatcher[], isSettled: () => boolean): ViewDemand {
  const hasContinuousWatcher = watchers.some(({ isReady }) => isReady === undefined);
  if (watchers.length === 0 || hasContinuousWatcher) return 'shown';
  if (watchers.some(({ isReady }) => isReady?.() === true)) return 'awaited';
  return isSettled() ? 'shown' : 'unused';
}
