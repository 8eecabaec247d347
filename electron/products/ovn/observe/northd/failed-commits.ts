import type { Millis } from '../../../../../shared/model/observed.ts';
import type { Quote } from '../../../../../shared/model/quote.ts';
import type { NorthdBacklog } from './backlog.ts';

/**
 * `watch`: how long the log is searched after a change of the Northbound. `fresh`: the maximum age of a line that
 * counts, given that the log is read every 5 s.
 */
const windowsMs = { watch: 12_000, fresh: 7000 } as const;

/**
 * Detects a northd whose transactions all fail, e.g. because the Southbound lacks a table. northd retries at once and
 * logs each failure, so its log is only read at the initial poll, after a change, and while the failures continue.
 */
export class FailedCommitDetector {
  #revision: unknown = null;
  #watchEndsAt: Millis = 0;

  /**
   * Returns a backlog if northd has recently logged a failed commit, otherwise null.
   * @param revision any value that changes with the Northbound
   * @param find searches the log of the active northd
   */
  check(now: Millis, revision: unknown, find: (patterns: readonly RegExp[]) => Quote | null): NorthdBacklog | null {
    if (revision !== this.#revision) this.#watchEndsAt = now + windowsMs.watch;
    this.#revision = revision;
    const failedAt = now <= this.#watchEndsAt ? find([/OVNSB commit failed/])?.log?.at : undefined;
    if (failedAt === undefined || now - failedAt > windowsMs.fresh) return null;
    this.#watchEndsAt = now + windowsMs.watch;
    return { key: 'failed commits', description: 'its commits keep failing' };
  }
}
