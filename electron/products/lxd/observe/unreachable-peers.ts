import { buffer } from 'node:stream/consumers';
import type { NodeSockets } from '../../../engines/nodes/node-sockets.ts';
import { nodeTimers, untilBeat } from '../../../lib/node-timers.ts';

/**
 * Milliseconds: between two looks, after a look with a segment that was sent twice, and for a response. dqlite's leader
 * sends something every 500 ms, so together with {@link resent} a broken connection is noticed in less than 2 s.
 */
const pace = { look: 500, soon: 200, answer: 1000 };

/**
 * Number of times in a row that TCP has to send something again before the peer counts as unreachable: about 0.8 s on
 * an established connection, and 1 s on a new one.
 */
const resent = { established: 2, connecting: 1 } as const;

/**
 * How many more times TCP sends something over slow links that work. It waits 200 ms at first, and then twice as long
 * each time.
 */
const resentIfSlow = (linkDelay: number): number =>
  linkDelay === 0 ? 0 : 1 + Math.floor(Math.log2(1 + linkDelay / 200));

/** A TCP connection that a node has opened. */
export interface Connection {
  /** Local address and port as printed, which identify the connection together with `peer`. */
  readonly local: string;
  /** E.g. `172.28.31.12:8443`. */
  readonly peer: string;
  readonly established: boolean;
  /** How often the oldest segment without an acknowledgement was sent again. */
  readonly resent: number;
}

/**
 * Reads `/proc/net/tcp` (Documentation/networking/proc_net_tcp.rst of Linux), e.g. `1: 0B1F1CAC:A3C2 0C1F1CAC:20FB 01
 * 000001F4:00000000 01:00000021 00000003 …`: local address, peer, state (`01` established, `02` connecting), queues,
 * timer, retransmissions. Numbers are hexadecimal, addresses in host order.
 */
export function readConnections(text: string): readonly Connection[] {
  return text.split('\n').flatMap((line) => {
    const [, local = '', remote = '', state = '', , , retransmissions = ''] = line.trim().split(/\s+/);
    const [, address, port] = /^([0-9A-F]{8}):([0-9A-F]{4})$/.exec(remote) ?? [];
    if (address === undefined || port === undefined) return [];
    const bytes = address.match(/../g)?.toReversed() ?? [];
    const peer = `${bytes.map((byte) => Number.parseInt(byte, 16)).join('.')}:${Number.parseInt(port, 16)}`;
    return [{ local, peer, established: state === '01', resent: Number.parseInt(retransmissions, 16) }];
  });
}

/**
 * Decides from repeated looks at the connections of a node which peers it cannot reach. A connection to a peer that was
 * restarted may fail for a while after new ones work, so the newest information counts.
 */
export class Reachability {
  #look = 0;
  /** By connection: whether it works, and since which look. */
  #known = new Map<string, { readonly works: boolean; readonly since: number }>();
  /** By peer: the look since which it is unreachable. */
  #unreachable = new Map<string, number>();

  /** Peers that the node cannot reach. @param linkDelay see `KnownLinks.slowest` */
  look(connections: readonly Connection[], linkDelay = 0): ReadonlySet<string> {
    this.#look++;
    const known = new Map<string, { works: boolean; since: number }>();
    const newest = new Map<string, { works: number; fails: number }>();
    for (const { local, peer, established, resent: times } of connections) {
      const fails = times >= (established ? resent.established : resent.connecting) + resentIfSlow(linkDelay);
      const works = established && times === 0;
      const key = `${local} ${peer}`;
      const before = this.#known.get(key);
      const since = before?.works === works ? before.since : this.#look;
      if (!works && !fails) {
        if (before !== undefined) known.set(key, before);
        continue;
      }
      known.set(key, { works, since });
      const latest = newest.get(peer) ?? { works: 0, fails: 0 };
      if (works) latest.works = Math.max(latest.works, since);
      else latest.fails = Math.max(latest.fails, since);
      newest.set(peer, latest);
    }
    this.#known = known;
    for (const [peer, { works, fails }] of newest) {
      // In the first look nobody knows which connection is newer.
      if (fails > works || (fails === works && fails > 1)) this.#unreachable.set(peer, fails);
      else if (works > (this.#unreachable.get(peer) ?? 0)) this.#unreachable.delete(peer);
    }
    return new Set(this.#unreachable.keys());
  }
}

/**
 * The members that do not acknowledge what the leader sends, according to the kernel of the leader's node. dqlite's
 * followers notice a broken connection only after an election timeout of 3 to 6 s, and the leader tells nobody.
 */
export class UnreachablePeers {
  #sockets: NodeSockets | null = null;
  #reachability = new Reachability();
  #peers: ReadonlySet<string> = new Set();
  #stop: () => void = () => {};

  constructor(
    private readonly onChange: () => void,
    private readonly linkDelay: () => number,
  ) {}

  /** Addresses of the members, e.g. `172.28.31.12:8443`. */
  get peers(): ReadonlySet<string> {
    return this.#peers;
  }

  /** @param sockets of the node that leads; null while none does */
  watch(sockets: NodeSockets | null): void {
    if (sockets === this.#sockets) return;
    this.#stop();
    this.#sockets = sockets;
    this.#reachability = new Reachability();
    this.#peers = new Set();
    if (sockets !== null) void this.#look(sockets);
  }

  close(): void {
    this.watch(null);
  }

  async #look(sockets: NodeSockets): Promise<void> {
    const stream = sockets.stream('file:/proc/net/tcp');
    const stopTimer = nodeTimers.after(pace.answer, () => stream.destroy());
    this.#stop = () => {
      stopTimer();
      stream.destroy();
    };
    let connections: readonly Connection[] | null = null;
    try {
      connections = readConnections((await buffer(stream)).toString('latin1'));
    } catch {
      // The node does not respond, which other sources report.
    }
    if (sockets !== this.#sockets) return;
    this.#stop();
    const soon = connections?.some((one) => one.established && one.resent === 1) === true;
    this.#stop = nodeTimers.after(soon ? pace.soon : untilBeat(pace.look), () => void this.#look(sockets));
    if (connections === null) return;
    const before = [...this.#peers].join();
    this.#peers = this.#reachability.look(connections, this.linkDelay());
    if ([...this.#peers].join() !== before) this.onChange();
  }
}
