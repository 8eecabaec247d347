import { LabError } from '../../../shared/errors.ts';
import type { ClientNodeView } from '../../../shared/model/client-node.ts';
import type { FoundNode } from '../../engines/found-resources.ts';
import type { NodeAccess } from '../../engines/node-access.ts';
import { getLabelledAddresses } from '../../engines/nodes/addresses.ts';
import { decodeKernelAddress } from '../observers/running-programs.ts';

const pollIntervalMs = 1500;
const timeoutMs = 3000;

/** Prints the remote address of each established connection: the state `01` of `/proc/net/tcp` (proc_net(5)). */
const listPeersCommand = [
  'sh',
  '-c',
  `cat /proc/net/tcp /proc/net/tcp6 2>/dev/null | awk '$4 == "01" { sub(/:.*/, "", $3); print $3 }'`,
];

/**
 * Counts the TCP connections that each node has with the lab's client nodes, until it is closed. It asks the nodes,
 * because the user's image may have no program to ask.
 */
export class ClientConnectionPoll {
  /** By node: the address of the peer of each connection. Null until the first poll has ended. */
  #peersByNode: ReadonlyMap<string, readonly string[]> | null = null;
  #timer: NodeJS.Timeout | undefined;
  #isClosed = false;

  constructor(
    private readonly engine: Pick<NodeAccess, 'exec'>,
    private readonly listNodes: () => readonly FoundNode[],
    private readonly onChange: () => void,
  ) {
    void this.#poll();
  }

  get settled(): boolean {
    return this.#peersByNode !== null;
  }

  /** Returns the nodes that have connections with a client. Undefined until they have been counted. */
  count(client: FoundNode): ClientNodeView['connections'] {
    if (this.#peersByNode === null) return undefined;
    const addresses = [...getLabelledAddresses(client).values()];
    return [...this.#peersByNode]
      .map(([node, peers]) => ({ node, count: peers.filter((peer) => addresses.includes(peer)).length }))
      .filter(({ count }) => count > 0);
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#timer);
  }

  async #poll(): Promise<void> {
    const runningNodes = this.listNodes().filter(({ state }) => state === 'running');
    const entries = await Promise.all(
      runningNodes.map(async ({ node, id }) => [node, await this.#listPeers(id)] as const),
    );
    if (this.#isClosed) return;
    this.#peersByNode = new Map(entries);
    this.onChange();
    this.#timer = setTimeout(() => void this.#poll(), pollIntervalMs).unref();
  }

  async #listPeers(id: string): Promise<readonly string[]> {
    try {
      const { stdout } = await this.engine.exec(id, listPeersCommand, { timeoutMs, isPoll: true });
      return (stdout.match(/^(?:[0-9A-F]{8}){1,4}$/gm) ?? []).map(decodeKernelAddress);
    } catch (error) {
      // The node has just stopped or was paused, which its own card shows.
      if (error instanceof LabError) return [];
      throw error;
    }
  }
}
