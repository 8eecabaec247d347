import type { Millis } from '../../../../../shared/model/observed.ts';
import type { Quote } from '../../../../../shared/model/quote.ts';
import type { Backlog } from './backlog.ts';

/** In ms. `watch`: after a change of the Northbound. `fresh`: a line still counts; the log is read every 5 s. */
const times = { watch: 12_000, fresh: 7000 } as const;

/**
 * Finds a northd whose transactions all fail, e.g. for lack of a table. It repeats them at once and logs each failure,
 * so its log is only read at the first look, after a change, and while that goes on.
 */
export class FailedCommits {
  #revision: unknown = null;
  #until: Millis = 0;

  /** @param revision changes with the Northbound @param find reads the log of the active northd */
  look(now: Millis, revision: unknown, find: (patterns: readonly RegExp[]) => Quote | null): Backlog | null {
    if (revision !== this.#revision) this.#until = now + times.watch;
    this.#revision = revision;
    const at = now <= this.#until ? find([/OVNSB commit failed/])?.log?.at : undefined;
    if (at === undefined || now - at > times.fresh) return null;
    this.#until = now + times.watch;
    return { key: 'failed commits', words: 'its commits keep failing' };
  }
}
