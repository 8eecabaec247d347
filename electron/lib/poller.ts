import { fullPace, type Pace } from './pace.ts';

/**
 * Runs a poll again and again, and never two at once. Its timer does not keep the process running.
 */
export class Poller {
  readonly #closed = new AbortController();
  #stopTimer: () => void = () => {};
  #isPolling = false;
  #isRequested = false;

  /**
   * @param poll resolves to the pause before the next poll in ms, or to null for none until one is requested. Its
   *   signal aborts when the poller is closed
   * @param onPolled called after each poll, unless the poller is closed
   * @param pace may lengthen the pauses
   */
  constructor(
    private readonly poll: (signal: AbortSignal) => Promise<number | null>,
    private readonly onPolled: () => void = () => {},
    private readonly pace: Pace = fullPace,
  ) {}

  get isPolling(): boolean {
    return this.#isPolling;
  }

  /** Whether another poll follows the one in progress at once. */
  get isRequested(): boolean {
    return this.#isRequested;
  }

  get isClosed(): boolean {
    return this.#closed.signal.aborted;
  }

  /** Polls now, or again after the poll that is in progress. */
  request(): void {
    if (this.#isPolling) this.#isRequested = true;
    else if (!this.#closed.signal.aborted) void this.#run();
  }

  /** Polls after a pause, in place of any poll that is scheduled. */
  schedule(pauseMs: number): void {
    this.#stopTimer();
    this.#stopTimer = this.pace.after(pauseMs, () => this.request());
  }

  close(): void {
    this.#closed.abort();
    this.#stopTimer();
  }

  async #run(): Promise<void> {
    const { signal } = this.#closed;
    this.#stopTimer();
    [this.#isPolling, this.#isRequested] = [true, false];
    const pauseMs = await this.poll(signal).finally(() => (this.#isPolling = false));
    if (signal.aborted) return;
    if (pauseMs !== null) this.schedule(pauseMs);
    this.onPolled();
    if (this.#isRequested && !this.#isPolling) this.request();
  }
}
