/**
 * Bytes that are shown without delay, however fast they come, and how many more per millisecond: about two screens for
 * each frame.
 */
const allowed = { atOnce: 256 * 1024, perMs: 1024 } as const;

/** Milliseconds, one frame of a screen. A flood is over after this time without output. */
const frame = 16;

/**
 * Tells when output comes faster than anybody can read it. It can then wait until most of it has scrolled out of the
 * history: drawing it would take more processor time than the program and the engine need together.
 */
export class Pace {
  #left: number = allowed.atOnce;
  #countedAt = performance.now();
  #timer: NodeJS.Timeout | null = null;
  #hasNew = false;

  /** @param onFrame called when output that had to wait may be shown */
  constructor(private readonly onFrame: () => void) {}

  /** Whether output should wait for the next frame. */
  get holds(): boolean {
    return this.#timer !== null && this.#left <= 0;
  }

  /** To be called when the program has printed something. */
  arrived(): void {
    if (this.#timer === null) this.#nextFrame();
    else this.#hasNew = true;
  }

  shown(bytes: number): void {
    // A piece can be larger than what was left. The end of a flood must not delay the next output.
    this.#left = Math.max(-frame * allowed.perMs, this.#left - bytes);
  }

  #nextFrame(): void {
    const now = performance.now();
    this.#left = Math.min(allowed.atOnce, this.#left + (now - this.#countedAt) * allowed.perMs);
    this.#countedAt = now;
    this.#hasNew = false;
    this.#timer = setTimeout(() => {
      this.#timer = null;
      if (this.#hasNew) this.#nextFrame();
      this.onFrame();
    }, frame);
  }
}
