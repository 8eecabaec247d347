import { LabError } from '../../../../../shared/errors.ts';
import type { Millis, Observed } from '../../../../../shared/model/observed.ts';
import { Tables } from '../../../../../shared/ovsdb/rows.ts';
import type { Monitors, TableRequests } from '../ovsdb/monitors.ts';

const timeout = 10_000;

/** One copy of a database, from which its contents can be read. */
export interface ContentSource {
  readonly node: string;
  readonly answers: boolean;
  readonly lastAnswerAt: Millis | null;
  /** Null while it does not respond. */
  readonly monitors: Monitors | null;
  /** 2: it leads, or is active. 1: its contents are as recent. 0: they may be out of date. */
  readonly rank: 0 | 1 | 2;
}

/**
 * Contents of one replicated database, followed on one node: the leader if possible, otherwise one that is connected to
 * a majority, otherwise any that responds. The last kind has no quorum and may be out of date, so `observed` then
 * reports no answer. The node only changes if necessary.
 */
export class TablesWatch {
  #tables = new Tables();
  #source: ContentSource | null = null;
  #monitors: Monitors | null = null;
  #loaded = false;
  #observedAt: Millis | null = null;

  constructor(
    private readonly name: string,
    private readonly requests: TableRequests,
    private readonly onChange: () => void,
  ) {}

  get tables(): Tables {
    return this.#tables;
  }

  /** The node that it is followed on. */
  get node(): string | null {
    return this.#source?.node ?? null;
  }

  /** The contents have arrived from the current node. */
  get loaded(): boolean {
    return this.#loaded;
  }

  observed(): Observed {
    const live = this.#loaded && this.#source?.answers === true && this.#source.monitors === this.#monitors;
    if (live) this.#observedAt = this.#source?.lastAnswerAt ?? null;
    return {
      source: this.#source === null ? this.name : `${this.name} on ${this.#source.node}`,
      observedAt: this.#observedAt,
      answers: live && (this.#source?.rank ?? 0) > 0,
    };
  }

  /** Switches to another of these nodes if it is better. */
  choose(sources: readonly ContentSource[]): void {
    const serving = sources.filter((source) => source.monitors !== null);
    const [best] = serving.toSorted((a, b) => b.rank - a.rank);
    if (best === undefined) return;
    const current = this.#source;
    const stays = current !== null && serving.includes(current) && current.monitors === this.#monitors;
    if (stays && (current.rank > 0 || best.rank === 0)) return;
    void this.#follow(best);
  }

  async #follow(source: ContentSource): Promise<void> {
    const monitors = source.monitors;
    if (monitors === null) return;
    this.observed();
    if (this.#monitors !== monitors) this.#monitors?.cancel(this.name);
    this.#source = source;
    this.#monitors = monitors;
    this.#loaded = false;
    const wanted = () => this.#monitors === monitors;
    const changed = () => wanted() && this.onChange();
    const ended = () => {
      if (!wanted()) return;
      this.#monitors = null;
      this.onChange();
    };
    try {
      const tables = await monitors.follow(this.name, this.requests, changed, timeout, ended);
      if (!wanted()) return;
      this.#tables = tables;
      this.#loaded = true;
      this.onChange();
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      // This is called again when the source changes, e.g. because its server has the database now.
      if (wanted()) this.#monitors = null;
    }
  }
}
