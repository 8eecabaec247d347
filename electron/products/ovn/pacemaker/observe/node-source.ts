import { LabError } from '../../../../../shared/errors.ts';
import { querySocket } from '../../../../engines/nodes/query-socket.ts';
import type { NodeSocket } from '../../../../engines/nodes/node-sockets.ts';
import { nodeTimers } from '../../../../lib/node-timers.ts';
import type { SourceOptions } from '../../../../core/observers/observed-lab.ts';
import { PolledSource } from '../../../../core/observers/polled-source.ts';
import {
  parseNodeClusterView,
  parsePlacementInputs,
  type NodeClusterView,
  type PlacementInputs,
} from './node-cluster-view.ts';

/**
 * The intervals and timeouts for polling a node. Each poll costs the node 45 ms of processor time, half of it for
 * Corosync's tools.
 */
const timingMs = {
  /** A watched node is polled if it has sent nothing for this long. */
  maxSilence: 5000,
  /** The interval between two polls of a watched node, i.e. one that reports its changes. */
  intervalWithWatch: 15_000,
  /** The interval between two polls of a node that is not watched, or does not respond. */
  intervalWithoutWatch: 1000,
  /** The timeout of a poll. Each of the three tools that the node runs for it has 3 s. */
  pollTimeout: 10_000,
  placementInputsTimeout: 4000,
  /** How long a response waits for its placement inputs before it is shown without them. */
  placementInputsWait: 500,
};
/**
 * How long the planning of a run waits for a response that is late or incomplete. After that, the plan is made without
 * the response.
 */
const lateResponseTimeoutMs = 15_000;
/**
 * The minimum time between two polls after a change: `factor` times as long as the last poll took, but between `minMs`
 * and `maxMs`.
 */
const pollThrottle = { factor: 2, minMs: 250, maxMs: 750 };

export interface NodeSourceOptions extends SourceOptions {
  /**
   * Called when the node reports a different membership. The other nodes should then be polled too, because a node that
   * hangs reports nothing by itself.
   */
  readonly onMembershipChange: () => void;
  /** Called when the node has sent a sign of life without a change, which confirms its previous state. */
  readonly onUnchanged: () => void;
}

/** The socket of the service `cluster-state` in the node image. */
const socket = '/run/cluster-state.sock';

/**
 * Observes one node's view of its Pacemaker cluster, through the node's service `cluster-state`, which takes three
 * requests:
 * - `state`: a poll, which returns the node's view. The node is polled after each change, and at regular intervals.
 * - `watch`: stays open. The node's `cluster-watch` sends a line when something may have changed, and other lines as a
 *   sign of life.
 * - `why`: returns the *placement inputs*, i.e. the configuration and scores that explain where resources run. After
 *   the initial poll, the observer only needs them from one node, and selects it with `setRequestsPlacementInputs`.
 */
export class PacemakerNodeSource extends PolledSource {
  #clusterView: NodeClusterView | null = null;
  #placementInputs: PlacementInputs | null = null;
  /**
   * The text of the last response to `state`, without its timestamps. Equal texts mean an unchanged cluster, so this
   * text also identifies the state that placement inputs explain.
   */
  #lastResponse = '';
  /** The response that `#placementInputs` explain. They are out of date while it differs from `#lastResponse`. */
  #responseWithInputs = '';
  /** The response whose placement inputs did not arrive in time, so that nobody goes on waiting for them. */
  #responseWhoseInputsFailed = '';
  #requestsPlacementInputs = false;
  /** Whether something may have changed since the last poll. */
  #mayHaveChanged = false;
  #polledAt = Number.NEGATIVE_INFINITY;
  #lastPollDurationMs = 0;
  #watchSocket: NodeSocket | null = null;
  #isWatching = false;
  /** When `cluster-watch` last sent a line. */
  #lastWatchLineAt = Number.NEGATIVE_INFINITY;
  /** Since when there has been no complete response. Null if the last one was complete. */
  #lateSince: number | null = null;
  /** Whether the node has an older image without `cluster-watch`. */
  #isWatchUnsupported = false;

  constructor(private readonly options: NodeSourceOptions) {
    super(options.now, options.sockets.pace);
    void this.poll();
  }

  get node(): string {
    return this.options.node;
  }

