import type { NodeState } from '../../../shared/model/node.ts';
import type { FoundNode } from '../../engines/found-resources.ts';
import { listDetachedAddresses, parseRaftHost, getLabelledAddresses } from '../../engines/nodes/addresses.ts';

/** The nodes of a lab as the engine last listed them, with look-ups by name and address for observers. */
export class LabNodes {
  #all: readonly FoundNode[] = [];
  #nameByAddress: ReadonlyMap<string, string> = new Map();

  set(nodes: readonly FoundNode[]): void {
    this.#all = nodes;
    this.#nameByAddress = new Map(
      nodes.flatMap((node) => [...getLabelledAddresses(node).values()].map((address) => [address, node.node] as const)),
    );
  }

  get all(): readonly FoundNode[] {
    return this.#all;
  }

  get names(): readonly string[] {
    return this.#all.map(({ node }) => node);
  }

  get runningNames(): readonly string[] {
    return this.#all.filter(({ state }) => state === 'running').map(({ node }) => node);
  }

  findByName(name: string): FoundNode | undefined {
    return this.#all.find(({ node }) => node === name);
  }

  /** Returns a node's addresses, including those on networks from which it is disconnected. */
  listAddresses(name: string): readonly string[] {
    const node = this.findByName(name);
    return node === undefined ? [] : [...getLabelledAddresses(node).values()];
  }

  getState(name: string): NodeState | undefined {
    return this.findByName(name)?.state;
  }

  /** Returns the name of the node with this IP or Raft address, or null if it does not belong to the lab. */
  findNameByAddress(address: string): string | null {
    return this.#nameByAddress.get(parseRaftHost(address)) ?? null;
  }

  /**
   * Filters out the sources on disconnected nodes, unless none would remain. What a disconnected node reports about the
   * others may be out of date.
   */
  preferConnected<T extends { readonly node: string }>(sources: readonly T[]): readonly T[] {
    const cutNodes = new Set(
      this.#all.filter((node) => listDetachedAddresses(node).length > 0).map(({ node }) => node),
    );
    const connected = sources.filter(({ node }) => !cutNodes.has(node));
    return connected.length > 0 ? connected : sources;
  }
}
