import type { LabView, PastView } from '../../../shared/model/lab.ts';
import type { Millis } from '../../../shared/model/observed.ts';

/**
 * The characters of JSON stored per lab, enough for about 600 changes of a lab with five nodes. The oldest are dropped
 * first.
 */
const maxStoredChars = 8 * 1024 * 1024;

interface StoredView {
  readonly at: Millis;
  /** The view as JSON. Null if the lab was not observed from this moment on. */
  readonly text: string | null;
}

/**
 * Properties that change all the time. The `metricKeys` are not stored, because each value was only valid for a moment.
 */
const timestampKeys: ReadonlySet<string> = new Set(['at', 'observedAt']);
const metricKeys: ReadonlySet<string> = new Set(['usage', 'index', 'log', 'notCommitted', 'lag']);

/**
 * The history of one lab's views, to show the lab as it was at a given time. A view is only stored if it differs in
 * more than timestamps and metrics, and is valid until the next one. For times without observation there is no view.
 */
export class PastViews {
  readonly #views: StoredView[] = [];
  #storedChars = 0;
  #lastFingerprint: string | null = null;

  constructor(private readonly maxChars = maxStoredChars) {}

  /** Stores a view. Stored views that are later than `validFrom` are dropped. */
  store(view: LabView, validFrom = view.at): void {
    // The counts and times of the evidence change with each poll, so only its arrival for a node is a change.
    const evidence = view.evidence?.map(({ node }) => node);
    const fingerprint = JSON.stringify({ ...view, evidence }, (key, value: unknown) =>
      timestampKeys.has(key) || metricKeys.has(key) ? undefined : value,
    );
    if (fingerprint === this.#lastFingerprint) return;
    this.#lastFingerprint = fingerprint;
    // Nobody types the next step of a past moment, so its token need not be kept.
    const forming = view.forming && { ...view.forming, next: { ...view.forming.next, command: '' } };
    const text = JSON.stringify({ ...view, forming }, (key, value: unknown) => (metricKeys.has(key) ? null : value));
    const isSuperseded = (stored: StoredView | undefined) => stored !== undefined && stored.at > validFrom;
    while (isSuperseded(this.#views.at(-1))) {
      const superseded = this.#views.pop();
      this.#storedChars -= superseded?.text?.length ?? 0;
    }
    this.#push({ at: validFrom, text });
  }

  /** Marks the end of observation. */
  markUnobserved(at: Millis): void {
    this.#lastFingerprint = null;
    if (this.#views.length > 0) this.#push({ at, text: null });
  }

  /** Returns the view that was valid at `moment`. @param now the end of the last view's validity */
  getViewAt(moment: Millis, now: Millis): PastView {
    const nextIndex = this.#views.findIndex((stored) => stored.at > moment);
    const viewCountUpToMoment = nextIndex === -1 ? this.#views.length : nextIndex;
    const stored = this.#views[viewCountUpToMoment - 1];
    const until = this.#views[nextIndex]?.at ?? now;
    if (stored === undefined) return { view: null, from: null, until };
    return { view: stored.text === null ? null : (JSON.parse(stored.text) as LabView), from: stored.at, until };
  }

  #push(stored: StoredView): void {
    this.#views.push(stored);
    this.#storedChars += stored.text?.length ?? 0;
    while (this.#storedChars > this.maxChars && this.#views.length > 1) {
      const oldest = this.#views.shift();
      this.#storedChars -= oldest?.text?.length ?? 0;
    }
  }
}