  /** The node's view of the cluster in its last response. It is kept while the node does not respond. */
  get clusterView(): NodeClusterView | null {
    return this.#clusterView;
  }

  /** The placement inputs for the current view, or null while they are not known. */
  get placementInputs(): PlacementInputs | null {
    return this.#responseWithInputs === this.#lastResponse ? this.#placementInputs : null;
  }

  /** Whether the placement inputs were requested and may still arrive. The source is not settled until then. */
  get awaitsPlacementInputs(): boolean {
    return (
      this.answers &&
      this.#requestsPlacementInputs &&
      hasPacemakerStatus(this.#clusterView) &&
      !this.#hasInputsRequestEnded()
    );
  }

  /**
   * Whether the last poll got no response or an incomplete one (one of the node's daemons was unresponsive), and
   * `lateResponseTimeoutMs` has not passed yet. The source is not settled meanwhile.
   */
  get isResponseLate(): boolean {
    return this.isActive && this.#lateSince !== null && performance.now() - this.#lateSince < lateResponseTimeoutMs;
  }

  override get settled(): boolean {
    return !this.asking && !this.awaitsPlacementInputs && !this.isResponseLate;
  }

  /** Sets whether the placement inputs are requested after each change. */
  setRequestsPlacementInputs(isEnabled: boolean): void {
    this.#requestsPlacementInputs = isEnabled;
    if (isEnabled && this.#lacksPlacementInputs(this.#lastResponse, this.#clusterView)) this.notifyChange();
  }

  /** Notes that something may have changed, and polls as soon as that does not put too much load on the node. */
  notifyChange(): void {
    this.#mayHaveChanged = true;
    this.options.sockets.pace.hurry();
    this.scheduleNextPoll();
  }

  override close(): void {
    super.close();
    this.#watchSocket?.close();
  }

  /**
   * Opens the watch if necessary, and requests the state. Also requests the placement inputs, if they are needed and
   * not known.
   */
  protected async pollOnce(): Promise<void> {
    this.#mayHaveChanged = false;
    this.#polledAt = performance.now();
    if (this.#watchSocket === null && !this.#isWatchUnsupported) this.#openWatch();
    try {
      const rawResponse = await this.#request('state', timingMs.pollTimeout);
      const response = removeTimestamps(rawResponse);
      const clusterView = response === this.#lastResponse ? this.#clusterView : parseNodeClusterView(rawResponse);
      // The first poll always requests them, because the observer has not selected a node yet.
      const needsPlacementInputs = this.#requestsPlacementInputs || this.#clusterView === null;
      if (needsPlacementInputs && this.#lacksPlacementInputs(response, clusterView))
        await this.#holdBackForPlacementInputs(response, clusterView);
      this.#acceptResponse(response, clusterView);
      this.recordResponse();
      const isIncomplete = clusterView !== null && clusterView.unresponsiveDaemons.length > 0;
      this.#recordLateness(isIncomplete);
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      // A watch that failed on an unresponsive node does not prove that its image lacks `cluster-watch`, so try it
      // again.
      this.#isWatchUnsupported = false;
      this.recordNoResponse();
      this.#recordLateness(true);
    } finally {
      this.#lastPollDurationMs = performance.now() - this.#polledAt;
    }
  }

  protected afterPoll(): void {
    this.options.onChange();
  }

  protected getPollIntervalMs(): number {
    const nextPollAt = this.#mayHaveChanged ? this.#getEarliestPollTime() : this.#getRegularPollTime();
    return Math.max(0, nextPollAt - performance.now());
  }

  /** Returns when the next poll is due if nothing changes. */
  #getRegularPollTime(): number {
    if (!this.answers || !this.#isWatching || this.#lateSince !== null)
      return this.#polledAt + timingMs.intervalWithoutWatch;
    const lastSignOfLifeAt = Math.max(this.#polledAt, this.#lastWatchLineAt);
    // Each sign of life replaces the schedule, so the pace would never get to hold this poll.
    const intervalMs = timingMs.intervalWithWatch + this.options.sockets.pace.maxDelayMs;
    return Math.min(this.#polledAt + intervalMs, lastSignOfLifeAt + timingMs.maxSilence);
  }

  /** Returns the earliest time of the next poll after a change. */
  #getEarliestPollTime(): number {
    return (
      this.#polledAt +
      Math.min(pollThrottle.maxMs, Math.max(pollThrottle.minMs, pollThrottle.factor * this.#lastPollDurationMs))
    );
  }

  /** Records whether the last poll got no response or an incomplete one, and since when that has been so. */
  #recordLateness(isLate: boolean): void {
    this.#lateSince = isLate ? (this.#lateSince ?? this.#polledAt) : null;
  }

  /** Stores a response that differs from the last one, and reports if the membership has changed. */
  #acceptResponse(response: string, clusterView: NodeClusterView | null): void {
    if (response === this.#lastResponse || clusterView === null) return;
    const previousView = this.#clusterView;
    this.#clusterView = clusterView;
    this.#lastResponse = response;
    if (previousView !== null && getMembershipKey(previousView) !== getMembershipKey(clusterView))
      this.options.onMembershipChange();
  }

  /** Whether the placement inputs for the last response have either arrived or timed out. */
  #hasInputsRequestEnded(): boolean {
    return this.#lastResponse === this.#responseWithInputs || this.#lastResponse === this.#responseWhoseInputsFailed;
  }

  /** Whether there are placement inputs for this response that have not been read yet. */
  #lacksPlacementInputs(response: string, clusterView: NodeClusterView | null): boolean {
    return hasPacemakerStatus(clusterView) && this.#responseWithInputs !== response;
  }

  /**
   * Reads the placement inputs of a response that is not shown yet, so that both can be shown together. If they take
   * long, it shows the response without them, and goes on waiting.
   */
  #holdBackForPlacementInputs(response: string, clusterView: NodeClusterView | null): Promise<void> {
    const cancelTimer = nodeTimers.after(timingMs.placementInputsWait, () => {
      this.#acceptResponse(response, clusterView);
      this.recordResponse();
      if (this.isActive) this.options.onChange();
    });
    return this.#readPlacementInputs(response).finally(cancelTimer);
  }

  /** Requests the placement inputs. They stay unknown if they do not arrive in time. */
  async #readPlacementInputs(response: string): Promise<void> {
    try {
      this.#placementInputs = parsePlacementInputs(await this.#request('why', timingMs.placementInputsTimeout));
      this.#responseWithInputs = response;
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      this.#responseWhoseInputsFailed = response;
    }
  }

  /** Starts the request `watch`. If it ends before its first line, the node's image is assumed not to support it. */
  #openWatch(): void {
    const watch = this.options.sockets.open(socket);
    this.#watchSocket = watch;
    watch.onText((text) => {
      this.#lastWatchLineAt = performance.now();
      this.#isWatching = true;
      // The first line, `watching`, counts as a change, because earlier changes were not reported.
      if (/changed|watching/.test(text)) this.notifyChange();
      else if (this.answers && !this.isPollInProgress) {
        this.recordResponse();
        this.scheduleNextPoll();
        this.options.onUnchanged();
      }
    });
    watch.onClose(() => {
      if (this.#watchSocket !== watch) return;
      this.#watchSocket = null;
      this.#isWatchUnsupported = !this.#isWatching;
      this.#isWatching = false;
    });
    watch.write('watch\n');
  }

  /** Sends a request to `cluster-state`. @throws LabError 'source/silent' */
  #request(line: 'state' | 'why', timeoutMs: number): Promise<string> {
    const { sockets, node } = this.options;
    return querySocket(sockets, { node, socketPath: socket, line, timeoutMs });
  }
}

/** Removes the timestamps, which differ in every response. */
function removeTimestamps(rawResponse: string): string {
  return rawResponse.replace(/^Date:.*$|last_updated="[^"]*"|<last_update time="[^"]*"\/>/gm, '');
}

/** Returns a fingerprint of the membership, as this node sees it. */
function getMembershipKey({ corosync, corosyncLinks, pacemaker }: NodeClusterView): string {
  return JSON.stringify([corosync, corosyncLinks, pacemaker?.dc, pacemaker?.nodes]);
}

/** Whether Pacemaker itself has responded on the node. Only then are there placement inputs to request. */
function hasPacemakerStatus(clusterView: NodeClusterView | null): boolean {
  return clusterView?.pacemaker != null;
}
