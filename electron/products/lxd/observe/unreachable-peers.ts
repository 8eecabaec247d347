import { buffer } from 'node:stream/consumers';
import type { NodeSockets } from '../../../engines/nodes/node-sockets.ts';
import { nodeTimers, getMsUntilAlignedTick } from '../../../lib/node-timers.ts';

/**
 * The timing of the polls. The leader of dqlite sends to each member every 500 ms, so with {@link retransmissionLimits}
 * a broken connection is detected in less than 2 s.
 */
const timingMs = { interval: 500, intervalAfterRetransmission: 200, timeout: 1000 };

/**
 * The number of consecutive TCP retransmissions after which a peer counts as unreachable: about 0.8 s on an established
 * connection, and 1 s on a new one.
 */
const retransmissionLimits = { established: 2, connecting: 1 } as const;

/**
 * Returns how many more retransmissions to tolerate on links that are slow but work. TCP's retransmission timeout
 * starts at 200 ms and doubles each time.
 */
const countExtraRetransmissions = (linkDelayMs: number): number =>
  linkDelayMs === 0 ? 0 : 1 + Math.floor(Math.log2(1 + linkDelayMs / 200));

/** A TCP connection that a node has opened. */
export interface TcpConnection {
  /** The local address and port in hexadecimal. Together with `peer`, they identify the connection. */
  readonly localAddress: string;
  /** The remote address, e.g. `172.28.31.12:8443`. */
  readonly peer: string;
  readonly isEstablished: boolean;
  /** How often the oldest unacknowledged segment was retransmitted. */
  readonly retransmissions: number;
}

/**
 * Parses `/proc/net/tcp` (Documentation/networking/proc_net_tcp.rst of Linux), e.g. `1: 0B1F1CAC:A3C2 0C1F1CAC:20FB 01
 * 000001F4:00000000 01:00000021 00000003 …`: local address, peer, state (`01` established, `02` connecting), queues,
 * timer, retransmissions. Numbers are hexadecimal, and addresses in host byte order.
 */
export function parseTcpConnections(text: string): readonly TcpConnection[] {
  return text.split('\n').flatMap((line) => {
    const [, local = '', remote = '', state = '', , , retransmissions = ''] = line.trim().split(/\s+/);
    const [, address, port] = /^([0-9A-F]{8}):([0-9A-F]{4})$/.exec(remote) ?? [];
    if (address === undefined || port === undefined) return [];
    const bytes = address.match(/../g)?.toReversed() ?? [];
    const peer = `${bytes.map((byte) => Number.parseInt(byte, 16)).join('.')}:${Number.parseInt(port, 16)}`;
    return [
      {
        localAddress: local,
        peer,
        isEstablished: state === '01',
        retransmissions: Number.parseInt(retransmissions, 16),
      },
    ];
  });
}

/**
 * Decides from successive polls of a node's TCP connections which peers the node cannot reach. An old connection to a
 * restarted peer may keep failing after new ones work. So of the connections to one peer, the one that started to work
 * or to fail most recently decides.
 */
export class PeerReachability {
  #pollNumber = 0;
  /** By connection: whether it works, and since which poll. */
  #connectionStates = new Map<string, { readonly works: boolean; readonly sincePoll: number }>();
  /** By peer: the number of the poll since which it has been unreachable. */
  #unreachableSinceByPeer = new Map<string, number>();

  /**
   * Takes the connections of the next poll, and returns the peers that the node cannot reach. A peer without any
   * working or failing connection keeps its state.
   * @param linkDelayMs the delay of the lab's slowest link
   */
  update(connections: readonly TcpConnection[], linkDelayMs = 0): ReadonlySet<string> {
    this.#pollNumber++;
    const latestChanges = this.#updateConnections(connections, linkDelayMs);
    for (const [peer, change] of latestChanges) this.#updatePeer(peer, change);
    return new Set(this.#unreachableSinceByPeer.keys());
  }

  /** Stores the state of each connection. Returns the latest changes of each peer with a working or failing one. */
  #updateConnections(connections: readonly TcpConnection[], linkDelayMs: number): ReadonlyMap<string, LatestChange> {
    const previousStates = this.#connectionStates;
    this.#connectionStates = new Map();
    const latestChanges = new Map<string, LatestChange>();
    for (const connection of connections) {
      const { localAddress, peer } = connection;
      const key = `${localAddress} ${peer}`;
      const previous = previousStates.get(key);
      const health = classifyConnection(connection, linkDelayMs);
      // An undecided connection keeps its previous state, and says nothing about its peer.
      if (health === 'undecided') {
        if (previous !== undefined) this.#connectionStates.set(key, previous);
        continue;
      }
      const works = health === 'working';
      const sincePoll = previous?.works === works ? previous.sincePoll : this.#pollNumber;
      this.#connectionStates.set(key, { works, sincePoll });
      const latestChange = latestChanges.get(peer) ?? { workingSince: 0, failingSince: 0 };
      if (works) latestChange.workingSince = Math.max(latestChange.workingSince, sincePoll);
      else latestChange.failingSince = Math.max(latestChange.failingSince, sincePoll);
      latestChanges.set(peer, latestChange);
    }
    return latestChanges;
  }

