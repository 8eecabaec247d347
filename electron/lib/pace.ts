import { nodeTimers } from './node-timers.ts';

const timesMs = {
  /** The pause between two rounds. With the timeout of a status poll, a lost quorum is still noticed within 15 s. */
  roundPause: 8000,
  /** The same while most polls are slow, since each further poll would add to the load. */
  slowRoundPause: 24_000,
  /** A poll that has not ended after this time is slow. */
  slowPoll: 1000,
  /** A poll waits one round for each such part of its interval, so the polls of a status take part in every round. */
  intervalPerRound: 2000,
  /** How long the full pace lasts after a change, so that its consequences are seen as they happen. */
  hurry: 10_000,
  /** A poll of a silent node never ends. By this time, views show that node as unobserved, or its server as failed. */
  catchUp: 4000,
} as const;

/** A routine poll. If it returns a promise, {@link Pace.isCatchingUp} waits for that, and its duration is measured. */
type Poll = () => Promise<void> | void;

/**
 * Decides when the routine polls of one lab run. At the full pace, each runs after its own interval. At the reduced
 * pace, polls that are due are held, and run together in *rounds*, so that their responses describe the same moment.
 */
export class Pace {
  readonly #held = new Set<{ readonly poll: Poll; roundsLeft: number }>();
  #isReduced = false;
  #isHolding = false;
  #hurriesUntil = 0;
  /** Null unless the pace is catching up. */
  #stopCatchUpTimer: (() => void) | null = null;
  /** Counts the polls that were held: those in progress, and those that have ended since the last round began. */
  readonly #released = { running: 0, ended: 0 };
  #stopTimer: () => void = () => {};

  /** @param onCaughtUp called when {@link isCatchingUp} has become false */
  constructor(private readonly onCaughtUp: () => void = () => {}) {}

  /** True after a return to the full pace, until the polls that were held have ended. Results may be old until then. */
  get isCatchingUp(): boolean {
    return this.#stopCatchUpTimer !== null;
  }

  /** How much older than at the full pace a result can be now, if its poll waits for up to two rounds. */
  get maxDelayMs(): number {
    return this.#isHolding || this.isCatchingUp ? 2 * (timesMs.slowPoll + timesMs.slowRoundPause) : 0;
  }

  /**
   * Runs a poll after an interval, or later if it is held. An interval of 0 is never held.
   * @returns a function that cancels the poll
   */
  after(intervalMs: number, poll: Poll): () => void {
    const entry = { poll, roundsLeft: Math.ceil(intervalMs / timesMs.intervalPerRound) };
    const stopTimer = nodeTimers.after(intervalMs, () => {
      if (this.#isHolding && entry.roundsLeft > 0) this.#held.add(entry);
      else void poll();
    });
    return () => {
      stopTimer();
      this.#held.delete(entry);
    };
  }

  /** Chooses the reduced or the full pace. The reduced one begins as after {@link hurry}. */
  setReduced(isReduced: boolean): void {
    if (isReduced === this.#isReduced) return;
    this.#isReduced = isReduced;
    this.#stopHolding();
    this.hurry();
  }

  /**
   * Runs the held polls at once, and keeps the full pace for a while, because something has changed.
   * @param extraMs by how much that while is longer than usual
   */
  hurry(extraMs = 0): void {
    if (!this.#isReduced) return;
    this.#stopHolding();
    this.#hurriesUntil = Math.max(this.#hurriesUntil, performance.now() + timesMs.hurry + extraMs);
    this.#stopTimer = nodeTimers.after(this.#hurriesUntil - performance.now(), () => {
      this.#isHolding = true;
      this.#stopTimer = nodeTimers.after(timesMs.roundPause, () => this.#runRound());
    });
  }

  #stopHolding(): void {
    this.#stopTimer();
    if (!this.#isHolding) return;
    this.#isHolding = false;
    this.#stopCatchUpTimer ??= nodeTimers.after(timesMs.catchUp, () => this.#endCatchUp());
    // Deferred, because the caller may be building a view, which a poll must not change halfway.
    queueMicrotask(() => {
      this.#release(Number.POSITIVE_INFINITY);
      if (this.#released.running === 0) this.#endCatchUp();
    });
  }

  #endCatchUp(): void {
    if (this.#stopCatchUpTimer === null) return;
    this.#stopCatchUpTimer();
    this.#stopCatchUpTimer = null;
    this.onCaughtUp();
  }

  #runRound(): void {
    this.#released.ended = 0;
    this.#stopTimer = nodeTimers.after(timesMs.slowPoll, () => {
      const isSlow = this.#released.running > this.#released.ended;
      this.#stopTimer = nodeTimers.after(isSlow ? timesMs.slowRoundPause : timesMs.roundPause, () => this.#runRound());
    });
    this.#release(1);
  }

  /** Runs the held polls that have to wait for no more than this many rounds. */
  #release(rounds: number): void {
    for (const entry of this.#held) {
      entry.roundsLeft -= rounds;
      if (entry.roundsLeft > 0) continue;
      this.#held.delete(entry);
      const running = entry.poll();
      if (running === undefined) continue;
      this.#released.running++;
      void running.finally(() => {
        this.#released.running--;
        this.#released.ended++;
        if (this.#released.running + this.#held.size === 0) this.#endCatchUp();
      });
    }
  }
}

/** The pace of polls that belong to no watched lab. It is never reduced. */
export const fullPace: Pace = new Pace();
