import type { Millis } from '../../../shared/model/observed.ts';
import { nodeTimers } from '../../lib/node-timers.ts';

/** Milliseconds without a response that a busy machine or a starting server can take. */
const slowest = 10_000;

/**
 * A source in a node that is polled, because it does not push everything it knows. There is one question at a time, and
 * none while the node is paused or after `close`.
 */
export abstract class PolledSource {
  #answers = false;
  #tried = false;
  #underWay = false;
  #frozen = false;
  #closed = false;
  #lastAnswerAt: Millis | null = null;
  #stopTimer: () => void = () => {};
  #reported: string | null = null;
  readonly #openedAt: Millis;

  constructor(private readonly now: () => Millis) {
    this.#openedAt = now();
  }

  get answers(): boolean {
    return this.#answers;
  }

  /** The first question has not ended. */
  get asking(): boolean {
    return !this.#tried;
  }

  /** Whoever waits for a complete view need not wait for this source. */
  get settled(): boolean {
    return !this.asking;
  }

  /** When it last answered; kept while it does not respond. */
  get lastAnswerAt(): Millis | null {
    return this.#lastAnswerAt;
  }

  /**
   * The engine has paused or resumed the node. A paused node would receive all questions at once when it is resumed.
   */
  freeze(frozen: boolean): void {
    if (frozen === this.#frozen) return;
    this.#frozen = frozen;
    this.#stopTimer();
    if (frozen) {
      this.#answers = false;
      // Views show from now on that it does not respond, so the next result is news in any case.
      this.#reported = null;
    } else void this.poll();
  }

  /** The node has stopped, or was replaced. The last known values are kept. */
  close(): void {
    this.#closed = true;
    this.#answers = false;
    this.#stopTimer();
  }

  /** Asks once, and calls {@link heard} or {@link silent}. Only rejects for bugs in Quorate. */
  protected abstract ask(): Promise<void>;

  /** Milliseconds until the next question. */
  protected abstract pause(): number;

  /** Called after each question, answered or not, except if the node is paused or the source is closed by then. */
  protected abstract asked(): void;

  protected get closed(): boolean {
    return this.#closed;
  }

  /** Neither paused nor closed. */
  protected get open(): boolean {
    return !this.#frozen && !this.#closed;
  }

  /** It does not respond, but has not been silent for long. */
  protected get mayBeSlow(): boolean {
    return this.open && !this.#answers && this.now() - (this.#lastAnswerAt ?? this.#openedAt) < slowest;
  }

  /** A question has not ended. */
  protected get underWay(): boolean {
    return this.#underWay;
  }

  /** Whether these values differ from those of the last call, compared as JSON. */
  protected isNews(...values: readonly unknown[]): boolean {
    const before = this.#reported;
    this.#reported = JSON.stringify(values);
    return this.#reported !== before;
  }

  /** Records an answer. */
  protected heard(): void {
    this.#answers = this.open;
    this.#lastAnswerAt = this.now();
  }

  /** Records that there was no answer. */
  protected silent(): void {
    this.#answers = false;
  }

  /** Asks now, unless a question has not ended. */
  protected async poll(): Promise<void> {
    if (this.#underWay || !this.open) return;
    this.#underWay = true;
    this.#stopTimer();
    try {
      await this.ask();
    } finally {
      this.#underWay = false;
    }
    this.#tried = true;
    if (!this.open) return;
    this.asked();
    this.pollLater();
  }

  /** Schedules the next question after {@link pause}, instead of the time that was set before. */
  protected pollLater(): void {
    this.#stopTimer();
    if (this.open && !this.#underWay) this.#stopTimer = nodeTimers.after(this.pause(), () => void this.poll());
  }
}
