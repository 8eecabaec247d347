/**
 * The token bucket. `atOnce` is its capacity: the bytes that are shown without delay, however fast they come. `perMs`
 * is its refill rate, which amounts to about two screens of text per frame.
 */
const budgetBytes = { atOnce: 256 * 1024, perMs: 1024 } as const;

/** The duration of one display frame. A flood is over after this time without output. */
const frameMs = 16;

/**
 * A rate limiter that detects when a terminal's output comes faster than anybody can read it. The terminal can then
 * hold the output back, and drop whatever would scroll out of the scrollback anyway. Drawing all of it would take more
 * processor time than producing it does.
 */
export class OutputThrottle {
  #remainingBytes: number = budgetBytes.atOnce;
  #refilledAt = performance.now();
  #timer: NodeJS.Timeout | null = null;
  #hasNewOutput = false;

  /** @param onFrame called when output that was held back may be shown */
  constructor(private readonly onFrame: () => void) {}

  /** Whether output should wait for the next frame. */
  get isThrottling(): boolean {
    return this.#timer !== null && this.#remainingBytes <= 0;
  }

  /** Call this when the program has printed something. */
  recordArrival(): void {
    if (this.#timer === null) this.#nextFrame();
    else this.#hasNewOutput = true;
  }

  recordShown(byteCount: number): void {
    // A piece can exceed the remaining budget. The debt is capped at one frame, so that the end of a flood does not
    // delay the next output.
    this.#remainingBytes = Math.max(-frameMs * budgetBytes.perMs, this.#remainingBytes - byteCount);
  }

  /**
   * Refills the budget for the elapsed time, and starts a frame's timer. Frames continue for as long as output arrives.
   */
  #nextFrame(): void {
    const now = performance.now();
    this.#remainingBytes = Math.min(
      budgetBytes.atOnce,
      this.#remainingBytes + (now - this.#refilledAt) * budgetBytes.perMs,
    );
    this.#refilledAt = now;
    this.#hasNewOutput = false;
    this.#timer = setTimeout(() => {
      this.#timer = null;
      if (this.#hasNewOutput) this.#nextFrame();
      this.onFrame();
    }, frameMs);
  }
}
