import type { Timers } from '../../../../../shared/ovsdb/session.ts';
import type { NorthdBacklog } from './backlog.ts';

/** The time in which a working northd applies a change. */
const confirmationMs = 400;

/**
 * Holds a backlog back until the node that reports the Southbound has been heard for a moment. The two databases can be
 * read through different nodes, and a slow channel to that one would look like a slow northd.
 */
export class BacklogCheck {
  #confirmedChangeId: string | null = null;
  #pending: { readonly changeId: string; readonly timers: Timers; readonly cancel: () => void } | null = null;

  constructor(private readonly onConfirmed: () => void) {}

  get waiting(): boolean {
    return this.#pending !== null;
  }

  /** Returns the backlog if it is confirmed. @param timers those of the node that reports the Southbound */
  filter(backlog: NorthdBacklog | null, timers: Timers): NorthdBacklog | null {
    const changeId = backlog?.changeId;
    if (this.#pending?.changeId !== changeId || this.#pending?.timers !== timers) this.close();
    if (changeId === undefined || changeId === this.#confirmedChangeId) return backlog;
    const confirm = () => {
      this.#confirmedChangeId = changeId;
      this.#pending = null;
      this.onConfirmed();
    };
    this.#pending ??= { changeId, timers, cancel: timers.after(confirmationMs, confirm) };
    return null;
  }

  close(): void {
    this.#pending?.cancel();
    this.#pending = null;
  }
}
