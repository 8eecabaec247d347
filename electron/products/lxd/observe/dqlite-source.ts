import { buffer } from 'node:stream/consumers';
import { connect } from 'node:tls';
import type { Duplex } from 'node:stream';
import type { Millis } from '../../../../shared/model/observed.ts';
import type { NodeSockets } from '../../../engines/nodes/node-sockets.ts';
import { nodeTimers, getMsUntilAlignedTick } from '../../../lib/node-timers.ts';
import {
  DqliteReader,
  dqliteHandshake,
  dqliteLeaderRequest,
  dqliteServersRequest,
  type DqliteResponse,
} from './dqlite-wire.ts';
import type { RaftNode } from './raft-node.ts';
import type { LxdSources } from './sources.ts';
import { unverifiedTlsOptions } from '../../../lib/unverified-tls.ts';

const timingMs = {
  leaderPollInterval: 250,
  serversPollInterval: 1000,
  /** Long enough for a busy machine. */
  firstResponseTimeout: 4000,
  /**
   * After this time, the server counts as unresponsive. With the poll interval and the grace, a hang is noticed within
   * 2 s.
   */
  responseTimeout: 1400,
  /** An extra wait before a response counts as late: if this process was busy, the response may be waiting unread. */
  lateGrace: 50,
  /** After this time without a response, the connection is closed. */
  disconnectTimeout: 5000,
  reconnectDelay: 1000,
};

/** What the dqlite server of a node reports. */
export interface DqliteStatus {
  /** The Raft address of the leader that it follows, or its own if it leads. Null if it knows no leader. */
  readonly leader: string | null;
  /** Whether it reported the same leader twice in a row, which shows that the daemon has finished starting. */
  readonly hasStableLeader: boolean;
  /** The server's own Raft configuration, or null until it has been received. */
  readonly servers: readonly RaftNode[] | null;
}

export interface DqliteSourceOptions {
  readonly sockets: NodeSockets;
  readonly daemonPaths: LxdSources;
  readonly now: () => Millis;
  /** Called when the status changes, or the server starts or stops responding. */
  readonly onChange: () => void;
  /** Called when the connection closes or a response is late, which may mean that the daemon has stopped. */
  readonly onPossibleStop: () => void;
}

/**
 * Polls the dqlite server of a node for its leader and its Raft configuration, which works without quorum. Each
 * response about the leader schedules the next request. After any failure, the status becomes null and the source
 * reconnects.
 *
 * Members connect to each other with `POST /internal/database`, `Upgrade: dqlite` and their server certificate
 * (lxd/cluster/gateway.go of LXD 5.0). This class does the same from within the node, to the node's own address. There
 * is no simpler method: dqlite's unix socket only accepts connections from its own process (src/server.c of dqlite),
 * and LXD's `GET /internal/database` waits for a leader.
 */
export class DqliteSource {
  #status: DqliteStatus | null = null;
  #address: string | null = null;
  #socket: Duplex | null = null;
  #hasReported = false;
  #isLate = false;
  #serversRequestedAt: Millis = 0;
  /**
   * The latest list of servers, until the response about the leader follows. Both are reported together, since a status
   * without that response would wrongly say that there is no leader.
   */
  #heldBackServers: readonly RaftNode[] | null = null;
  /** The number of the current connection attempt. The results of earlier ones are ignored. */
  #latestAttempt = 0;
  #stopTimer: () => void = () => {};

  constructor(private readonly options: DqliteSourceOptions) {}

  /** The server's status, or null while it does not respond. */
  get status(): DqliteStatus | null {
    return this.#status;
  }

  /** Whether the server has responded before and its current response is overdue. */
  get isLate(): boolean {
    return this.#isLate;
  }

  /** True once the server has responded or failed to respond, or if there is none to poll. */
  get settled(): boolean {
    return this.#hasReported || this.#address === null;
  }

