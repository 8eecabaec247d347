import type { FoundNode } from '../found-resources.ts';
import type { NodeAccess } from '../node-access.ts';
import { NodeSockets, type ChannelListener } from './node-sockets.ts';
import type { Pace } from '../../lib/pace.ts';

/**
 * Holds one `NodeSockets` for each node of a lab. The lab's sources share them, so that each node runs only a single
 * relay program.
 */
export class LabSockets {
  readonly #byId = new Map<string, NodeSockets>();

  /** @param observe is given if the sockets serve an observer, and returns its listener for a node */
  constructor(
    private readonly engine: Pick<NodeAccess, 'attach'>,
    private readonly observe?: (id: string) => ChannelListener,
    private readonly pace?: Pace,
  ) {}

  /** Returns the sockets of a node, creating them on first use. @param id the engine's id of the node */
  getForNode(id: string): NodeSockets {
    const sockets = this.#byId.get(id) ?? new NodeSockets(this.engine, id, this.observe?.(id), this.pace);
    this.#byId.set(id, sockets);
    return sockets;
  }

  /**
   * Applies the nodes' timeout factors, which give slow nodes more time. Call it before their sources send the first
   * request.
   */
  setTimeoutFactors(nodes: readonly Pick<FoundNode, 'id' | 'timeoutFactor'>[]): void {
    for (const { id, timeoutFactor } of nodes)
      if (timeoutFactor !== undefined || this.#byId.has(id)) this.getForNode(id).timeoutFactor = timeoutFactor ?? 1;
  }

  /** Closes the sockets of every node that is not in `nodes`, or whose state is `gone`. */
  retainOnly(nodes: readonly Pick<FoundNode, 'id' | 'state'>[]): void {
    for (const [id, sockets] of this.#byId) {
      const node = nodes.find((candidate) => candidate.id === id && candidate.state !== 'gone');
      if (node !== undefined) continue;
      sockets.close();
      this.#byId.delete(id);
    }
  }

  close(): void {
    for (const sockets of this.#byId.values()) sockets.close();
  }
}
