import type { NodeState } from '../../../shared/model/node.ts';
import type { Millis } from '../../../shared/model/observed.ts';
import type { FoundNode } from '../../engines/found-resources.ts';
import { listDetachedAddresses } from '../../engines/nodes/addresses.ts';

/** The state of a node that matters to its sources (connections or pollers that read a server's status). */
export interface WatchedNode {
  readonly id: string;
  readonly name: string;
  readonly state: NodeState;
  /** When the node started. If this changes, all its daemons have restarted. */
  readonly startedAt: Millis | null;
  /** Its addresses on networks from which it is disconnected. */
  readonly disconnectedAddresses: readonly string[];
  /** How often the channel to the node has broken and was opened again. Missing if it never has. */
  readonly reconnections?: number;
}

/** A node as the engine lists it, with what its observer knows about the channel to it. */
export type ObservedNode = FoundNode & Pick<WatchedNode, 'reconnections'>;

/** Converts the engine's nodes to {@link WatchedNode}s. */
export function toWatchedNodes(nodes: readonly ObservedNode[]): readonly WatchedNode[] {
  return nodes.map((node) => ({
    id: node.id,
    name: node.node,
    state: node.state,
    startedAt: node.since,
    disconnectedAddresses: listDetachedAddresses(node),
    ...(node.reconnections !== undefined && { reconnections: node.reconnections }),
  }));
}

/**
 * Maintains one source of status on each node that is running or paused, and opens a new one after each start of a
 * node.
 */
export class NodeSources<S extends { readonly asking: boolean; close(): void }> {
  readonly #entries = new Map<string, { readonly node: WatchedNode; readonly source: S; isClosed: boolean }>();
  /** The nodes that have been running ever since the first call of `syncWithNodes`. Null before that call. */
  #continuouslyRunningNodes: Set<string> | null = null;
  #nodes: readonly WatchedNode[] = [];

  constructor(private readonly openSource: (node: WatchedNode) => S) {}

  /** The nodes as the engine last listed them. */
  get nodes(): readonly WatchedNode[] {
    return this.#nodes;
  }

  /** All sources, including those of stopped nodes, which are closed and have the last known values. */
  get all(): readonly S[] {
    return [...this.#entries.values()].map(({ source }) => source);
  }

  get(node: string): S | undefined {
    return this.#entries.get(node)?.source;
  }

  /**
   * Opens and closes sources to match these nodes:
   * - The source of a node that no longer exists is closed and forgotten.
   * - The source of a node that has stopped or restarted is closed, but keeps its last known values.
   * - The source of a node whose channel has broken is replaced, as if the observation began again.
   * - A running or paused node without an open source gets a new source.
   */
  syncWithNodes(nodes: readonly WatchedNode[]): void {
    this.#nodes = nodes;
    this.#continuouslyRunningNodes ??= new Set(
      nodes.filter(({ state }) => state === 'running' || state === 'unreachable').map((node) => node.name),
    );
    for (const [name, { source }] of this.#entries)
      if (!nodes.some((node) => node.name === name)) {
        source.close();
        this.#entries.delete(name);
      }
    for (const node of nodes) {
      const entry = this.#entries.get(node.name);
      const isUp = node.state === 'running' || node.state === 'paused';
      // The engine cannot be reached, so the state of the node is unknown, and its source may still work.
      if (node.state === 'unreachable') continue;
      const hasRestarted =
        entry !== undefined &&
        (entry.node.id !== node.id || (node.startedAt !== null && entry.node.startedAt !== node.startedAt));
      if (entry !== undefined && (!isUp || hasRestarted)) {
        entry.source.close();
        entry.isClosed = true;
        this.#continuouslyRunningNodes.delete(node.name);
      } else if (entry !== undefined && entry.node.reconnections !== node.reconnections) {
        entry.source.close();
        entry.isClosed = true;
        this.#continuouslyRunningNodes.add(node.name);
      }
      // An outdated response of the engine can list a running node as stopped, so a closed source is reopened even
      // without a restart.
      const hasOpenSource = entry !== undefined && !entry.isClosed;
      if (isUp && !hasOpenSource)
        this.#entries.set(node.name, { node, source: this.openSource(node), isClosed: false });
    }
  }

  /**
   * Whether a node's first response is still outstanding, so that it is too early to call the node unresponsive. This
   * only applies to a node that has been running since observation began.
   */
  isAwaitingFirstResponse(node: string): boolean {
    const state = this.#nodes.find((watchedNode) => watchedNode.name === node)?.state;
    const isAsking =
      state === 'unreachable'
        ? this.get(node)?.asking !== false
        : state === 'running' && this.get(node)?.asking === true;
    return isAsking && this.#continuouslyRunningNodes?.has(node) === true;
  }

  close(): void {
    for (const source of this.all) source.close();
    this.#entries.clear();
  }
}
