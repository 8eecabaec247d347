import type { Millis } from '../../../../shared/model/observed.ts';
import type { WritesAtRisk, WriteSpan } from '../../../../shared/model/writing.ts';
import { compareNames } from '../../../../shared/text/name-order.ts';
import { WritePauseTracker, WriteSpans } from './spans.ts';
import { suspensions } from '../../../lib/suspensions.ts';

/** A write is tracked for at least this long. */
const minTrackedMs = 30_000;

/** The maximum number of tracked writes: ten minutes' worth at the default write interval. */
export const maxTrackedWrites = 3000;

/** The numbers of acknowledged, failed and lost writes of one client, or of all. */
export interface LedgerWriteCounts {
  acknowledged: number;
  failed: number;
  lost: number;
}

export const createWriteCounts = (): LedgerWriteCounts => ({ acknowledged: 0, failed: 0, lost: 0 });

/** An acknowledged write that is still tracked. Its row in the database must not be removed. */
export interface TrackedWrite {
  readonly series: string;
  /** The number of the write within its series. */
  readonly n: number;
  readonly acknowledgedAt: Millis;
  /** The lane of the chart that shows the write. Each side of a partition has its own. */
  readonly lane: number;
  /** The counts of the client that sent it. */
  readonly clientCounts: LedgerWriteCounts;
  /**
   * Identifies the client and the server. Writes of one stream replicate in order, so a replica that has one of them
   * has the earlier ones.
   */
  readonly stream: string;
  /** The nodes whose replicas are known to have the write. */
  readonly replicaNodes: Set<string>;
  /** Whether the last check of the database's rows found the write. Null before its first check. */
  wasFoundInLastCheck: boolean | null;
  isAtRisk: boolean;
}

/**
 * The bookkeeping of Keep writing: how many writes were acknowledged, have failed, are at risk (a failover could lose
 * them) or were lost. To bound its memory, it only tracks the writes that can still be lost, and counts the others.
 */
export class WriteLedger {
  readonly total = createWriteCounts();
  readonly pauses = new WritePauseTracker();
  /** The number of writes that stopped being tracked before a check had confirmed them. */
  uncheckedCount = 0;
  /** For how long the computer has slept, or this process was suspended, since the ledger was created. */
  asleepMs = 0;
  /** The sleep up to this time is in `asleepMs`, or came before the ledger. */
  #sleepCountedUntil: Millis = Date.now();
  #tracked: TrackedWrite[] = [];
  /** The last moment of the last interruption. */
  #interruptedAt: Millis = -Infinity;
  readonly #sentSpans = new WriteSpans();
  readonly #lostSpans = new WriteSpans();

  constructor(private readonly capacity: number = maxTrackedWrites) {}

  /** The tracked writes, oldest first. */
  get trackedWrites(): readonly TrackedWrite[] {
    return this.#tracked;
  }

  get isFull(): boolean {
    return this.#tracked.length >= this.capacity;
  }

  /** The writes at risk, grouped by the nodes that have them, largest group first. */
  get atRiskGroups(): readonly WritesAtRisk[] {
    const groups = new Map<string, WritesAtRisk>();
    for (const { replicaNodes } of this.#tracked.filter(({ isAtRisk }) => isAtRisk)) {
      const nodes = [...replicaNodes].toSorted(compareNames);
      groups.set(nodes.join(), { nodes, count: (groups.get(nodes.join())?.count ?? 0) + 1 });
    }
    return [...groups.values()].toSorted((a, b) => b.count - a.count);
  }

  /** The periods of acknowledged, failed, at-risk and lost writes, for the chart. */
  get spans(): readonly WriteSpan[] {
    const atRisk = new WriteSpans();
    for (const { isAtRisk, lane, acknowledgedAt } of this.#tracked)
      if (isAtRisk) atRisk.add(lane, 'at-risk', acknowledgedAt);
    return [...this.#sentSpans.all, ...atRisk.all, ...this.#lostSpans.all];
  }

  /**
   * Records that the lab was interrupted until this time.
   * @param hasClusterRun false if the cluster stood still too, e.g. in sleep. The ongoing pause is not its own then
   */
  recordInterruption(at: Millis, hasClusterRun = false): void {
    if (at <= this.#interruptedAt) return;
    this.#interruptedAt = at;
    if (hasClusterRun) this.pauses.recordUnobserved(at);
    else this.pauses.discardOngoingPause();
  }

  /** Records the computer's latest sleep as an interruption. Call it before reading `pauses` or `asleepMs`. */
  checkForSleep(): void {
    const sleep = suspensions.findLatest();
    if (sleep === null) return;
    this.recordInterruption(sleep.to);
    if (sleep.to <= this.#sleepCountedUntil) return;
    this.asleepMs += sleep.to - Math.max(sleep.from, this.#sleepCountedUntil);
    this.#sleepCountedUntil = sleep.to;
  }

  /**
   * Whether a write's failure or latency says something about the cluster: no interruption has come since it was sent.
   */
  isMeasurable(sentAt: Millis): boolean {
    this.checkForSleep();
    return sentAt > this.#interruptedAt;
  }

  recordAcknowledged(write: Omit<TrackedWrite, 'wasFoundInLastCheck' | 'isAtRisk'>): void {
    for (const counts of [this.total, write.clientCounts]) counts.acknowledged += 1;
    this.#tracked.push({ ...write, wasFoundInLastCheck: null, isAtRisk: false });
    this.#sentSpans.add(write.lane, 'acknowledged', write.acknowledgedAt);
  }

  recordFailed(clientCounts: LedgerWriteCounts, lane: number, sentAt: Millis): void {
    for (const counts of [this.total, clientCounts]) counts.failed += 1;
    this.#sentSpans.add(lane, 'failed', sentAt);
  }

  /** Counts writes as lost, and stops tracking them. They stay lost even if a returning replica has them. */
  recordLost(writes: readonly TrackedWrite[]): void {
    for (const { clientCounts, lane, acknowledgedAt } of writes) {
      for (const counts of [this.total, clientCounts]) counts.lost += 1;
      this.#lostSpans.add(lane, 'lost', acknowledgedAt);
    }
    this.#forget(writes);
  }

  /**
   * Stops tracking the safe writes that all `requiredNodes` have. A write is safe if it is old, was found in the last
   * check, and is not at risk. Above 90% of the capacity, the oldest safe writes are dropped even if a node lacks them.
   */
  forgetSafeWrites(requiredNodes: readonly string[], now: Millis): void {
    const oldSafeWrites = this.#tracked.filter(
      ({ acknowledgedAt, wasFoundInLastCheck, isAtRisk }) =>
        now - acknowledgedAt >= minTrackedMs && wasFoundInLastCheck && !isAtRisk,
    );
    const surplus = this.#tracked.length - 0.9 * this.capacity;
    this.#forget(
      oldSafeWrites.filter(
        ({ replicaNodes }, index) => index < surplus || requiredNodes.every((node) => replicaNodes.has(node)),
      ),
    );
  }

  /**
   * Stops tracking all writes, because their rows are about to be removed or replaced. Those that no check has
   * confirmed are added to `uncheckedCount`.
   */
  forgetAllWrites(): void {
    this.uncheckedCount += this.#tracked.filter(({ wasFoundInLastCheck }) => wasFoundInLastCheck !== true).length;
    this.#tracked = [];
  }

  #forget(writes: readonly TrackedWrite[]): void {
    const dropped = new Set(writes);
    if (dropped.size > 0) this.#tracked = this.#tracked.filter((write) => !dropped.has(write));
  }
}
