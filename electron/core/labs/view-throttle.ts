/** The duration of one frame on screen. After a view is sent, further changes wait this long and go out together. */
const frameMs = 16;
/** The longest pause after a view that was slow to build. */
const maxPauseMs = 200;
/**
 * The interval between views that no watcher uses. Such views are still built, because building one starts probes and
 * tracks how long each problem has lasted.
 */
const unusedIntervalMs = 100;

/** What the watchers (the subscribers to a lab's view) do with the next view. */
export type ViewDemand =
  // Watchers follow every change.
  | 'shown'
  // A watcher waits for just this one view.
  | 'awaited'
  // All watchers will skip it.
  | 'unused';

/** Throttles how often a lab's view is built and sent. */
export class ViewThrottle {
  #timer: NodeJS.Timeout | undefined;
  /** When the timer fires. Infinite while no view is scheduled. */
  #timerDueAt = Number.POSITIVE_INFINITY;
  /** The earliest time for the next view, unless it is `awaited`. */
  #throttledUntil = Number.NEGATIVE_INFINITY;

  constructor(private readonly send: () => void) {}

  /** Schedules the next view after a change, unless one is already due earlier. */
  schedule(demand: ViewDemand): void {
    const now = performance.now();
    const dueAt = {
      shown: this.#throttledUntil,
      awaited: now,
      unused: Math.max(this.#throttledUntil, now + unusedIntervalMs),
    }[demand];
    if (dueAt >= this.#timerDueAt) return;
    this.cancel();
    if (demand === 'shown' && dueAt <= now) return this.#sendAndThrottle();
    this.#timerDueAt = dueAt;
    this.#timer = setTimeout(() => this.#sendAndThrottle(), dueAt - now);
  }

  cancel(): void {
    clearTimeout(this.#timer);
    this.#timerDueAt = Number.POSITIVE_INFINITY;
  }

  #sendAndThrottle(): void {
    const startedAt = performance.now();
    this.#timerDueAt = Number.POSITIVE_INFINITY;
    this.#throttledUntil = startedAt + frameMs;
    this.send();
    // Building the view of a large lab can take longer than a frame. Pause after it, so that the event loop has time to
    // read the nodes' responses.
    const elapsedMs = performance.now() - startedAt;
    const pauseMs = Math.min(2 * elapsedMs, maxPauseMs);
    this.#throttledUntil = Math.max(this.#throttledUntil, startedAt + elapsedMs + pauseMs);
  }
}
