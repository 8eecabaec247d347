import type { NodeState } from '../../../shared/model/node.ts';
import type { Millis } from '../../../shared/model/observed.ts';
import type { FoundNode } from '../../engines/found.ts';
import { detachedAddresses } from '../../engines/nodes/addresses.ts';

/** A node as its sources need it. */
export interface WatchedNode {
  readonly id: string;
  readonly name: string;
  readonly state: NodeState;
  /** When it started. After another start all daemons are new. */
  readonly since: Millis | null;
  /** Its addresses on networks from which it is disconnected. */
  readonly detached: readonly string[];
}

export function watchedNodes(nodes: readonly FoundNode[]): readonly WatchedNode[] {
  return nodes.map((node) => ({
    id: node.id,
    name: node.node,
    state: node.state,
    since: node.since,
    detached: detachedAddresses(node),
  }));
}

/** One source on each node that is running or paused. Opens a new one after each start of a node. */
export class NodeSources<S extends { readonly asking: boolean; close(): void }> {
  readonly #open = new Map<string, { readonly node: WatchedNode; readonly source: S; isClosed: boolean }>();
  /**
   * Nodes that were already running at first. Only for these, a missing answer means that they were not asked for long
   * enough.
   */
  #runningAtFirst: Set<string> | null = null;
  #nodes: readonly WatchedNode[] = [];

  constructor(private readonly make: (node: WatchedNode) => S) {}

  /** As the engine lists them. */
  get nodes(): readonly WatchedNode[] {
    return this.#nodes;
  }

  /** Includes the sources of stopped nodes. They are closed and have the last known values. */
  get all(): readonly S[] {
    return [...this.#open.values()].map(({ source }) => source);
  }

  of(node: string): S | undefined {
    return this.#open.get(node)?.source;
  }

  /** Opens and closes sources. The one of a stopped node keeps the last known values. */
  set(nodes: readonly WatchedNode[]): void {
    this.#nodes = nodes;
    this.#runningAtFirst ??= new Set(nodes.filter((node) => node.state === 'running').map((node) => node.name));
    for (const [name, { source }] of this.#open)
      if (!nodes.some((node) => node.name === name)) {
        source.close();
        this.#open.delete(name);
      }
    for (const node of nodes) {
      const open = this.#open.get(node.name);
      const runs = node.state === 'running' || node.state === 'paused';
      // The engine cannot be reached, so the state of the node is unknown, and its source may still work.
      if (node.state === 'unreachable') continue;
      const restarted =
        open !== undefined && (open.node.id !== node.id || (node.since !== null && open.node.since !== node.since));
      if (open !== undefined && (!runs || restarted)) {
        open.source.close();
        open.isClosed = true;
        this.#runningAtFirst.delete(node.name);
      }
      // A late answer of the engine can list a running node as stopped, so it can come back without another start.
      if (runs && open?.isClosed !== false)
        this.#open.set(node.name, { node, source: this.make(node), isClosed: false });
    }
  }

  /**
   * The first answer of that node is still missing, and nothing has failed: it is too early to say that it does not
   * respond.
   */
  asking(node: string): boolean {
    const state = this.#nodes.find((one) => one.name === node)?.state;
    return state === 'running' && this.#runningAtFirst?.has(node) === true && this.of(node)?.asking === true;
  }

  close(): void {
    for (const source of this.all) source.close();
    this.#open.clear();
  }
}
