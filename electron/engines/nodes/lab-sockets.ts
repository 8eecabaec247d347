import type { FoundNode } from '../found.ts';
import type { NodeAccess } from '../node-access.ts';
import { NodeSockets } from './node-sockets.ts';

/** The sockets of all nodes of a lab. Its sources share them, so that each node runs a single program for them. */
export class LabSockets {
  readonly #byId = new Map<string, NodeSockets>();

  constructor(private readonly engine: Pick<NodeAccess, 'attach'>) {}

  /** @param id the engine's id of the node */
  of(id: string): NodeSockets {
    const known = this.#byId.get(id) ?? new NodeSockets(this.engine, id);
    this.#byId.set(id, known);
    return known;
  }

  /** Gives slow nodes more time. To be called before their sources ask the first question. */
  setTimeoutFactors(nodes: readonly Pick<FoundNode, 'id' | 'timeoutFactor'>[]): void {
    for (const { id, timeoutFactor } of nodes)
      if (timeoutFactor !== undefined || this.#byId.has(id)) this.of(id).timeoutFactor = timeoutFactor ?? 1;
  }

  /** Closes the sockets of all other nodes, and of those that are gone. */
  keep(nodes: readonly Pick<FoundNode, 'id' | 'state'>[]): void {
    for (const [id, sockets] of this.#byId) {
      const node = nodes.find((one) => one.id === id && one.state !== 'gone');
      if (node !== undefined) continue;
      sockets.close();
      this.#byId.delete(id);
    }
  }

  close(): void {
    for (const sockets of this.#byId.values()) sockets.close();
  }
}
