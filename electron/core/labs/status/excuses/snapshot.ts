import { LabError } from '../../../../../shared/errors.ts';
import { listLabLinks } from '../../../../../shared/links/reach.ts';
import type { LabView } from '../../../../../shared/model/lab.ts';
import type { Millis } from '../../../../../shared/model/observed.ts';
import { computeVerdict } from '../../../../../shared/verdict/verdict.ts';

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

interface SnapshotMaskDependencies {
  readonly findSnapshot: () => Promise<SnapshotInProgress | null>;
  readonly onChange: () => void;
  readonly onStartOrEnd: (edge: 'start' | 'end', snapshot: SnapshotInProgress) => void;
  readonly now: () => Millis;
}

/**
 * Masks the outage that taking a snapshot causes by pausing a lab's nodes. Until the lab has recovered, its views are
 * marked as `saving`, and get the warnings from before the snapshot.
 */
export class SnapshotMask {
  /** The last complete view before the snapshot. */
  #viewBeforeSnapshot: LabView | null = null;
  #pausedNodeIds: readonly string[] = [];
  #snapshot: SnapshotInProgress | null = null;
  /** When the last snapshot finished. Once the lab has recovered, this is reset to `longAgo`. */
  #endedAt: Millis = longAgo;
  #isPolling = false;
  #isClosed = false;
  #timer: NodeJS.Timeout | undefined;

  constructor(private readonly dependencies: SnapshotMaskDependencies) {}

  /** False while the first poll after a pause is pending. No view is sent then. */
  get isPauseCauseKnown(): boolean {
    return !this.#isPolling || this.#snapshot !== null;
  }

  /** To be called with each list of nodes from the engine. Checks for a snapshot if a node was newly paused. */
  updateNodes(nodes: readonly { readonly id: string; readonly state: string }[]): void {
    const previouslyPausedIds = this.#pausedNodeIds;
    this.#pausedNodeIds = nodes.filter(({ state }) => state === 'paused').map(({ id }) => id);
    const isAnyNewlyPaused = this.#pausedNodeIds.some((id) => !previouslyPausedIds.includes(id));
    if (this.#snapshot === null && !this.#isPolling && isAnyNewlyPaused) void this.#poll();
  }

  /**
   * Returns the view, masked during a snapshot and the recovery after it.
   * @param isSettled whether every source has responded or timed out
   */
  maskView(view: LabView, isSettled: boolean): LabView {
    const viewBeforeSnapshot = this.#viewBeforeSnapshot;
    // A snapshot pauses nodes, but neither stops them nor cuts links.
    const hasOtherCause = () =>
      viewBeforeSnapshot !== null &&
      fingerprintFaults(withoutPauses(viewBeforeSnapshot)) !== fingerprintFaults(withoutPauses(view));
    const isRecoveryOver = () =>
      view.at - this.#endedAt > recoveryTimeoutMs ||
      hasOtherCause() ||
      (isSettled && hasRecovered(viewBeforeSnapshot, view));
    if (this.#snapshot !== null && hasOtherCause()) return view;
    if (this.#snapshot === null && isRecoveryOver()) {
      // The view needs no mask. Store it for the next snapshot.
      this.#endedAt = longAgo;
      if (this.isPauseCauseKnown && isSettled) this.#viewBeforeSnapshot = view;
      return view;
    }
    const labBeforeSnapshot = viewBeforeSnapshot && {
      state: viewBeforeSnapshot.state,
      nodes: viewBeforeSnapshot.nodes,
      databases: viewBeforeSnapshot.databases,
    };
    return { ...view, warnings: viewBeforeSnapshot?.warnings ?? [], saving: { before: labBeforeSnapshot } };
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
  }

  /** Checks whether a snapshot is in progress, and reports when one starts or finishes. */
  async #poll(): Promise<void> {
    const { findSnapshot, onChange, onStartOrEnd, now } = this.dependencies;
    const previousSnapshot = this.#snapshot;
    this.#isPolling = true;
    try {
      this.#snapshot = await findSnapshot();
    } catch (error) {
      // Ignore the error: the nodes' states already show that their engine does not respond.
      if (!(error instanceof LabError)) throw error;
      this.#snapshot = null;
    } finally {
      this.#isPolling = false;
    }
    if (this.#isClosed) return;
    // Somebody else has paused a node, which an earlier snapshot does not explain.
    if (previousSnapshot === null && this.#snapshot === null) this.#endedAt = longAgo;
    if (previousSnapshot === null && this.#snapshot !== null) onStartOrEnd('start', this.#snapshot);
    if (previousSnapshot !== null && this.#snapshot === null) {
      onStartOrEnd('end', previousSnapshot);
      this.#endedAt = now();
    }
    // During the snapshot, poll again. After it, schedule a new view for the end of the recovery timeout.
    if (this.#snapshot !== null) this.#timer = setTimeout(() => void this.#poll(), pollIntervalMs).unref();
    else if (previousSnapshot !== null) this.#timer = setTimeout(onChange, recoveryTimeoutMs + 1).unref();
    onChange();
  }
}

/** Returns a text that changes with the state of a node, and with any fault of a link. */
export const fingerprintFaults = (view: LabView): string =>
  JSON.stringify([view.nodes.map(({ id, state, cut }) => [id, state, cut]), listLabLinks(view)]);

const withoutPauses = (view: LabView): LabView => ({
  ...view,
  nodes: view.nodes.map((node) => (node.state === 'paused' ? { ...node, state: 'running' } : node)),
});

/**
 * Whether the lab has the same headline as in an earlier view, and no more warnings than then. If there is no earlier
 * view, the lab must be healthy.
 */
export function hasRecovered(earlierView: LabView | null, view: LabView): boolean {
  const getVerdict = (labView: LabView) => computeVerdict({ ...labView, state: 'complete' }, 0);
  const verdictBefore = earlierView === null ? null : getVerdict(earlierView);
  const verdictNow = getVerdict(view);
  if (earlierView === null) return verdictNow?.healthy === true;
  return (
    verdictBefore?.text === verdictNow?.text &&
    verdictBefore?.mark === verdictNow?.mark &&
    view.warnings.length <= earlierView.warnings.length
  );
}
