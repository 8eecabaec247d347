import { LabError } from '../../../../shared/errors.ts';
import type { Millis, Observed } from '../../../../shared/model/observed.ts';
import { Poller } from '../../../lib/poller.ts';
import type { Pace } from '../../../lib/pace.ts';

/**
 * A cluster counts as idle, and is polled less often, after this time without a call of `pollNow`, a changed result or
 * a failure.
 */
const idleAfterMs = 15_000;

/** The timing of a polled query, in milliseconds. */
export interface PollTiming {
  /** The interval between two polls. */
  readonly intervalMs: number;
  /** The interval while the cluster is idle. */
  readonly idleIntervalMs: number;
  /** The timeout for a response. */
  readonly timeoutMs: number;
  /** The delay after a failure until another node is queried. */
  readonly retryDelayMs: number;
}

export interface ClusterQueryOptions<N, T> {
  /** The text that is shown as the source, e.g. `GET /1.0/cluster/members`. */
  readonly sourceLabel: string;
  readonly timing: PollTiming;
  readonly now: () => Millis;
  readonly pace?: Pace | undefined;
  /** Returns the nodes that can be queried, the best one first. */
  readonly listCandidates: () => readonly N[];
  /** Whether nothing arrives from a node. A query to it then neither ends nor times out. */
  readonly isSilent?: (node: N) => boolean;
  /** Runs the query on one node. @throws LabError if the node does not respond */
  readonly query: (node: N, timeout: number) => Promise<T>;
  readonly onChange: () => void;
}

/**
 * Polls a query that any member can serve for the whole cluster, and fails over to another node if one does not
 * respond. Polling is needed because LXD sends no events about the leader or offline members. `N` is the type of a node
 * and `T` that of the result.
 */
export class ClusterQuery<N, T> {
  #value: T | null = null;
  #observedAt: Millis | null = null;
  #isResponding = false;
  #hasOutcome = false;
  /** The nodes that have failed since the last response, in the order of their failures. */
  #failedNodes: readonly N[] = [];
  #lastResponder: N | null = null;
  #error: string | null = null;
  #lastActivityAt: Millis = 0;
  #pending: { readonly node: N; readonly abandon: () => void } | null = null;
  readonly #poller: Poller;

  constructor(private readonly options: ClusterQueryOptions<N, T>) {
    this.#poller = new Poller(() => this.#poll(), undefined, options.pace);
  }

  /** The last response, or null before the first. */
  get value(): T | null {
    return this.#value;
  }

  /** The node whose query failed last, with its error. Null after a successful response. */
  get lastFailure(): { readonly node: N; readonly text: string } | null {
    const node = this.#failedNodes.at(-1);
    return node === undefined || this.#error === null ? null : { node, text: this.#error };
  }

  get observed(): Observed {
    return { source: this.options.sourceLabel, observedAt: this.#observedAt, answers: this.#isResponding };
  }

  /** True once a query has succeeded or failed, or if there is no node to query. */
  get settled(): boolean {
    return this.#hasOutcome || this.options.listCandidates().length === 0;
  }

  /**
   * Polls immediately. If a query is in flight, its response may predate the reason for this call, so another poll
   * follows it.
   */
  pollNow(): void {
    this.#lastActivityAt = this.options.now();
    this.#poller.request();
    const { isSilent = () => false, listCandidates } = this.options;
    if (this.#pending !== null && isSilent(this.#pending.node) && !listCandidates().every(isSilent))
      this.#pending.abandon();
  }

  close(): void {
    this.#poller.close();
  }

  /** Runs the query once, and returns the time until the next poll. */
  async #poll(): Promise<number | null> {
    const { timing, now, query } = this.options;
    const node = this.#chooseNode();
    // There is no node to query. Polling resumes with the next call of `pollNow`.
    if (node === undefined) {
      this.#recordOutcome({ responds: false });
      return null;
    }
    const hadFailures = this.#failedNodes.length > 0;
    let nextDelayMs = timing.intervalMs;
    try {
      const abandoned = new Promise<null>((resolve) => (this.#pending = { node, abandon: () => resolve(null) }));
      const response = await Promise.race([query(node, timing.timeoutMs).then((value) => ({ value })), abandoned]);
      if (response === null) return null;
      const { value } = response;
      const hasChanged = JSON.stringify(value) !== JSON.stringify(this.#value);
      if (hasChanged || hadFailures) this.#lastActivityAt = now();
      if (now() - this.#lastActivityAt >= idleAfterMs) nextDelayMs = timing.idleIntervalMs;
      this.#value = value;
      this.#observedAt = now();
      this.#failedNodes = [];
      this.#lastResponder = node;
      this.#recordOutcome({ responds: true, hasValueChanged: hasChanged });
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      const otherFailedNodes = this.#failedNodes.filter((failedNode) => failedNode !== node);
      this.#failedNodes = [...otherFailedNodes, node];
      this.#error = error.message;
      nextDelayMs = timing.retryDelayMs;
      // A first failure is not reported yet if another poll follows at once, because that poll may get a response from
      // another node.
      const shouldDeferReport = this.#poller.isRequested && !hadFailures;
      if (!shouldDeferReport) this.#recordOutcome({ responds: false });
    }
    return nextDelayMs;
  }

  /**
   * Chooses the node to query, which is normally the best one. After a failure, the order is: the node that responded
   * last unless it has failed, any other node that has not failed, and then the node that failed longest ago. This
   * gives every node a turn, even if several hang.
   */
  #chooseNode(): N | undefined {
    const all = this.options.listCandidates();
    const heard = all.filter((one) => this.options.isSilent?.(one) !== true);
    const candidates = heard.length > 0 ? heard : all;
    if (this.#failedNodes.length === 0) return candidates[0];
    const nodesWithoutFailure = candidates.filter((one) => !this.#failedNodes.includes(one));
    return (
      nodesWithoutFailure.find((one) => one === this.#lastResponder) ??
      nodesWithoutFailure[0] ??
      this.#failedNodes.find((one) => candidates.includes(one))
    );
  }

  /** Records the outcome of a poll, and calls `onChange` if the value or the reachability has changed. */
  #recordOutcome({ responds, hasValueChanged = false }: { responds: boolean; hasValueChanged?: boolean }): void {
    const hasReachabilityChanged = responds !== this.#isResponding || !this.#hasOutcome;
    this.#isResponding = responds;
    this.#hasOutcome ||= this.options.listCandidates().length > 0;
    if ((hasValueChanged || hasReachabilityChanged) && !this.#poller.isClosed) this.options.onChange();
  }
}
