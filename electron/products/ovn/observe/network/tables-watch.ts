import { LabError } from '../../../../../shared/errors.ts';
import type { Millis, Observed } from '../../../../../shared/model/observed.ts';
import { OvsdbTables } from '../../../../../shared/ovsdb/rows.ts';
import type { OvsdbMonitors, TableRequests } from '../ovsdb/monitors.ts';

const monitorTimeoutMs = 10_000;
/** The `freshnessRank` of a replica whose contents may be stale. */
const staleRank = 0;

/** One replica of a database, from which its contents can be read. */
export interface ContentSource {
  readonly node: string;
  readonly answers: boolean;
  readonly lastAnswerAt: Millis | null;
  /**
   * Creates and cancels OVSDB monitors on the replica's current connection. Null while the replica does not respond.
   */
  readonly monitors: OvsdbMonitors | null;
  /**
   * How current its contents are. 2: it is the leader or the active server. 1: it is in sync with that server. 0: it
   * may be stale.
   */
  readonly freshnessRank: 0 | 1 | 2;
}

/**
 * Monitors the contents of one replicated database through one of its replicas, the source. It prefers the leader, then
 * a replica that is in sync, then any replica that responds. It only changes the source if that is gone or may be
 * stale.
 */
export class TablesWatch {
  #tables = new OvsdbTables();
  #source: ContentSource | null = null;
  #activeMonitors: OvsdbMonitors | null = null;
  #isLoaded = false;
  #observedAt: Millis | null = null;
  /** The connections on which a monitor has failed. */
  readonly #failedMonitors = new WeakSet<OvsdbMonitors>();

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
  get isLoaded(): boolean {
    return this.#isLoaded;
  }

  /**
   * Returns where the contents come from, and when they were last known to be true. `answers` is false if the monitor
   * does not run, or its source may be stale.
   */
  observed(): Observed {
    this.#updateObservedAt();
    return {
      source: this.#source === null ? this.name : `${this.name} on ${this.#source.node}`,
      observedAt: this.#observedAt,
      answers: this.#isLive() && (this.#source?.freshnessRank ?? staleRank) > staleRank,
    };
  }

  /** Whether the contents have arrived, and their source still responds on the monitored connection. */
  #isLive(): boolean {
    return this.#isLoaded && this.#source?.answers === true && this.#source.monitors === this.#activeMonitors;
  }

  #updateObservedAt(): void {
    if (this.#isLive()) this.#observedAt = this.#source?.lastAnswerAt ?? null;
  }

  /**
   * Moves the monitor to the best of these sources if the current one is gone, or may be stale while another is not.
   */
  selectSource(sources: readonly ContentSource[]): void {
    const respondingSources = sources.filter((source) => source.monitors !== null);
    // A server that has failed to send the contents is only preferred to one that may be stale.
    const getRank = ({ monitors, freshnessRank }: ContentSource) =>
      monitors !== null && this.#failedMonitors.has(monitors) ? Math.min(freshnessRank, 0.5) : freshnessRank;
    const [best] = respondingSources.toSorted((a, b) => getRank(b) - getRank(a));
    if (best === undefined) return;
    const current = this.#source;
    const hasSameConnection =
      current !== null && respondingSources.includes(current) && current.monitors === this.#activeMonitors;
    const isCurrentGoodEnough =
      hasSameConnection && (current.freshnessRank > staleRank || best.freshnessRank === staleRank);
    if (isCurrentGoodEnough) return;
    void this.#switchToSource(best);
  }

  /** Forgets the source and the contents, because they have turned out to be those of another cluster. */
  discardSource(): void {
    this.#activeMonitors?.cancel(this.name);
    this.#activeMonitors = null;
    this.#source = null;
    this.#observedAt = null;
    this.#isLoaded = false;
    this.#tables = new OvsdbTables();
  }

  /** Moves the monitor to a source. The old contents stay visible until the new ones have arrived. */
  async #switchToSource(source: ContentSource): Promise<void> {
    const monitors = source.monitors;
    if (monitors === null) return;
    // Record when the previous source last responded.
    this.#updateObservedAt();
    if (this.#activeMonitors !== monitors) this.#activeMonitors?.cancel(this.name);
    this.#source = source;
    this.#activeMonitors = monitors;
    this.#isLoaded = false;
    const isStillCurrent = () => this.#activeMonitors === monitors;
    const onTablesChanged = () => {
      if (isStillCurrent()) this.onChange();
    };
    const onMonitorEnded = () => {
      if (!isStillCurrent()) return;
      this.#activeMonitors = null;
      this.onChange();
    };
    try {
      const tables = await monitors.monitor(
        this.name,
        this.requests,
        onTablesChanged,
        monitorTimeoutMs,
        onMonitorEnded,
      );
      if (!isStillCurrent()) return;
      this.#tables = tables;
      this.#isLoaded = true;
      this.onChange();
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      this.#failedMonitors.add(monitors);
      // The next call of `selectSource` tries again. By then, the server may have the database.
      if (isStillCurrent()) this.#activeMonitors = null;
    }
  }
}
