import type { Millis } from '../../../shared/model/observed.ts';
import { nodeTimers } from '../../lib/node-timers.ts';

/** How long a busy machine or a starting server can take to respond. */
const slowResponseMs = 10_000;

/**
 * The base class for sources that poll a server in a node. A subclass starts the loop by calling `poll`. Each round
 * runs `pollOnce`, then `afterPoll`, and then waits for `getPollIntervalMs`. There is at most one poll at a time, and
 * none while the source is frozen (its node is paused) or closed.
 */
export abstract class PolledSource {
  #answers = false;
  #hasPolled = false;
  #isPolling = false;
  #frozen = false;
  #closed = false;
  #lastAnswerAt: Millis | null = null;
  #stopTimer: () => void = () => {};
  #lastResultJson: string | null = null;
  readonly #openedAt: Millis;

  constructor(private readonly now: () => Millis) {
    this.#openedAt = now();
  }

  get answers(): boolean {
    return this.#answers;
  }

  /** True until the initial poll has finished. */
  get asking(): boolean {
    return !this.#hasPolled;
  }

  /** True once callers that wait for a complete view need not wait for this source. */
  get settled(): boolean {
    return !this.asking;
  }

  /** When the server last responded; kept while it does not respond. */
  get lastAnswerAt(): Millis | null {
    return this.#lastAnswerAt;
  }

  /**
   * Called when the engine has paused or resumed the node. Polling stops meanwhile, or the node would receive all
   * requests at once when it is resumed.
   */
  freeze(frozen: boolean): void {
    if (frozen === this.#frozen) return;
    this.#frozen = frozen;
    this.#stopTimer();
    if (frozen) {
      this.#answers = false;
      // Views show the server as unresponsive from here on, so the next result is a change in any case.
      this.#lastResultJson = null;
    } else void this.poll();
  }

  /** Called when the node has stopped, or was replaced. The last known values are kept. */
  close(): void {
    this.#closed = true;
    this.#answers = false;
    this.#stopTimer();
  }

  /**
   * Queries the server once, and calls {@link recordResponse} or {@link recordNoResponse}. Only rejects for bugs in
   * Quorate.
   */
  protected abstract pollOnce(): Promise<void>;

  /** Returns the time until the next poll. */
  protected abstract getPollIntervalMs(): number;

  /** Called after each poll, successful or not, unless the node is paused or the source is closed by then. */
  protected abstract afterPoll(): void;

  protected get closed(): boolean {
    return this.#closed;
  }

  /** Neither paused nor closed. */
  protected get open(): boolean {
    return !this.#frozen && !this.#closed;
  }

  /**
   * True if the server does not respond, but may merely be slow: less than `slowResponseMs` has passed since its last
   * response, or since the source was opened.
   */
  protected get mayBeSlow(): boolean {
    const unresponsiveSince = this.#lastAnswerAt ?? this.#openedAt;
    return this.open && !this.#answers && this.now() - unresponsiveSince < slowResponseMs;
  }

  /** True while a poll is in progress. */
  protected get isPollInProgress(): boolean {
    return this.#isPolling;
  }

  /** Whether these values differ from those of the last call, compared as JSON. */
  protected hasResultChanged(...values: readonly unknown[]): boolean {
    const before = this.#lastResultJson;
    this.#lastResultJson = JSON.stringify(values);
    return this.#lastResultJson !== before;
  }

  /** Records that the server has responded. */
  protected recordResponse(): void {
    // A response that arrives after the node was paused or stopped does not mean that the server responds now.
    this.#answers = this.open;
    this.#lastAnswerAt = this.now();
  }

  /** Records that the server has not responded. */
  protected recordNoResponse(): void {
    this.#answers = false;
  }

  /** Polls now, unless a poll is in progress. */
  protected async poll(): Promise<void> {
    if (this.#isPolling || !this.open) return;
    this.#isPolling = true;
    this.#stopTimer();
    try {
      await this.pollOnce();
    } finally {
      this.#isPolling = false;
    }
    this.#hasPolled = true;
    if (!this.open) return;
    this.afterPoll();
    this.pollLater();
  }

  /** Schedules the next poll after {@link getPollIntervalMs}, replacing any earlier schedule. */
  protected pollLater(): void {
    this.#stopTimer();
    if (this.open && !this.#isPolling)
      this.#stopTimer = nodeTimers.after(this.getPollIntervalMs(), () => void this.poll());
  }
}
