import type { LabView } from '../../../../../shared/model/lab.ts';
import type { Millis } from '../../../../../shared/model/observed.ts';
import { Poller } from '../../../../lib/poller.ts';
import { tryRead } from '../../../../lib/try-read.ts';
import { hasNewFault, hasRecovered, wasThereBefore, type Excuse } from './excuse.ts';

/** No engine reports the end of a snapshot, so it is polled. */
const pollIntervalMs = 1000;
/** How long the servers get to respond again after a snapshot. */
const recoveryTimeoutMs = 15_000;
const longAgo: Millis = 0;

/** A snapshot in progress, for which a process of this machine has paused the nodes. */
export interface SnapshotInProgress {
  readonly name: string;
  readonly since: Millis;
  /** True if this backend takes the snapshot. The flight recorder then knows about it already. */
  readonly isOwnRun: boolean;
}

interface SnapshotWatchDependencies {
  readonly findSnapshot: () => Promise<SnapshotInProgress | null>;
  readonly onChange: () => void;
  readonly onStartOrEnd: (edge: 'start' | 'end', snapshot: SnapshotInProgress) => void;
  readonly now: () => Millis;
}

/** Finds out whether a snapshot has paused a lab's nodes, and excuses the outage until the lab has recovered. */
export class SnapshotWatch {
  /** The last complete view before the snapshot. */
  #before: LabView | null = null;
  #pausedNodeIds: readonly string[] = [];
  #snapshot: SnapshotInProgress | null = null;
  /** When the last snapshot finished. Once the lab has recovered, this is reset to `longAgo`. */
  #endedAt: Millis = longAgo;
  readonly #poller: Poller;
  #timer: NodeJS.Timeout | undefined;

  constructor(private readonly dependencies: SnapshotWatchDependencies) {
    this.#poller = new Poller((signal) => this.#poll(signal), dependencies.onChange);
  }

  /** False while the first poll after a pause is pending. No view is sent then. */
  get isPauseCauseKnown(): boolean {
    return !this.#poller.isPolling || this.#snapshot !== null;
  }

  /** To be called with each list of nodes from the engine. Checks for a snapshot if a node was newly paused. */
  updateNodes(nodes: readonly { readonly id: string; readonly state: string }[]): void {
    const previouslyPausedIds = this.#pausedNodeIds;
    this.#pausedNodeIds = nodes.filter(({ state }) => state === 'paused').map(({ id }) => id);
    const isAnyNewlyPaused = this.#pausedNodeIds.some((id) => !previouslyPausedIds.includes(id));
    if (this.#snapshot === null && isAnyNewlyPaused) this.#poller.request();
  }

  /**
   * Returns the excuse during a snapshot and the recovery after it, or null. It marks the view as `saving`, and gives
   * it the warnings from before, which paused nodes cannot repeat.
   * @param isSettled whether every source has responded or timed out
   */
  findExcuse(view: LabView, isSettled: boolean): Excuse | null {
    const before = this.#before;
    // A snapshot pauses nodes, but neither stops them nor cuts links.
    const hasOtherCause = () => hasNewFault(before && withoutPauses(before), withoutPauses(view));
    const isRecoveryOver = () =>
      view.at - this.#endedAt > recoveryTimeoutMs || hasOtherCause() || (isSettled && hasRecovered(before, view));
    if (this.#snapshot === null && isRecoveryOver()) {
      this.#endedAt = longAgo;
      if (this.isPauseCauseKnown && isSettled) this.#before = view;
      return null;
    }
    if (hasOtherCause()) return null;
    return {
      announce: (shown) => ({
        ...shown,
        warnings: [...(before?.warnings ?? []), ...shown.warnings.filter((one) => !wasThereBefore(one, before))],
        saving: {
          before: before && {
            state: before.state,
            nodes: before.nodes,
            databases: before.databases,
            ...(before.workloads && { workloads: before.workloads }),
          },
        },
      }),
      explains: (warning) => !wasThereBefore(warning, before),
    };
  }

  close(): void {
    this.#poller.close();
    clearTimeout(this.#timer);
  }

  /** Checks whether a snapshot is in progress, and reports when one starts or finishes. */
  async #poll(signal: AbortSignal): Promise<number | null> {
    const { findSnapshot, onChange, onStartOrEnd, now } = this.dependencies;
    const previous = this.#snapshot;
    // After a failed read, the nodes' states already show that their engine does not respond.
    this.#snapshot = (await tryRead(findSnapshot())) ?? null;
    if (signal.aborted) return null;
    if (this.#snapshot !== null) {
      if (previous === null) onStartOrEnd('start', this.#snapshot);
      return pollIntervalMs;
    }
    // Without a snapshot, somebody else has paused a node, which an earlier snapshot does not explain.
    this.#endedAt = previous === null ? longAgo : now();
    if (previous === null) return null;
    onStartOrEnd('end', previous);
    this.#timer = setTimeout(onChange, recoveryTimeoutMs + 1).unref();
    return null;
  }
}

const withoutPauses = (view: LabView): LabView => ({
  ...view,
  nodes: view.nodes.map((node) => (node.state === 'paused' ? { ...node, state: 'running' } : node)),
});
