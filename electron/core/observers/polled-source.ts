import type { Millis } from '../../../shared/model/observed.ts';
import { fullPace, type Pace } from '../../lib/pace.ts';

/** How long a busy machine or a starting server can take to respond. */
const slowResponseMs = 10_000;

/**
 * The base class for sources that poll a server in a node. A subclass starts the loop by calling `poll`. Each round
 * runs `pollOnce`, then `afterPoll`, and then waits for `getPollIntervalMs`. There is at most one poll at a time, and
 * none while the node is paused or the source is closed.
 */
export abstract class PolledSource {
  #answers = false;
  #hasPolled = false;
  #isPolling = false;
  #isPaused = false;
  #isClosed = false;
  #lastResponseAt: Millis | null = null;
  #stopTimer: () => void = () => {};
  #lastResultJson: string | null = null;
  readonly #createdAt: Millis;

  constructor(
    private readonly now: () => Millis,
    private readonly pace: Pace = fullPace,
  ) {
    this.#createdAt = now();
  }

  get answers(): boolean {
    return this.#answers;
  }

  /** True until the initial poll has finished. */
  get asking(): boolean {
    return !this.#hasPolled;
  }

  /**
   * True once the initial poll has finished, so that a caller who waits for a complete view need not wait for this
   * source.
   */
  get settled(): boolean {
    return !this.asking;
  }

  /** When the server last responded, or null if it never has. */
  get lastAnswerAt(): Millis | null {
    return this.#lastResponseAt;
  }

  /**
   * Called when the engine has paused or resumed the node. A paused node is not polled, because it would receive all
   * requests at once when it is resumed.
   */
  setPaused(isPaused: boolean): void {
    if (isPaused === this.#isPaused) return;
    this.#isPaused = isPaused;
    this.#stopTimer();
    if (isPaused) {
      this.#answers = false;
      // Views show the server as unresponsive from here on, so the next result must count as a change.
      this.#lastResultJson = null;
    } else void this.poll();
  }

  /** Called when the node has stopped, or was replaced. The last known values are kept. */
  close(): void {
    this.#isClosed = true;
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
    return this.#isClosed;
  }

  /** Whether the node is not paused and the source is not closed. */
  protected get isActive(): boolean {
    return !this.#isPaused && !this.#isClosed;
  }

  /**
   * True if the server does not respond, but may merely be slow: less than `slowResponseMs` has passed since its last
   * response, or since the source was created.
   */
  protected get mayBeSlow(): boolean {
    const unresponsiveSince = this.#lastResponseAt ?? this.#createdAt;
    return this.isActive && !this.#answers && this.now() - unresponsiveSince < slowResponseMs;
  }

  /** True while a poll is in progress. */
  protected get isPollInProgress(): boolean {
    return this.#isPolling;
  }

  /** Whether these values differ from those of the last call, compared as JSON. */
  protected hasResultChanged(...values: readonly unknown[]): boolean {
    const previousJson = this.#lastResultJson;
    this.#lastResultJson = JSON.stringify(values);
    return this.#lastResultJson !== previousJson;
  }

  /** Records that the server has responded. */
  protected recordResponse(): void {
    // A response that arrives after the node was paused or stopped does not mean that the server responds now.
    this.#answers = this.isActive;
    this.#lastResponseAt = this.now();
  }

  /** Records that the server has not responded. */
  protected recordNoResponse(): void {
    this.#answers = false;
  }

  /** Polls now, unless a poll is in progress. */
  protected async poll(): Promise<void> {
    if (this.#isPolling || !this.isActive) return;
    this.#isPolling = true;
    this.#stopTimer();
    try {
      await this.pollOnce();
    } finally {
      this.#isPolling = false;
    }
    this.#hasPolled = true;
    if (!this.isActive) return;
    this.afterPoll();
    this.scheduleNextPoll();
  }

  /** Schedules the next poll after {@link getPollIntervalMs}, replacing any earlier schedule. */
  protected scheduleNextPoll(): void {
    this.#stopTimer();
    if (this.isActive && !this.#isPolling)
      this.#stopTimer = this.pace.after(this.getPollIntervalMs(), () => this.poll());
  }
}
