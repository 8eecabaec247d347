import type { DrillView, LostWrite, Tick } from '../../../../shared/model/drill.ts';
import type { Millis } from '../../../../shared/model/observed.ts';
import { countWrites, lostAmong } from '../checks/lost-writes.ts';
import { longestGap } from '../checks/pauses.ts';
import type { Clients } from '../clients/clients.ts';
import type { FoundRows } from '../clients/rows.ts';
import type { Writer } from '../clients/writer.ts';
import type { History } from '../history.ts';

/** The writes of a history, with times relative to the fault. */
export const ticksOf = ({ writes }: History, faultAt: Millis): readonly Tick[] =>
  writes.map(({ sentAt, endedAt, result }) => ({
    ms: sentAt - faultAt,
    took: endedAt === null ? null : endedAt - sentAt,
    ok: result === null ? null : result === 'acknowledged',
  }));

/** What became of the writes of a drill, as its result has it. */
export class DrillWrites {
  #found: FoundRows | null = null;
  #lost: readonly LostWrite[] | null = null;
  #checkedAt: Millis | null = null;

  constructor(
    private readonly writer: Writer,
    private readonly clients: Pick<Clients, 'onNodes'>,
  ) {}

  /**
   * Compares the histories with the rows that exist now. A write that was lost once stays lost, even if a returning
   * copy has it.
   */
  check(found: FoundRows, faultAt: Millis): void {
    const missing = ({ history, series }: Pick<Writer, 'history' | 'series'>) =>
      lostAmong(history.acknowledged(), found.get(series) ?? new Set()).map(({ n, endedAt }) => ({
        n,
        ms: endedAt - faultAt,
      }));
    const all: readonly LostWrite[] = [
      ...(this.#lost ?? []),
      ...missing(this.writer),
      ...this.clients.onNodes.flatMap((client) => missing(client).map((write) => ({ ...write, node: client.node }))),
    ];
    const lost = new Map(all.map((write) => [`${write.node} ${write.n}`, write]));
    this.#lost = [...lost.values()].toSorted((a, b) => a.ms - b.ms || a.n - b.n);
    this.#found = found;
    this.#checkedAt = Date.now();
  }

  /** @param faultAt null before the fault */
  view(faultAt: Millis | null): Required<Pick<DrillView, 'writes' | 'clients'>> {
    const { history, series } = this.writer;
    const counts = countWrites(history.writes, this.#found && (this.#found.get(series) ?? new Set()));
    return {
      writes: {
        attempted: history.writes.length,
        acknowledged: counts.acknowledged,
        failed: counts.refused + counts.unknown,
        lost: this.#lost,
        unacknowledged: this.#found && (counts.unknownPresent ?? 0) + (counts.refusedPresent ?? 0),
        longestGap: faultAt === null ? null : longestGap(history, faultAt).length,
        why: history.why,
        ...(this.#checkedAt === null ? {} : { checkedAt: this.#checkedAt }),
      },
      clients: this.clients.onNodes.map(({ node, history: own }) => {
        const { acknowledged, refused, unknown } = countWrites(own.writes, null);
        const lost = this.#lost && this.#lost.filter((write) => write.node === node).length;
        return { node, acknowledged, refused, unknown, lost };
      }),
    };
  }
}
