import type { Millis } from '../../../../../shared/model/observed.ts';
import type { Quote } from '../../../../../shared/model/quote.ts';
import type { NorthdBacklog } from './backlog.ts';

/**
 * The log is searched for a limited time after each change of the Northbound. The maximum age of a line that counts
 * allows for the log being read only every 5 s.
 */
const windowsMs = { searchAfterChange: 12_000, maxLineAge: 7000 } as const;

/**
 * Detects a northd whose transactions all fail, e.g. because the Southbound lacks a table. northd retries at once and
 * logs each failure, so its log is only read at the initial poll, after a change, and while the failures continue.
 */
export class FailedCommitDetector {
  #revision: unknown = null;
  #searchEndsAt: Millis = 0;

  /**
   * If northd has recently logged a failed commit, returns that as the reason why it is behind. Otherwise returns null.
   * @param revision any value that changes with the Northbound
   * @param findInLog searches the log of the active northd
   */
  check(
    now: Millis,
    revision: unknown,
    findInLog: (patterns: readonly RegExp[]) => Quote | null,
  ): NorthdBacklog | null {
    if (revision !== this.#revision) this.#searchEndsAt = now + windowsMs.searchAfterChange;
    this.#revision = revision;
    const shouldSearch = now <= this.#searchEndsAt;
    const failedAt = shouldSearch ? findInLog([/OVNSB commit failed/])?.log?.at : undefined;
    if (failedAt === undefined || now - failedAt > windowsMs.maxLineAge) return null;
    this.#searchEndsAt = now + windowsMs.searchAfterChange;
    return { changeId: 'failed commits', description: 'its commits keep failing' };
  }
}