  /**
   * Marks a peer as unreachable if its latest change is a failure. It is reachable again once a connection has started
   * to work after that failure.
   */
  #updatePeer(peer: string, { workingSince, failingSince }: LatestChange): void {
    // A tie counts as a failure, except in the initial poll, where the failing connection may be much older.
    const initialPollNumber = 1;
    const isTieAfterInitialPoll = failingSince === workingSince && failingSince > initialPollNumber;
    if (failingSince > workingSince || isTieAfterInitialPoll) this.#unreachableSinceByPeer.set(peer, failingSince);
    else if (workingSince > (this.#unreachableSinceByPeer.get(peer) ?? 0)) this.#unreachableSinceByPeer.delete(peer);
  }
}

/** The numbers of the latest polls in which one of a peer's connections started to work, and to fail. 0 means never. */
interface LatestChange {
  workingSince: number;
  failingSince: number;
}

/** Classifies a connection. It is `undecided` while it is still connecting, or retransmitting below the limit. */
function classifyConnection(
  { isEstablished, retransmissions }: TcpConnection,
  linkDelayMs: number,
): 'working' | 'failing' | 'undecided' {
  if (isEstablished && retransmissions === 0) return 'working';
  const baseLimit = isEstablished ? retransmissionLimits.established : retransmissionLimits.connecting;
  return retransmissions >= baseLimit + countExtraRetransmissions(linkDelayMs) ? 'failing' : 'undecided';
}

/**
 * Tracks the members that do not acknowledge what the dqlite leader sends, by polling the TCP connections of the
 * leader's node. dqlite itself is of no help: followers notice a broken connection only after an election timeout of 3
 * to 6 s, and the leader does not report one.
 */
export class UnreachablePeers {
  #sockets: NodeSockets | null = null;
  #reachability = new PeerReachability();
  #unreachablePeers: ReadonlySet<string> = new Set();
  #cancelPoll: () => void = () => {};

  constructor(
    private readonly onChange: () => void,
    private readonly getLinkDelayMs: () => number,
  ) {}

  /** The addresses of the unreachable members, e.g. `172.28.31.12:8443`. */
  get peers(): ReadonlySet<string> {
    return this.#unreachablePeers;
  }

  /** Switches to another leader. @param sockets the sockets of the leader's node, or null while there is no leader */
  setLeaderSockets(sockets: NodeSockets | null): void {
    if (sockets === this.#sockets) return;
    this.#cancelPoll();
    this.#sockets = sockets;
    this.#reachability = new PeerReachability();
    this.#unreachablePeers = new Set();
    if (sockets !== null) void this.#poll(sockets);
  }

  close(): void {
    this.setLeaderSockets(null);
  }

  /** Reads the TCP connections of the leader's node, schedules the next poll, and reports if `peers` has changed. */
  async #poll(sockets: NodeSockets): Promise<void> {
    const stream = sockets.stream('file:/proc/net/tcp');
    const stopTimer = sockets.timers.after(timingMs.timeout, () => stream.destroy());
    this.#cancelPoll = () => {
      stopTimer();
      stream.destroy();
    };
    let connections: readonly TcpConnection[] | null = null;
    try {
      connections = parseTcpConnections((await buffer(stream)).toString('latin1'));
    } catch {
      // The node does not respond. Other sources report that, so the error is ignored here.
    }
    const hasLeaderChanged = sockets !== this.#sockets;
    if (hasLeaderChanged) return;
    this.#cancelPoll();
    // After a first retransmission, poll sooner, because the second one makes the peer unreachable.
    const hasRetransmission = connections?.some((one) => one.isEstablished && one.retransmissions === 1) === true;
    this.#cancelPoll = (hasRetransmission ? nodeTimers : sockets.pace).after(
      hasRetransmission ? timingMs.intervalAfterRetransmission : getMsUntilAlignedTick(timingMs.interval),
      () => void this.#poll(sockets),
    );
    if (connections === null) return;
    const previousPeers = [...this.#unreachablePeers].join();
    this.#unreachablePeers = this.#reachability.update(connections, this.getLinkDelayMs());
    if ([...this.#unreachablePeers].join() !== previousPeers) this.onChange();
  }
}