  /**
   * Starts or stops polling.
   * @param address the node's own Raft address, e.g. `172.28.31.12:8443`, or null to stop
   */
  setPolledAddress(address: string | null): void {
    if (address === this.#address) return;
    this.#address = address;
    this.#hasReported = false;
    this.#isLate = false;
    this.#disconnect();
    if (address !== null) void this.#connect(address);
  }

  /** Connects over TLS with the node's server or cluster certificate, and requests the upgrade to dqlite's protocol. */
  async #connect(address: string, credential: 'server' | 'cluster' = 'server'): Promise<void> {
    const { sockets, daemonPaths } = this.options;
    const attempt = ++this.#latestAttempt;
    const readNodeFile = (path: string) => buffer(sockets.stream(`file:${path}`));
    this.#startResponseTimeout();
    try {
      const paths =
        credential === 'server'
          ? [daemonPaths.serverCertificatePath, daemonPaths.serverKeyPath]
          : [daemonPaths.clusterCertificatePath, daemonPaths.clusterKeyPath];
      const [cert, key] = await Promise.all(paths.map(readNodeFile));
      if (attempt !== this.#latestAttempt) return;
      // The server's certificate is not verified: it contains no address, and the node only connects to itself.
      const tcpStream = sockets.stream(`tcp:${address}`);
      const socket = connect({ socket: tcpStream, cert, key, ...unverifiedTlsOptions });
      this.#socket = socket;
      socket.on('close', () => tcpStream.destroy());
      socket.on('error', () => this.#handleClose(socket));
      socket.on('close', () => this.#handleClose(socket));
      this.#upgradeAndPoll(socket, address, credential);
    } catch {
      // The certificate does not exist yet, or the node is gone. Try again later.
      if (attempt === this.#latestAttempt) this.#reconnectLater();
    }
  }

  /** Sends the HTTP request for the upgrade. Once that is accepted, starts to poll, and reads all data as dqlite's. */
  #upgradeAndPoll(socket: Duplex, address: string, credential: 'server' | 'cluster'): void {
    const reader = new DqliteReader();
    let httpHeader = '';
    let isUpgraded = false;
    const handleHttpResponse = () => {
      if (httpHeader.startsWith('HTTP/1.1 101 ')) {
        isUpgraded = true;
        socket.write(dqliteHandshake);
        this.#sendRequests();
      } else if (httpHeader.startsWith('HTTP/1.1 403 ') && credential === 'server') {
        // The server certificate was refused, so retry with the cluster certificate. After a restart with an empty
        // trust store, LXD 5.0 accepts that one, and the cluster still works.
        this.#disconnect();
        void this.#connect(address, 'cluster');
      } else this.#handleClose(socket);
    };
    socket.on('data', (bytes: Buffer) => {
      if (this.#socket !== socket) return;
      if (isUpgraded) this.#handleData(reader, bytes);
      else {
        httpHeader += bytes.toString('latin1');
        if (httpHeader.includes('\r\n\r\n')) handleHttpResponse();
      }
    });
    socket.write(
      'POST /internal/database HTTP/1.1\r\nHost: unix\r\nUpgrade: dqlite\r\nX-Dqlite-Version: 1\r\nContent-Length: 0\r\n\r\n',
    );
  }

  /** Requests the leader, and before it the list of servers if that is due. */
  #sendRequests(): void {
    const { now } = this.options;
    const areServersDue = now() - this.#serversRequestedAt >= timingMs.serversPollInterval;
    if (areServersDue) this.#serversRequestedAt = now();
    this.#socket?.write(
      areServersDue ? Buffer.concat([dqliteServersRequest, dqliteLeaderRequest]) : dqliteLeaderRequest,
    );
    this.#startResponseTimeout();
  }

  /**
   * Starts the timeout for a response. If the very first response times out, the source reconnects. Once a status has
   * been reported, even null, a response that times out only counts as late.
   */
  #startResponseTimeout(): void {
    this.#stopTimer();
    const { timeoutFactor, timers } = this.options.sockets;
    if (!this.#hasReported) {
      this.#stopTimer = timers.after(timingMs.firstResponseTimeout * timeoutFactor, () => this.#reconnectLater());
      return;
    }
    this.#stopTimer = timers.after(timingMs.responseTimeout * timeoutFactor, () => {
      this.#stopTimer = nodeTimers.after(timingMs.lateGrace, () => this.#handleLateResponse());
    });
  }

  /**
   * Reports the server as unresponsive, but keeps the connection for a while: a busy server may still respond, and a
   * new connection would add to its load.
   */
  #handleLateResponse(): void {
    this.#stopTimer = this.options.sockets.timers.after(timingMs.disconnectTimeout - timingMs.responseTimeout, () =>
      this.#reconnectLater(),
    );
    const wasResponding = this.#status !== null;
    this.#isLate ||= wasResponding;
    this.#report(null);
    if (wasResponding) this.options.onPossibleStop();
  }

  /**
   * Handles received bytes. A response about the leader completes a poll: it is reported, and the next poll is
   * scheduled.
   */
  #handleData(reader: DqliteReader, bytes: Uint8Array): void {
    let responses: readonly DqliteResponse[];
    try {
      responses = reader.feed(bytes);
    } catch {
      this.#reconnectLater();
      return;
    }
    for (const response of responses) {
      if (response.kind === 'failure') return this.#reconnectLater();
      if (response.kind === 'servers') this.#heldBackServers = response.servers;
      else {
        this.#isLate = false;
        // The servers often change together with the leader, so make their request due at the next poll.
        if (this.#status?.leader !== response.leader) this.#serversRequestedAt = 0;
        const isSameLeader = response.leader !== null && response.leader === this.#status?.leader;
        this.#report({
          leader: response.leader,
          hasStableLeader: isSameLeader,
          servers: this.#heldBackServers ?? this.#status?.servers ?? null,
        });
        this.#heldBackServers = null;
        this.#stopTimer();
        this.#stopTimer = this.options.sockets.pace.after(getMsUntilAlignedTick(timingMs.leaderPollInterval), () =>
          this.#sendRequests(),
        );
      }
    }
  }

  #report(status: DqliteStatus | null): void {
    const hasChanged = !this.#hasReported || JSON.stringify(status) !== JSON.stringify(this.#status);
    this.#hasReported = true;
    this.#status = status;
    if (hasChanged) this.options.onChange();
  }

  /** Handles a closed connection. A server that closes it is not hanging, so it does not count as late. */
  #handleClose(socket: Duplex): void {
    if (socket !== this.#socket) return;
    this.#isLate = false;
    this.#reconnectLater();
  }

  /**
   * Drops the connection, reports the server as unresponsive, and schedules a new attempt unless polling has stopped.
   */
  #reconnectLater(): void {
    const wasResponding = this.#status !== null;
    this.#disconnect();
    this.#report(null);
    const address = this.#address;
    if (address === null) return;
    this.#stopTimer = nodeTimers.after(timingMs.reconnectDelay, () => void this.#connect(address));
    if (wasResponding) this.options.onPossibleStop();
  }

  #disconnect(): void {
    this.#stopTimer();
    this.#latestAttempt++;
    this.#heldBackServers = null;
    const socket = this.#socket;
    this.#socket = null;
    socket?.destroy();
    if (this.#address === null) this.#status = null;
  }
}
