import { buffer } from 'node:stream/consumers';
import { connect } from 'node:tls';
import type { Duplex } from 'node:stream';
import type { Millis } from '../../../../shared/model/observed.ts';
import type { NodeSockets } from '../../../engines/nodes/node-sockets.ts';
import { nodeTimers, untilBeat } from '../../../lib/node-timers.ts';
import { DqliteReader, handshake, leaderQuestion, serversQuestion, type DqliteAnswer } from './dqlite-wire.ts';
import type { RaftNode } from './raft-node.ts';
import type { LxdSources } from './sources.ts';
import { unverified } from '../../../lib/unverified.ts';

/**
 * Milliseconds.
 * - `leader`, `servers`: between two questions about the leader and about the servers.
 * - `first`: for the first response. A busy machine may need that long, and a single look at the lab has to outlast it.
 * - `late`: after this time without a response, the server counts as not responding. With `leader` and `grace` this is
 *   less than 2 s.
 * - `grace`: if this process was busy itself, the response may have arrived and not been read yet.
 * - `broken`: after this time without a response, the connection is closed.
 * - `retry`: until the next attempt to connect.
 */
const pace = { leader: 250, servers: 1000, first: 4000, late: 1400, grace: 50, broken: 5000, retry: 1000 };

/** What the dqlite server of a node reports. */
export interface DqliteStatus {
  /** Raft address of the leader it follows, or its own. Null if it knows no leader. */
  readonly leader: string | null;
  /** It reported the same leader twice in a row, so the daemon has finished its start. */
  readonly steady: boolean;
  /** Its own Raft configuration. Null until it was received. */
  readonly servers: readonly RaftNode[] | null;
}

export interface DqliteOptions {
  readonly sockets: NodeSockets;
  readonly sources: LxdSources;
  readonly now: () => Millis;
  /** The status changed, or the server started or stopped responding. */
  readonly onChange: () => void;
  /** The connection ended or a response is late, so the daemon may have stopped. */
  readonly onTrouble: () => void;
}

/**
 * Asks the dqlite server of a node for its leader and its servers. This works without quorum. Members ask each other
 * with `POST /internal/database`, `Upgrade: dqlite` and their server certificate (lxd/cluster/gateway.go of LXD 5.0).
 * This class does the same from within the node, with the node's own address. There is no simpler way: dqlite's unix
 * socket only accepts connections from its own process (src/server.c of dqlite), and LXD's `GET /internal/database`
 * waits for a leader.
 */
export class DqliteSource {
  #status: DqliteStatus | null = null;
  #address: string | null = null;
  #socket: Duplex | null = null;
  #hasTried = false;
  #isLate = false;
  #serversAt: Millis = 0;
  /**
   * The last list of servers, until the response about the leader follows. Reported alone, it would mean that there is
   * no leader.
   */
  #servers: readonly RaftNode[] | null = null;
  /** Number of the current attempt. Results of earlier ones are ignored. */
  #attempt = 0;
  #stopTimer: () => void = () => {};

  constructor(private readonly options: DqliteOptions) {}

  /** Null while it does not respond. */
  get status(): DqliteStatus | null {
    return this.#status;
  }

  /** It has responded before, and now a response is late. */
  get isLate(): boolean {
    return this.#isLate;
  }

  /** True once it has responded, or failed to. */
  get settled(): boolean {
    return this.#hasTried || this.#address === null;
  }

