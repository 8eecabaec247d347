import type { LabView, PastView } from '../../../shared/model/lab.ts';
import type { Millis } from '../../../shared/model/observed.ts';

/** Characters kept per lab, enough for about 600 changes of a lab with five nodes. The oldest are dropped first. */
const pastLimit = 8 * 1024 * 1024;

interface Kept {
  readonly at: Millis;
  /** The view as JSON. Null if the lab was not observed from this moment on. */
  readonly text: string | null;
}

/** Properties that change all the time. `figures` are not stored, because each value was only valid for a moment. */
const ages: ReadonlySet<string> = new Set(['at', 'observedAt']);
const figures: ReadonlySet<string> = new Set(['usage', 'index', 'log', 'notCommitted', 'lag']);

/**
 * The history of one lab's views, to show the lab as it was at a moment. A view is only stored if it differs in more
 * than ages and figures, and is valid until the next one. For times without observation there is no view.
 */
export class PastViews {
  readonly #kept: Kept[] = [];
  #size = 0;
  #last: string | null = null;

  /** @param limit in characters of JSON */
  constructor(private readonly limit = pastLimit) {}

  /** @param since if it is earlier than other views, this one hides them */
  keep(view: LabView, since = view.at): void {
    const fingerprint = JSON.stringify(view, (key, value: unknown) =>
      ages.has(key) || figures.has(key) ? undefined : value,
    );
    if (fingerprint === this.#last) return;
    this.#last = fingerprint;
    const text = JSON.stringify(view, (key, value: unknown) => (figures.has(key) ? null : value));
    while ((this.#kept.at(-1)?.at ?? since) > since) this.#size -= this.#kept.pop()?.text?.length ?? 0;
    this.#push({ at: since, text });
  }

  /** Marks the end of observation. */
  pause(at: Millis): void {
    this.#last = null;
    if (this.#kept.length > 0) this.#push({ at, text: null });
  }

  /** @param now until when the last view is valid */
  at(moment: Millis, now: Millis): PastView {
    const next = this.#kept.findIndex((kept) => kept.at > moment);
    const kept = this.#kept[(next === -1 ? this.#kept.length : next) - 1];
    const until = this.#kept[next]?.at ?? now;
    if (kept === undefined) return { view: null, from: null, until };
    return { view: kept.text === null ? null : (JSON.parse(kept.text) as LabView), from: kept.at, until };
  }

  #push(kept: Kept): void {
    this.#kept.push(kept);
    this.#size += kept.text?.length ?? 0;
    while (this.#size > this.limit && this.#kept.length > 1) this.#size -= this.#kept.shift()?.text?.length ?? 0;
  }
}
