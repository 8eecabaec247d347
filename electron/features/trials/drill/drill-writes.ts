import type { DrillView, LostWrite, DrillSample } from '../../../../shared/model/drill.ts';
import type { Millis } from '../../../../shared/model/observed.ts';
import { countWrites, findLostWrites } from '../checks/lost-writes.ts';
import { findLongestWriteGap } from '../checks/pauses.ts';
import type { TrialClients } from '../clients/trial-clients.ts';
import type { RowsBySeries } from '../clients/trial-rows.ts';
import type { SeriesWriter } from '../clients/writer.ts';
import type { WriteHistory } from '../write-history.ts';

/** Converts a client's writes to the samples of a drill's chart, with times relative to the fault. */
export const toWriteSamples = ({ writes }: WriteHistory, faultAt: Millis): readonly DrillSample[] =>
  writes.map(({ sentAt, endedAt, result }) => ({
    ms: sentAt - faultAt,
    took: endedAt === null ? null : endedAt - sentAt,
    ok: result === null ? null : result === 'acknowledged',
  }));

/**
 * Counts the acknowledged, failed and lost writes of a drill's clients, for the drill's result. The clients are the
 * canary, whose writes the drill measures, and any further clients on single nodes (`nodeClients`). Each write inserts
 * a row with its number `n`, so an acknowledged write without a row is lost.
 */
export class DrillWrites {
  /** The numbers of the rows that the last check has found in the database, by the client's series. */
  #rows: RowsBySeries | null = null;
  /** The lost writes of all clients, oldest first. Those of the canary have no `node`. */
  #lostWrites: readonly LostWrite[] | null = null;
  #checkedAt: Millis | null = null;

  constructor(
    private readonly canary: SeriesWriter,
    private readonly clients: Pick<TrialClients, 'nodeClients'>,
  ) {}

  /**
   * Finds the lost writes, by comparing the write histories with the rows that exist. A write that was missing once
   * stays lost, even if a returning replica has it.
   */
  recordLostWrites(rows: RowsBySeries, faultAt: Millis): void {
    const findLost = ({ history, series }: Pick<SeriesWriter, 'history' | 'series'>) =>
      findLostWrites(history.listAcknowledged(), rows.get(series) ?? new Set()).map(({ n, endedAt }) => ({
        n,
        ms: endedAt - faultAt,
      }));
    const allLost: readonly LostWrite[] = [
      ...(this.#lostWrites ?? []),
      ...findLost(this.canary),
      ...this.clients.nodeClients.flatMap((client) =>
        findLost(client).map((write) => ({ ...write, node: client.node })),
      ),
    ];
    // An earlier check may have found the same writes, so remove duplicates.
    const uniqueLost = new Map(allLost.map((write) => [`${write.node} ${write.n}`, write]));
    this.#lostWrites = [...uniqueLost.values()].toSorted((a, b) => a.ms - b.ms || a.n - b.n);
    this.#rows = rows;
    this.#checkedAt = Date.now();
  }

  /**
   * Returns the counts for the canary (`writes`) and for each node's client (`clients`). The canary's `lost` is the
   * list of all clients' lost writes. The counts that need the rows are null until `recordLostWrites` has run.
   * @param faultAt null before the fault
   * @param history the canary's writes that count
   */
  getCounts(faultAt: Millis | null, history = this.canary.history): Required<Pick<DrillView, 'writes' | 'clients'>> {
    const { series } = this.canary;
    const canaryRows = this.#rows === null ? null : (this.#rows.get(series) ?? new Set<number>());
    const counts = countWrites(history.writes, canaryRows);
    // A write fails if it is `refused`, or if its result is `unknown` for lack of a response. Its row can be present
    // all the same, and the drill's result then calls it `unacknowledged`.
    const storedDespiteFailure = (counts.unknownPresent ?? 0) + (counts.refusedPresent ?? 0);
    return {
      writes: {
        attempted: history.writes.length,
        acknowledged: counts.acknowledged,
        failed: counts.refused + counts.unknown,
        lost: this.#lostWrites,
        unacknowledged: canaryRows === null ? null : storedDespiteFailure,
        longestGap: faultAt === null ? null : findLongestWriteGap(history, faultAt).durationMs,
        why: history.lastError,
        ...(this.#checkedAt === null ? {} : { checkedAt: this.#checkedAt }),
      },
      clients: this.clients.nodeClients.map(({ node, history: clientHistory }) => {
        const { acknowledged, refused, unknown } = countWrites(clientHistory.writes, null);
        const lostCount =
          this.#lostWrites === null ? null : this.#lostWrites.filter((write) => write.node === node).length;
        return { node, acknowledged, refused, unknown, lost: lostCount };
      }),
    };
  }
}
