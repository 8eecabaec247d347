import { acknowledgedIn, type DrillView, type LostWrite } from '../../../shared/model/drill.ts';
import { LabError, toWireError } from '../../../shared/errors.ts';
import type { Millis } from '../../../shared/model/lab.ts';
import type { Task } from '../../steps/step.ts';
import type { Canary } from '../clients/writer.ts';
import type { Changes } from './changes.ts';
import { countWrites, lostAmong, type FinalRead } from '../clients/check-history.ts';
import type { NodeClients } from '../clients/node-clients.ts';
import { refuseOthers, removeLeftovers } from './leftovers.ts';
import { asWrites, longestGap } from './measure.ts';

/** Time limit for finding the rows, and for removing them, in ms. */
const limit = 20_000;

/**
 * The rows that the canary and the clients on the nodes write into the lab's database. The first ones are the marks. They are checked after the
 * last write, and removed at the end.
 */
export class WrittenRows {
  #marked = false;
  /** Whether writing the mark has begun, and not succeeded. */
  #isUncertain = false;
  #found: { readonly canary: ReadonlySet<number>; readonly clients: FinalRead } | null = null;
  #lost: readonly LostWrite[] | null = null;
  #checkedAt: Millis | null = null;
  #left: string | null = null;

  constructor(
    private readonly canary: Canary,
    private readonly clients: NodeClients,
    private readonly changes: Changes,
    /** The id of the drill, the name of its lab, and the title of the database. */
    private readonly names: { readonly drill: string; readonly lab: string; readonly database: string },
  ) {}

  /** Why rows could not be removed. Null if none are known to be left. */
  get left(): string | null {
    return this.#left;
  }

  /** @param faultAt null before the fault */
  counts(faultAt: Millis | null): DrillView['writes'] {
    const { attempts } = this.canary;
    const { acknowledged, unknownPresent } = countWrites(asWrites(attempts, 0), this.#found?.canary ?? null);
    const failed = attempts.filter(({ ok }) => ok === false);
    return {
      attempted: attempts.length,
      acknowledged,
      failed: failed.length,
      lost: this.#lost,
      unacknowledged: unknownPresent,
      longestGap: faultAt === null ? null : longestGap(attempts, faultAt).length,
      why: failed.at(-1)?.why ?? null,
      ...(this.#checkedAt === null ? {} : { checkedAt: this.#checkedAt }),
    };
  }

  /** The same for the client on each node. */
  clientCounts(): NonNullable<DrillView['clients']> {
    return this.clients.history(0).map(({ node, writes }) => {
      const { acknowledged, refused, unknown } = countWrites(writes, null);
      const lost = this.#lost && this.#lost.filter((write) => write.node === node).length;
      return { node, acknowledged, refused, unknown, lost };
    });
  }

  /**
   * Removes the rows of earlier drills, and writes the mark.
   * @throws LabError 'lab/busy' while another drill is running
   */
  async begin(): Promise<void> {
    this.#isUncertain = true;
    await removeLeftovers(this.canary, this.names.lab);
    await this.canary.mark();
    this.#marked = true;
    this.#isUncertain = false;
  }

  /** @throws LabError 'lab/busy' if another drill has started at the same time */
  refuseOthers(): Promise<void> {
    return refuseOthers(this.canary, this.names.drill, this.names.lab);
  }

  /**
   * Checks whether each acknowledged write still exists. If that is not possible, adds a note with the reason,
   * and reports no write as lost.
   * @throws LabError 'cancelled'
   */
  async readBack(task: Task, faultAt: Millis): Promise<void> {
    this.#stop();
    const noteUnchecked = (why: string) => task.note(`Writes not checked: ${why}`);
    try {
      // A waiting write can still be acknowledged.
      await this.changes.until(
        task,
        limit,
        () => 'Some writes have no response yet.',
        () => this.canary.attempts.every(({ ok }) => ok !== null) && !this.clients.areWaiting,
      );
      const rows = await this.changes.retry(task, limit, () => this.canary.rows());
      const canary = rows.get(this.names.drill);
      // The mark must still exist: only this drill removes it, and a copy without it gets it with the next write.
      if (canary === undefined) return noteUnchecked('the rows were removed, maybe by another drill.');
      this.#found = { canary, clients: this.clients.found(rows) };
      this.#checkedAt = this.changes.now();
      // A write that was lost once stays lost, even if a returning copy has it.
      const all = [...(this.#lost ?? []), ...this.#missing(canary, this.#found.clients, faultAt)];
      const lost = new Map(all.map((write) => [`${write.node} ${write.n}`, write]));
      this.#lost = [...lost.values()].toSorted((a, b) => a.ms - b.ms || a.n - b.n);
      const acknowledged = acknowledgedIn({ writes: this.counts(faultAt), clients: this.clientCounts() });
      task.note(`${acknowledged} acknowledged, ${this.#lost.length} lost`);
    } catch (error) {
      if (task.signal.aborted || !(error instanceof LabError)) throw error;
      noteUnchecked(error.message);
    }
  }

  /** Removes the rows. If that fails, {@link left} has the reason. */
  async remove(task: Pick<Task, 'signal'>): Promise<void> {
    this.#stop();
    // A slow server can commit a mark that it has not acknowledged. If this fails, too, the next drill removes it.
    if (this.#isUncertain) await Promise.allSettled([this.canary.remove([this.names.drill])]);
    this.#isUncertain = false;
    if (!this.#marked) return;
    try {
      // A write that has seen its mark can be committed after the removal.
      await this.changes.until(
        task,
        limit,
        () => 'Some writes have no response yet.',
        () => !this.clients.areWaiting,
      );
      await this.changes.retry(task, limit, () => this.canary.remove([this.names.drill]));
      this.#marked = false;
      this.#left = null;
    } catch (error) {
      // The lab was destroyed, together with its rows.
      if (this.changes.ended) return;
      this.#left = `The canary's rows are still in ${this.names.database}: ${toWireError(error).message}`;
    }
  }

  #stop(): void {
    this.canary.stop();
    this.clients.stop();
  }

  #missing(canary: ReadonlySet<number>, clients: FinalRead, faultAt: Millis): readonly LostWrite[] {
    const missing = (writes: Parameters<typeof lostAmong>[0], found: ReadonlySet<number> = new Set()) =>
      lostAmong(writes, found).map(({ n, ms, took }) => ({ n, ms: ms + took }));
    return [
      ...missing(asWrites(this.canary.attempts, faultAt), canary),
      ...this.clients
        .history(faultAt)
        .flatMap(({ node, writes }) => missing(writes, clients.get(node)).map((write) => ({ ...write, node }))),
    ];
  }
}
