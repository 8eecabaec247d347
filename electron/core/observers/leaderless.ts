import type { Millis } from '../../../shared/model/observed.ts';

/** Since when a database has been without a leader. Before the first leader there is nothing to report. */
export class Leaderless {
  #hadLeader = false;
  #since: Millis | null = null;

  /** Null while there is a leader, and before the first one. */
  get since(): Millis | null {
    return this.#since;
  }

  /** @param leads whether there is a leader now */
  see(leads: boolean, now: Millis): void {
    this.#hadLeader ||= leads;
    if (leads) this.#since = null;
    else if (this.#hadLeader) this.#since ??= now;
  }
}
