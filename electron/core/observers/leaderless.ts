import type { Millis } from '../../../shared/model/observed.ts';

/** Tracks since when a database has been without a leader. The time before its first leader does not count. */
export class LeaderlessTimer {
  #hadLeader = false;
  #since: Millis | null = null;

  /** Null while there is a leader, and before the first one. */
  get since(): Millis | null {
    return this.#since;
  }

  /** Records an observation. @param hasLeader whether there is a leader now */
  record(hasLeader: boolean, now: Millis): void {
    this.#hadLeader ||= hasLeader;
    if (hasLeader) this.#since = null;
    else if (this.#hadLeader) this.#since ??= now;
  }
}
