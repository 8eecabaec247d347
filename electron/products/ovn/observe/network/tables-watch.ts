import { LabError } from '../../../../../shared/errors.ts';
import type { Millis, Observed } from '../../../../../shared/model/observed.ts';
import { OvsdbTables } from '../../../../../shared/ovsdb/rows.ts';
import type { OvsdbMonitors, TableRequests } from '../ovsdb/monitors.ts';

const monitorTimeoutMs = 10_000;

/** One replica of a database, from which its contents can be read. */
export interface ContentSource {
  readonly node: string;
  readonly answers: boolean;
  readonly lastAnswerAt: Millis | null;
  /** The monitors of its connection, or null while it does not respond. */
  readonly monitors: OvsdbMonitors | null;
  /**
   * How current its contents are. 2: it is the leader or the active server. 1: it is in sync with that server. 0: it
   * may be stale.
   */
  readonly rank: 0 | 1 | 2;
}

/**
 * Monitors the contents of one replicated database on a single node. It prefers the leader, then a replica that is in
 * sync, then any replica that responds. The monitor only moves to another node if the current replica is gone or may be
 * stale.
 */
export class TablesWatch {
  #tables = new OvsdbTables();
  #source: ContentSource | null = null;
  #monitors: OvsdbMonitors | null = null;
  #loaded = false;
  #observedAt: Millis | null = null;

  constructor(
    private readonly name: string,
    private readonly requests: TableRequests,
    private readonly onChange: () => void,
  ) {}

  get tables(): OvsdbTables {
    return this.#tables;
  }

  /** The node on which the database is monitored. */
  get node(): string | null {
    return this.#source?.node ?? null;
  }

  /** Whether the contents have arrived from the current node. */
  get loaded(): boolean {
    return this.#loaded;
  }

  /**
   * Returns where the contents come from, and when they were last known to be true, which it also remembers. `answers`
   * is false if the monitor does not run, or its replica may be stale.
   */
  observed(): Observed {
    const isLive = this.#loaded && this.#source?.answers === true && this.#source.monitors === this.#monitors;
    if (isLive) this.#observedAt = this.#source?.lastAnswerAt ?? null;
    return {
      source: this.#source === null ? this.name : `${this.name} on ${this.#source.node}`,
      observedAt: this.#observedAt,
      answers: isLive && (this.#source?.rank ?? 0) > 0,
    };
  }

  /** Moves the monitor to the best of these replicas if the current one is gone, or is stale while another is not. */
  choose(sources: readonly ContentSource[]): void {
    const serving = sources.filter((source) => source.monitors !== null);
    const [best] = serving.toSorted((a, b) => b.rank - a.rank);
    if (best === undefined) return;
    const current = this.#source;
    const isCurrentUsable = current !== null && serving.includes(current) && current.monitors === this.#monitors;
    const isCurrentGoodEnough = isCurrentUsable && (current.rank > 0 || best.rank === 0);
    if (isCurrentGoodEnough) return;
    void this.#monitor(best);
  }

  /** Moves the monitor to a replica. The old contents stay visible until the new ones have arrived. */
  async #monitor(source: ContentSource): Promise<void> {
    const monitors = source.monitors;
    if (monitors === null) return;
    // Called for its side effect: it records when the previous source last responded.
    this.observed();
    if (this.#monitors !== monitors) this.#monitors?.cancel(this.name);
    this.#source = source;
    this.#monitors = monitors;
    this.#loaded = false;
    const isStillCurrent = () => this.#monitors === monitors;
    const onTablesChanged = () => isStillCurrent() && this.onChange();
    const onMonitorEnded = () => {
      if (!isStillCurrent()) return;
      this.#monitors = null;
      this.onChange();
    };
    try {
      const tables = await monitors.follow(this.name, this.requests, onTablesChanged, monitorTimeoutMs, onMonitorEnded);
      if (!isStillCurrent()) return;
      this.#tables = tables;
      this.#loaded = true;
      this.onChange();
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      // `choose` retries when the source changes, e.g. because its server has meanwhile got the database.
      if (isStillCurrent()) this.#monitors = null;
    }
  }
}
