import type { Millis } from '../../../../shared/model/observed.ts';
import { ClusterQuery } from './cluster-query.ts';

const pace = { every: 3000, calm: 3000, answer: 4000, retry: 1000 };

export interface StuckOptions<N> {
  readonly now: () => Millis;
  /** Sends a request that needs the global database. @throws LabError if the node does not respond */
  readonly ask: (member: N, timeout: number) => Promise<unknown>;
  readonly onChange: () => void;
}

/**
 * Finds members that vote, but serve no requests. A daemon has a single connection to the leader. If the leader hangs,
 * that connection can stay blocked long after the election of another (seen with LXD 5.0.2: "Failed to begin
 * transaction: context deadline exceeded").
 */
export class StuckMembers<N> {
  readonly #queries = new Map<N, ClusterQuery<N, unknown>>();

  constructor(private readonly options: StuckOptions<N>) {}

  get nodes(): readonly N[] {
    return [...this.#queries].filter(([, { settled, observed }]) => settled && !observed.answers).map(([node]) => node);
  }

  /** What the last request to this member ended with. */
  errorOf(node: N): string | null {
    return this.#queries.get(node)?.failure?.text ?? null;
  }

  get isAsking(): boolean {
    return [...this.#queries.values()].some(({ settled }) => !settled);
  }

  /** Asks exactly these nodes from now on. */
  follow(nodes: readonly N[]): void {
    for (const [node, query] of this.#queries) {
      if (nodes.includes(node)) continue;
      query.close();
      this.#queries.delete(node);
    }
    for (const node of nodes.filter((one) => !this.#queries.has(one))) {
      const query = new ClusterQuery({ ...this.options, source: 'API', pace, nodes: () => [node] });
      this.#queries.set(node, query);
      query.now();
    }
  }
}
