import type { ClientNodeView } from '../../../shared/model/client-node.ts';
import type { Millis } from '../../../shared/model/observed.ts';
import type { FoundNode } from '../../engines/found-resources.ts';
import type { NodeAccess } from '../../engines/node-access.ts';
import { Poller } from '../../lib/poller.ts';
import { tryRead } from '../../lib/try-read.ts';
import { getLabelledAddresses } from '../../engines/nodes/addresses.ts';
import type { Pace } from '../../lib/pace.ts';

const pollIntervalMs = 1500;
const timeoutMs = 3000;

/** Prints a line for each established connection (ss(8)), and then the time, which is that of the engine. */
const listPeersCommand = ['sh', '-c', 'ss --no-header --oneline --tcp --numeric --info state established; date +%s%3N'];

/** The remote end of a connection. */
interface Peer {
  readonly address: string;
  /** When it last acknowledged anything, by the engine's clock. */
  readonly heardAt: Millis;
}

/** Parses the output of {@link listPeersCommand}. `ss` omits `lastack` if it is 0. */
function parsePeers(output: string): readonly Peer[] {
  const now = Number(/^\d+$/m.exec(output)?.[0]);
  const connections = output.matchAll(/^\d+\s+\d+\s+\S+\s+(?:\[::ffff:)?([\d.]+)\]?:\d+\s(?:.*\blastack:(\d+))?/gm);
  return [...connections].map(([, address = '', silenceMs = 0]) => ({ address, heardAt: now - Number(silenceMs) }));
}

/**
 * Counts the TCP connections that each node has with the lab's client nodes, until it is closed. It asks the nodes,
 * because the user's image may have no program to ask.
 */
export class ClientConnectionPoll {
  /** Null until the first poll has ended. */
  #peersByNode: ReadonlyMap<string, readonly Peer[]> | null = null;
  readonly #poller: Poller;

  constructor(
    private readonly engine: Pick<NodeAccess, 'exec'>,
    private readonly listNodes: () => readonly FoundNode[],
    onChange: () => void,
    pace?: Pace,
  ) {
    this.#poller = new Poller(() => this.#poll(), onChange, pace);
    this.#poller.request();
  }

  get settled(): boolean {
    return this.#peersByNode !== null;
  }

  /** Returns the nodes that have connections with a client. Undefined until they have been counted. */
  count(client: FoundNode): ClientNodeView['connections'] {
    if (this.#peersByNode === null) return undefined;
    if (client.state !== 'running' && client.state !== 'paused') return [];
    const addresses = [...getLabelledAddresses(client).values()];
    // A node keeps the connections of an earlier client with this address, if that client has ended while cut off.
    const isClient = ({ address, heardAt }: Peer) => addresses.includes(address) && heardAt >= (client.since ?? 0);
    return [...this.#peersByNode]
      .map(([node, peers]) => ({ node, count: peers.filter(isClient).length }))
      .filter(({ count }) => count > 0);
  }

  close(): void {
    this.#poller.close();
  }

  async #poll(): Promise<number> {
    const runningNodes = this.listNodes().filter(({ state }) => state === 'running');
    const entries = runningNodes.map(async ({ node, id }) => {
      // A node that has just stopped or was paused shows that on its own card.
      const result = await tryRead(this.engine.exec(id, listPeersCommand, { timeoutMs, isPoll: true }));
      return [node, parsePeers(result?.stdout ?? '')] as const;
    });
    this.#peersByNode = new Map(await Promise.all(entries));
    return pollIntervalMs;
  }
}
