/**
 * Milliseconds, one frame of a screen. The first of several changes is sent immediately, the others together after this
 * time.
 */
const frame = 16;
/** Most milliseconds that the next view waits after a slow one. */
const longestRest = 200;
/**
 * Milliseconds between views that nobody uses. They are still made, since they start probes and time how long a problem
 * lasts.
 */
const unusedFrame = 100;

/**
 * What the next view is for. `shown`: watchers follow every change. `awaited`: a watcher waits for just this one.
 * `unused`: all will skip it.
 */
export type ViewUse = 'shown' | 'awaited' | 'unused';

/** Decides when the next view of a lab is made. */
export class ViewPace {
  #timer: NodeJS.Timeout | undefined;
  #dueAt = Number.POSITIVE_INFINITY;
  /** The earliest time for the next view that is shown. */
  #nextAt = Number.NEGATIVE_INFINITY;

  constructor(private readonly send: () => void) {}

  changed(use: ViewUse): void {
    const now = performance.now();
    const dueAt = { shown: this.#nextAt, awaited: now, unused: Math.max(this.#nextAt, now + unusedFrame) }[use];
    if (dueAt >= this.#dueAt) return;
    this.cancel();
    if (use === 'shown' && dueAt <= now) return this.#send();
    this.#dueAt = dueAt;
    this.#timer = setTimeout(() => this.#send(), dueAt - now);
  }

  cancel(): void {
    clearTimeout(this.#timer);
    this.#dueAt = Number.POSITIVE_INFINITY;
  }

  #send(): void {
    const begun = performance.now();
    this.#dueAt = Number.POSITIVE_INFINITY;
    this.#nextAt = begun + frame;
    this.send();
    // The view of a large lab can take longer than a frame. Answers of the nodes must still be read in time.
    const took = performance.now() - begun;
    this.#nextAt = Math.max(this.#nextAt, begun + took + Math.min(2 * took, longestRest));
  }
}
