import type { LabView, PastView } from '../../shared/model/lab.ts';
import type { Client } from '../../shared/rpc/client.ts';
import { together } from './recorder/marks.ts';
import { labWords } from './words.ts';

/** Milliseconds. Times are shown in seconds, so "nothing at 18:45:51, begins at 18:45:51" would make no sense. */
const almost = 2000;

interface Answered {
  /** The time that is shown. */
  readonly at: number;
  readonly asked: number;
  readonly seen: PastView;
  /** The backend did not respond. */
  readonly failed: boolean;
}

/** The time selected in the recorder, and the view of the lab that the backend recorded then. */
export class Past {
  #cursor = $state.raw<number | null>(null);
  #answered = $state.raw<Answered | null>(null);
  #wanted: { readonly at: number; readonly asked: number } | null = null;
  #asking = false;

  constructor(
    private readonly client: Client,
    private readonly lab: string,
  ) {}

  /** The selected time by the backend's clock; null for live. */
  get cursor(): number | null {
    return this.#cursor;
  }

  /** The time that is shown. Null while live, and until the backend has responded. */
  get shown(): number | null {
    return this.#answered?.at ?? null;
  }

  /** The time that the backend was asked for, which is a little after an event. Null if `shown` is. */
  get asked(): number | null {
    return this.#answered?.asked ?? null;
  }

  /** Null if nothing was recorded, see `why`. Only valid while `shown` is not null. */
  get view(): LabView | null {
    return this.#answered?.seen.view ?? null;
  }

  /** Why there is no view; empty if there is one. */
  get why(): string {
    if (this.#answered === null || this.#answered.seen.view !== null) return '';
    const { from, until } = this.#answered.seen;
    if (this.#answered.failed) return labWords.past.failed;
    return from === null ? labWords.past.before(until) : labWords.past.nobodyLooked(from, until);
  }

  /** @param event the time is that of an event, so show the lab after it */
  go(at: number, event = false): void {
    this.#cursor = at;
    const asked = event ? at + together : at;
    const known = this.#answered;
    if (
      known !== null &&
      known.seen.view !== null &&
      (known.seen.from ?? -Infinity) <= asked &&
      asked < known.seen.until
    ) {
      this.#wanted = null;
      this.#answered = { ...known, at, asked };
      return;
    }
    this.#wanted = { at, asked };
    if (!this.#asking) void this.#ask();
  }

  live(): void {
    this.#cursor = null;
    this.#wanted = null;
    this.#answered = null;
  }

  /** One call at a time. Of the times selected meanwhile, only the last is asked for. */
  async #ask(): Promise<void> {
    this.#asking = true;
    for (let next = this.#wanted; next !== null; next = this.#wanted) {
      this.#wanted = null;
      const { at, asked } = next;
      const answer = await this.#viewAt(asked).then(
        (seen) => ({ at, asked: Math.max(asked, seen.from ?? asked), seen, failed: false }),
        () => ({ at, asked, seen: { view: null, from: null, until: 0 }, failed: true }),
      );
      if (this.#cursor !== null) this.#answered = answer;
    }
    this.#asking = false;
  }

  /** Just before the recording begins, its first view. */
  async #viewAt(at: number): Promise<PastView> {
    const seen = await this.client.call('lab.past', { lab: this.lab, at });
    if (seen.view !== null || seen.until - at > almost) return seen;
    return this.client.call('lab.past', { lab: this.lab, at: seen.until });
  }
}
