/** One frame of a screen. The first of several changes is sent immediately, the others together after this time. */
const frameMs = 16;
/** The longest pause after a view that was slow to build. */
const maxPauseMs = 200;
/**
 * The interval between views that no watcher uses. They are still built, since they start probes and time how long a
 * problem persists.
 */
const unusedIntervalMs = 100;

/**
 * How the next view is used. `shown`: watchers follow every change. `awaited`: a watcher waits for just this one.
 * `unused`: all watchers will skip it.
 */
export type ViewDemand = 'shown' | 'awaited' | 'unused';

/** Throttles how often a lab's view is built and sent. */
export class ViewThrottle {
  #timer: NodeJS.Timeout | undefined;
  #dueAt = Number.POSITIVE_INFINITY;
  /** The earliest time for the next `shown` view. */
  #earliestShownAt = Number.NEGATIVE_INFINITY;

  constructor(private readonly send: () => void) {}

  /** Schedules the next view after a change, unless one is already due earlier. */
  schedule(demand: ViewDemand): void {
    const now = performance.now();
    const dueAt = {
      shown: this.#earliestShownAt,
      awaited: now,
      unused: Math.max(this.#earliestShownAt, now + unusedIntervalMs),
    }[demand];
    if (dueAt >= this.#dueAt) return;
    this.cancel();
    if (demand === 'shown' && dueAt <= now) return this.#send();
    this.#dueAt = dueAt;
    this.#timer = setTimeout(() => this.#send(), dueAt - now);
  }

  cancel(): void {
    clearTimeout(this.#timer);
    this.#dueAt = Number.POSITIVE_INFINITY;
  }

  #send(): void {
    const startedAt = performance.now();
    this.#dueAt = Number.POSITIVE_INFINITY;
    this.#earliestShownAt = startedAt + frameMs;
    this.send();
    // The view of a large lab can take longer than a frame. Pause after it, so that the nodes' responses are still read
    // in time.
    const elapsedMs = performance.now() - startedAt;
    this.#earliestShownAt = Math.max(
      this.#earliestShownAt,
      startedAt + elapsedMs + Math.min(2 * elapsedMs, maxPauseMs),
    );
  }
}
