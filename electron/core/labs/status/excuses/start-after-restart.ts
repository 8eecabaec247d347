import { listLabLinks } from '../../../../../shared/links/reach.ts';
import type { LabView } from '../../../../../shared/model/lab.ts';
import type { Millis } from '../../../../../shared/model/observed.ts';
import type { Warning } from '../../../../../shared/model/warning.ts';
import { computeVerdict } from '../../../../../shared/verdict/verdict.ts';
import type { FoundNode, FoundResources } from '../../../../engines/found-resources.ts';
import { nodeTimers } from '../../../../lib/node-timers.ts';
import { findEngineInterruption } from '../../engine-interruptions.ts';
import { hasNewFault } from './excuse.ts';

/** The times that count from the latest start of a node. They are longer for slow nodes. */
const timeoutsMs = {
  /** A node that is still stopped was not meant to be started. */
  nextNode: 5000,
  /** Whatever is still wrong is shown as the cluster's fault. */
  recovery: 30_000,
};

/**
 * Follows the start of a lab that a restart of the engine has stopped. The start ends when the lab is healthy, when
 * something happens that a start does not explain, or after a timeout.
 */
export class StartAfterRestart {
  /** The nodes of the last listing, from the restart until the end of the start. Null at other times. */
  #nodes: readonly FoundNode[] | null = null;
  /** When the start times out. Null until it begins. */
  #deadlineAt: Millis | null = null;
  #stopTimer: () => void = () => {};

  constructor(
    private readonly now: () => Millis,
    private readonly onTimeout: () => void,
  ) {}

  /** Takes each listing of the lab, even while it is not observed: the home page only observes labs that run. */
  handleListing(listing: FoundResources): void {
    const { nodes } = listing;
    if (findEngineInterruption(listing)?.code === 'engine/restarted') {
      this.end();
      this.#nodes = nodes;
      return;
    }
    const earlierNodes = this.#nodes;
    if (earlierNodes === null) return;
    const getEarlierState = ({ id }: FoundNode) => earlierNodes.find((node) => node.id === id)?.state;
    const isPartOfStart = (node: FoundNode) =>
      getEarlierState(node) === 'stopped'
        ? node.state === 'stopped' || node.state === 'running'
        : getEarlierState(node) === node.state;
    const isOverdue = this.#deadlineAt !== null && this.now() >= this.#deadlineAt;
    if (isOverdue || nodes.length !== earlierNodes.length || !nodes.every(isPartOfStart)) return this.end();
    this.#nodes = nodes;
    if (this.#deadlineAt === null || nodes.some((node) => node.state !== getEarlierState(node)))
      this.#setDeadline(nodes);
  }

  /**
   * Returns the notice for a view that belongs to the start, or else null.
   * @param isSettled whether every source has responded or timed out
   */
  findWarning(view: LabView, isSettled: boolean): Warning | null {
    if (this.#deadlineAt === null) return null;
    const hasOtherCause = hasNewFault(null, view) || view.nodes.some(({ cut }) => cut) || listLabLinks(view).length > 0;
    if (hasOtherCause || view.at >= this.#deadlineAt || (isSettled && computeVerdict(view, view.at).healthy)) {
      this.end();
      return null;
    }
    return {
      code: 'lab/starting',
      message: 'The lab is starting after a restart. Quorate is waiting for the servers to find each other again.',
      stoppedNodes: view.nodes.filter(({ state }) => state === 'stopped').map(({ name }) => name),
    };
  }

  /** Stops following the start. */
  end(): void {
    this.#nodes = this.#deadlineAt = null;
    this.#stopTimer();
  }

  #setDeadline(nodes: readonly FoundNode[]): void {
    const timeoutFactor = Math.max(1, ...nodes.map((node) => node.timeoutFactor ?? 1));
    const isAnyStopped = nodes.some(({ state }) => state === 'stopped');
    const timeoutMs = (isAnyStopped ? timeoutsMs.nextNode : timeoutsMs.recovery) * timeoutFactor;
    this.#deadlineAt = this.now() + timeoutMs;
    this.#stopTimer();
    this.#stopTimer = nodeTimers.after(timeoutMs + 1, this.onTimeout);
  }
}
