import type { Millis } from '../../../../shared/model/observed.ts';
import { ClusterQuery } from './cluster-query.ts';

const timing = { intervalMs: 3000, idleIntervalMs: 3000, timeoutMs: 4000, retryDelayMs: 1000 };

export interface StuckMembersOptions<N> {
  readonly now: () => Millis;
  /** Sends a request that needs the global database. @throws LabError if the node does not respond */
  readonly query: (member: N, timeout: number) => Promise<unknown>;
  readonly onChange: () => void;
}

/**
 * Detects LXD members that vote but serve no requests, by polling each with a request that needs the global database. A
 * daemon has a single connection to the leader. If the leader hangs, that connection can stay blocked long after
 * another has been elected (seen with LXD 5.0.2: "Failed to begin transaction: context deadline exceeded").
 */
export class StuckMembers<N> {
  readonly #queries = new Map<N, ClusterQuery<N, unknown>>();

  constructor(private readonly options: StuckMembersOptions<N>) {}

  /** The members whose last request failed. */
  get nodes(): readonly N[] {
    return [...this.#queries].filter(([, { settled, observed }]) => settled && !observed.answers).map(([node]) => node);
  }

  /** Returns the error of the last request to this member, or null if it succeeded. */
  getLastError(node: N): string | null {
    return this.#queries.get(node)?.failure?.text ?? null;
  }

  get isInitialPollPending(): boolean {
    return [...this.#queries.values()].some(({ settled }) => !settled);
  }

  /** Sets the nodes to poll, and stops polling all others. */
  follow(nodes: readonly N[]): void {
    for (const [node, query] of this.#queries) {
      if (nodes.includes(node)) continue;
      query.close();
      this.#queries.delete(node);
    }
    for (const node of nodes.filter((one) => !this.#queries.has(one))) {
      const query = new ClusterQuery({ ...this.options, source: 'API', timing, nodes: () => [node] });
      this.#queries.set(node, query);
      query.pollNow();
    }
  }
}
