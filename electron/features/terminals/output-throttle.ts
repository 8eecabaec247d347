/** The token bucket. Its refill rate amounts to about two screens of text per frame. */
const tokenBucket = { capacityBytes: 256 * 1024, refillBytesPerMs: 1024 } as const;

/** The duration of one display frame. Throttling ends after a frame without output. */
const frameMs = 16;

/**
 * A rate limiter that detects when a terminal's output comes faster than anybody can read it. The terminal can then
 * hold the output back, and drop whatever would scroll out of the scrollback anyway. Drawing all of it would take more
 * processor time than producing it does.
 */
export class OutputThrottle {
  #remainingBytes: number = tokenBucket.capacityBytes;
  #refilledAt = performance.now();
  #frameTimer: NodeJS.Timeout | null = null;
  #hasNewOutput = false;

  /** @param onFrame called when output that was held back may be shown */
  constructor(private readonly onFrame: () => void) {}

  /** Whether output should wait for the next frame. */
  get isThrottling(): boolean {
    return this.#frameTimer !== null && this.#remainingBytes <= 0;
  }

  /** Call this when the program has printed something. */
  recordArrival(): void {
    if (this.#frameTimer === null) this.#startFrame();
    else this.#hasNewOutput = true;
  }

  recordShown(byteCount: number): void {
    // A chunk can exceed the remaining bytes. The debt is capped at one frame's refill, so that a burst does not delay
    // later output.
    this.#remainingBytes = Math.max(-frameMs * tokenBucket.refillBytesPerMs, this.#remainingBytes - byteCount);
  }

  /**
   * Refills the bucket for the elapsed time, and starts a frame's timer. Frames continue for as long as output arrives.
   */
  #startFrame(): void {
    const now = performance.now();
    this.#remainingBytes = Math.min(
      tokenBucket.capacityBytes,
      this.#remainingBytes + (now - this.#refilledAt) * tokenBucket.refillBytesPerMs,
    );
    this.#refilledAt = now;
    this.#hasNewOutput = false;
    this.#frameTimer = setTimeout(() => {
      this.#frameTimer = null;
      if (this.#hasNewOutput) this.#startFrame();
      this.onFrame();
    }, frameMs);
  }
}