  /** @param address own Raft address, e.g. `172.28.31.12:8443`; null to stop */
  follow(address: string | null): void {
    if (address === this.#address) return;
    this.#address = address;
    this.#hasTried = false;
    this.#isLate = false;
    this.#end();
    if (address !== null) void this.#open(address);
  }

  async #open(address: string, login: 'server' | 'cluster' = 'server'): Promise<void> {
    const { sockets, sources } = this.options;
    const attempt = ++this.#attempt;
    const read = (path: string) => buffer(sockets.stream(`file:${path}`));
    this.#awaitResponse();
    try {
      const paths =
        login === 'server' ? [sources.certificate, sources.key] : [sources.clusterCertificate, sources.clusterKey];
      const [cert, key] = await Promise.all(paths.map(read));
      if (attempt !== this.#attempt) return;
      // The node connects to itself, so there is nobody else to mistake it for. Its certificate contains no address.
      const carrier = sockets.stream(`tcp:${address}`);
      const socket = connect({ socket: carrier, cert, key, ...unverified });
      this.#socket = socket;
      socket.on('close', () => carrier.destroy());
      socket.on('error', () => this.#closed(socket));
      socket.on('close', () => this.#closed(socket));
      const reader = new DqliteReader();
      let head: string | null = '';
      socket.on('data', (bytes: Buffer) => {
        if (this.#socket !== socket) return;
        if (head === null) {
          this.#read(reader, bytes);
          return;
        }
        head += bytes.toString('latin1');
        if (!head.includes('\r\n\r\n')) return;
        // LXD 5.0 still accepts the cluster's certificate then, and a cluster that has restarted with an empty trust
        // store works.
        if (head.startsWith('HTTP/1.1 403 ') && login === 'server') {
          this.#end();
          void this.#open(address, 'cluster');
          return;
        }
        if (!head.startsWith('HTTP/1.1 101 ')) {
          this.#closed(socket);
          return;
        }
        head = null;
        socket.write(handshake);
        this.#ask();
      });
      socket.write(
        'POST /internal/database HTTP/1.1\r\nHost: unix\r\nUpgrade: dqlite\r\nX-Dqlite-Version: 1\r\nContent-Length: 0\r\n\r\n',
      );
    } catch {
      // No certificate yet, or no node: it tries again later.
      if (attempt === this.#attempt) this.#broke();
    }
  }

  #ask(): void {
    const { now } = this.options;
    const servers = now() - this.#serversAt >= pace.servers;
    if (servers) this.#serversAt = now();
    this.#socket?.write(servers ? Buffer.concat([serversQuestion, leaderQuestion]) : leaderQuestion);
    this.#awaitResponse();
  }

  #awaitResponse(): void {
    this.#stopTimer();
    const { timeoutFactor } = this.options.sockets;
    this.#stopTimer = this.#hasTried
      ? nodeTimers.after(
          pace.late * timeoutFactor,
          () => (this.#stopTimer = nodeTimers.after(pace.grace, () => this.#late())),
        )
      : nodeTimers.after(pace.first * timeoutFactor, () => this.#broke());
  }

  /** Keeps the connection for a while: a busy server still responds, and a new connection would be more work for it. */
  #late(): void {
    this.#stopTimer = nodeTimers.after(pace.broken - pace.late, () => this.#broke());
    const responded = this.#status !== null;
    this.#isLate ||= responded;
    this.#report(null);
    if (responded) this.options.onTrouble();
  }

  #read(reader: DqliteReader, bytes: Uint8Array): void {
    let answers: readonly DqliteAnswer[];
    try {
      answers = reader.read(bytes);
    } catch {
      this.#broke();
      return;
    }
    for (const answer of answers) {
      if (answer.kind === 'failure') return this.#broke();
      if (answer.kind === 'servers') this.#servers = answer.servers;
      else {
        this.#isLate = false;
        // The servers often change together with the leader.
        if (this.#status?.leader !== answer.leader) this.#serversAt = 0;
        const steady = answer.leader !== null && answer.leader === this.#status?.leader;
        this.#report({ leader: answer.leader, steady, servers: this.#servers ?? this.#status?.servers ?? null });
        this.#servers = null;
        this.#stopTimer();
        this.#stopTimer = nodeTimers.after(untilBeat(pace.leader), () => this.#ask());
      }
    }
  }

  #report(status: DqliteStatus | null): void {
    const hasChanged = !this.#hasTried || JSON.stringify(status) !== JSON.stringify(this.#status);
    this.#hasTried = true;
    this.#status = status;
    if (hasChanged) this.options.onChange();
  }

  /** A server that closes the connection does not hang. */
  #closed(socket: Duplex): void {
    if (socket !== this.#socket) return;
    this.#isLate = false;
    this.#broke();
  }

  #broke(): void {
    const responded = this.#status !== null;
    this.#end();
    this.#report(null);
    const address = this.#address;
    if (address === null) return;
    this.#stopTimer = nodeTimers.after(pace.retry, () => void this.#open(address));
    if (responded) this.options.onTrouble();
  }

  #end(): void {
    this.#stopTimer();
    this.#attempt++;
    this.#servers = null;
    const socket = this.#socket;
    this.#socket = null;
    socket?.destroy();
    if (this.#address === null) this.#status = null;
  }
}
