import * as v from 'valibot';
import { LabError } from '../../../../shared/errors.ts';
import type { Millis } from '../../../../shared/model/observed.ts';
import type { NodeAccess } from '../../../engines/node-access.ts';
import type { NodeSockets } from '../../../engines/nodes/node-sockets.ts';
import { readNodeFile } from '../../../engines/nodes/read-file.ts';
import type { SourceOptions } from '../../../core/observers/observed-lab.ts';
import { PolledSource } from '../../../core/observers/polled-source.ts';
import { readLastLogLines } from '../../../core/recipes/causes.ts';
import { requestDaemon } from './daemon-request.ts';
import { DqliteSource, type DqliteStatus } from './dqlite-source.ts';
import { LifecycleEvents } from './lifecycle-events.ts';
import {
  localDatabaseCommand,
  localDatabaseQuery,
  readLocalFacts,
  parseLocalDatabaseOutput,
  type LocalDatabaseFacts,
} from './local-database.ts';
import { isWaitingForUpgrade } from './log-errors.ts';
import type { RaftNode } from './raft-node.ts';
import { readRaftMetadata, type RaftMetadata } from './raft-metadata.ts';
import type { LxdSources } from './sources.ts';
import { tryRead } from '../../../lib/try-read.ts';

/** The intervals and timeouts for polling a daemon. */
const timingMs = {
  interval: 1000,
  /** A daemon with a stable dqlite leader needs fewer polls, because polling its dqlite server reveals a hang. */
  steadyInterval: 2500,
  /**
   * A *standalone* daemon is in no cluster, and has no dqlite server to poll. This interval and `standaloneTimeout`
   * detect its hang in less than 2 s.
   */
  standaloneInterval: 500,
  /** Generous, so that a busy engine is not mistaken for a daemon that hangs. */
  nodeFirstResponseTimeout: 10_000,
  daemonFirstResponseTimeout: 4000,
  responseTimeout: 2000,
  standaloneTimeout: 1400,
  fileOrVersionTimeout: 1000,
  commandTimeout: 5000,
};
/** The time after the start of a node during which its daemon may not listen yet. */
const startupGraceMs = 5000;

/**
 * The request for the daemon's version can time out again and again, e.g. without quorum. So only one in this many
 * polls makes it, until the version is known.
 */
const pollsPerVersionRequest = 20;
const serverInfoSchema = v.object({ environment: v.object({ server_version: v.string() }) });

export interface DaemonSourceOptions extends SourceOptions {
  readonly engine: NodeAccess;
  readonly sources: LxdSources;
  /** The engine's ID of the node. */
  readonly nodeId: string;
  /** When the node started, or null if the engine does not report it. */
  readonly nodeStartedAt: Millis | null;
  /** The node's addresses, which identify its own entry in the list of Raft servers. */
  readonly addresses: readonly string[];
  /** Called with the action of each lifecycle event, or with null if events may have been missed. */
  readonly onEvent: (action: string | null) => void;
}

/**
 * Polls the LXD or Incus daemon of one node for everything that it reports without quorum.
 *
 * A daemon has two databases:
 * - The local database is an SQLite file on this node, which lists the Raft servers.
 * - The global database is replicated by the daemon's dqlite server, whose term and vote are in its Raft metadata
 *   files.
 *
 * Each poll queries the local database, checks whether the daemon is ready, and reads the Raft metadata. After each
 * poll, the connections to the dqlite server and to the event stream are opened or closed as needed. When either
 * connection is lost, the daemon is polled immediately.
 */
export class DaemonSource extends PolledSource {
  /**
   * The daemon's version, known once it serves requests. It is not read again, because it only changes with a new
   * container.
   */
  version: string | null = null;
  readonly #dqliteSource: DqliteSource;
  readonly #events: LifecycleEvents;
  #hasNoListener = false;
  #versionAttempts = 0;
  /** Whether the local database has been read from its file since the daemon stopped responding. */
  #hasReadLocalDatabaseFile = false;
  /** Whether the daemon has reported that it is ready. It is only reset when the daemon stops responding. */
  #isReady = false;
  #lastServedAt: Millis | null = null;
  /**
   * Whether the daemon's log says that it waits for the upgrade of other members. It stays true until the daemon exits.
   */
  #waitsForUpgrade = false;
  /** The contents of the local database, or null until they are read. */
  #localDatabase: LocalDatabaseFacts | null = null;
  #raftMetadata: RaftMetadata | null = null;
  /**
   * The status of the dqlite server as this source reports it. It lags behind `#dqliteSource.status`, because a new
   * status is only copied here once the matching Raft metadata has been read (see `#onDqliteChange`).
   */
  #reportedDqliteStatus: DqliteStatus | null = null;

  constructor(private readonly options: DaemonSourceOptions) {
    const { sockets, sources, now, onEvent } = options;
    super(now, sockets.pace);
    const pollNow = () => void this.poll();
    this.#dqliteSource = new DqliteSource({
      sockets,
      daemonPaths: sources,
      now,
      onChange: () => void this.#onDqliteChange(),
      onPossibleStop: pollNow,
    });
    const onLifecycleEvent = (action: string | null) => {
      // A server that has just become a member sends an event. Poll at once, or it would look unclustered until the
      // next poll.
      if (this.ownRaftServer === null) void this.poll();
      onEvent(action);
    };
    this.#events = new LifecycleEvents({
      sockets,
      socketPath: sources.socketPath,
      onEvent: onLifecycleEvent,
      onEnd: pollNow,
    });
    void this.poll();
  }

  /** Whether nothing listens on the daemon's socket. */
  get hasNoListener(): boolean {
    return this.#hasNoListener;
  }

  /**
   * Whether the daemon serves API requests. While it starts, or waits for the upgrade of other members, only its
   * databases respond.
   */
  get isServing(): boolean {
    return this.answers && this.#isReady;
  }

  /**
   * Whether the global database can be queried through this daemon, which is possible even while it waits for an
   * upgrade. A daemon that has not opened the database yet logs a stack trace for each query (`internalSQLPost` of
   * Incus 6.0).
   */
  get canQueryGlobalDatabase(): boolean {
    return this.dqliteStatus?.hasStableLeader === true && (this.isServing || this.#waitsForUpgrade);
  }

  /** When the daemon last served API requests, or null if it never did. */
  get lastServedAt(): Millis | null {
    return this.#lastServedAt;
  }

  /**
   * Whether the daemon responds, and no response of its dqlite server is overdue. The server is polled more often than
   * the API, so this detects a hang first.
   */
  get isDatabaseResponsive(): boolean {
    return this.answers && !this.#dqliteSource.isLate;
  }

  /**
   * The address at which other members reach this daemon, from its local database, e.g. `172.28.31.12:8443`. Null while
   * unknown.
   */
  get address(): string | null {
    return this.#localDatabase?.address ?? null;
  }

  /** The setting `core.https_address`, or null if it is unknown or not set. */
  get clientAddress(): string | null {
    return this.#localDatabase?.clientAddress ?? null;
  }

  /** The fingerprints of the member certificates that the daemon trusts, or null while unknown. */
  get trustedFingerprints(): readonly string[] | null {
    return this.answers ? (this.#localDatabase?.trustedFingerprints ?? null) : null;
  }

  /**
   * The Raft servers according to this node. Empty if the node is not clustered, null while unknown. The list of the
   * dqlite server is used if it includes this node, and otherwise the list in the local database. A spare needs that
   * fallback: its dqlite server receives no log, but LXD's heartbeats still update its local database.
   */
  get raftServers(): readonly RaftNode[] | null {
    const servers = this.#dqliteSource.status?.servers;
    if (servers?.some(({ address }) => this.#isOwnAddress(address)) === true) return servers;
    return this.#localDatabase?.raftServers ?? null;
  }

  /** The current status of the node's dqlite server, or null while it does not respond. */
  get dqliteStatus(): DqliteStatus | null {
    return this.answers ? this.#reportedDqliteStatus : null;
  }

  get raftMetadata(): RaftMetadata | null {
    return this.#raftMetadata;
  }

  /** The node's own entry in the list of Raft servers, or null if there is none. */
  get ownRaftServer(): RaftNode | null {
    return this.raftServers?.find(({ address }) => this.#isOwnAddress(address)) ?? null;
  }

  get sockets(): NodeSockets {
    return this.options.sockets;
  }

  get node(): string {
    return this.options.node;
  }

  /**
   * True once the initial poll is over and, if the daemon responds, the first result of its dqlite server is reported.
   */
  override get settled(): boolean {
    const isStatusAwaitingMetadata = this.#dqliteSource.status !== null && this.#reportedDqliteStatus === null;
    const isDqliteSettled = this.#dqliteSource.settled && !isStatusAwaitingMetadata;
    return !this.asking && (!this.answers || isDqliteSettled);
  }

  override close(): void {
    super.close();
    this.#dqliteSource.setPolledAddress(null);
    this.#events.setFollowing(false);
  }

  protected async pollOnce(): Promise<void> {
    const { sockets, sources, now } = this.options;
    // The initial poll reads files first, to wait until the node itself responds. That wait then does not count against
    // the daemon's timeout.
    const isInitialPoll = this.asking;
    if (isInitialPoll) await this.#readMetadata(timingMs.nodeFirstResponseTimeout);
    try {
      const timeoutMs = this.#getResponseTimeoutMs();
      const response = await requestDaemon(sockets, sources.socketPath, {
        path: '/internal/sql',
        body: localDatabaseQuery,
        timeoutMs,
      });
      this.#localDatabase = readLocalFacts(response);
      const isReady = this.#isReady || (await this.#queryReady());
      if (isReady) this.version ??= await this.#queryVersion();
      // Set `#isReady` only after the version request. Otherwise a view built during that request would see `isServing`
      // as true while `lastServedAt` is still null.
      this.#isReady ||= isReady;
      // A member that is not ready may be waiting for the upgrade of the others, which only its log reveals.
      const isUnreadyMember = !this.#isReady && this.ownRaftServer !== null;
      if (isUnreadyMember && !this.#waitsForUpgrade) {
        const logLines = (await readLastLogLines(sockets, this.node, sources.log)) ?? [];
        this.#waitsForUpgrade = isWaitingForUpgrade(logLines, now());
      }
      this.#markResponsive();
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      // An error response, e.g. while the daemon starts, also shows that the daemon is alive.
      if (error.code === 'source/unreadable') this.#markResponsive();
      else await this.#markUnresponsive(error);
    }
    await this.#readMetadata();
  }

  protected afterPoll(): void {
    this.#updateConnections();
    this.#reportIfChanged();
  }

  protected getPollIntervalMs(): number {
    if (this.ownRaftServer === null) return timingMs.standaloneInterval;
    return this.isServing && this.dqliteStatus?.hasStableLeader === true ? timingMs.steadyInterval : timingMs.interval;
  }

  #getResponseTimeoutMs(): number {
    if (this.asking) return timingMs.daemonFirstResponseTimeout;
    const isStandalone = this.ownRaftServer === null;
    return isStandalone ? timingMs.standaloneTimeout : timingMs.responseTimeout;
  }

  #markResponsive(): void {
    this.recordResponse();
    if (this.#isReady) this.#lastServedAt = this.lastAnswerAt;
    this.#hasNoListener = false;
    this.#hasReadLocalDatabaseFile = false;
  }

  /** Whether the daemon is ready. It rejects `/internal/ready` until it serves requests. */
  async #queryReady(): Promise<boolean> {
    const { sockets, sources } = this.options;
    const request = { path: '/internal/ready', timeoutMs: timingMs.responseTimeout };
    return (await tryRead(requestDaemon(sockets, sources.socketPath, request).then(() => true))) ?? false;
  }

  /**
   * Returns the daemon's version, or null if this poll skips the request or the daemon does not respond, e.g. without
   * quorum.
   */
  async #queryVersion(): Promise<string | null> {
    const { sockets, sources } = this.options;
    const isRequestDue = this.#versionAttempts % pollsPerVersionRequest === 0;
    this.#versionAttempts++;
    if (!isRequestDue) return null;
    const server = await tryRead(
      requestDaemon(sockets, sources.socketPath, { path: '/1.0', timeoutMs: timingMs.fileOrVersionTimeout }),
    );
    return v.is(serverInfoSchema, server) ? server.environment.server_version : null;
  }

  /**
   * Records that the daemon is stopped (nothing listens on its socket) or hangs. Since it cannot be asked for its local
   * database, that is read from the file instead, once per outage.
   */
  async #markUnresponsive(error: LabError): Promise<void> {
    this.recordNoResponse();
    const hasNoListener = error.reason === 'no-listener';
    // The file may be edited while the daemon is stopped, so read it again whenever the daemon changes between stopped
    // and hanging.
    if (hasNoListener !== this.#hasNoListener) this.#hasReadLocalDatabaseFile = false;
    this.#hasNoListener = hasNoListener;
    this.#isReady = false;
    if (hasNoListener) this.#waitsForUpgrade = false;
    this.#reportIfChanged();
    const { engine, nodeId, sources, nodeStartedAt, now } = this.options;
    const isPausedOrClosed = !this.isActive;
    if (this.#hasReadLocalDatabaseFile || isPausedOrClosed) return;
    const hasNodeJustStarted = now() - (nodeStartedAt ?? 0) < startupGraceMs;
    if (hasNodeJustStarted) return;
    this.#hasReadLocalDatabaseFile = true;
    // The local database contains the Raft servers that the daemon knew. It is an SQLite file, so reading it takes a
    // command.
    const command = localDatabaseCommand(sources.localDatabasePath);
    const result = await tryRead(engine.exec(nodeId, command, { timeoutMs: timingMs.commandTimeout }));
    if (result?.exitCode === 0) this.#localDatabase = parseLocalDatabaseOutput(result.stdout);
  }

  /** Reads the term and the vote from the two metadata files of the dqlite server. */
  async #readMetadata(timeoutMs: number = timingMs.fileOrVersionTimeout): Promise<void> {
    const { sockets, sources } = this.options;
    // If the files cannot be read, keep the last known values.
    const read = (name: string) =>
      readNodeFile(sockets, `file:${sources.globalDatabaseFolder}/${name}`, timeoutMs).catch(() => null);
    const metadata = readRaftMetadata(await Promise.all(['metadata1', 'metadata2'].map(read)));
    if (metadata !== null) this.#raftMetadata = metadata;
  }

  /** Starts or stops the dqlite connection and the event stream, according to the daemon's state. */
  #updateConnections(): void {
    const ownServer = this.answers
      ? (this.#localDatabase?.raftServers.find(({ address }) => this.#isOwnAddress(address)) ?? null)
      : null;
    if (ownServer === null) this.#reportedDqliteStatus = null;
    this.#dqliteSource.setPolledAddress(ownServer === null ? null : this.toIpAddress(ownServer.address));
    this.#events.setFollowing(this.isServing);
  }

  /**
   * Whether this Raft address is the node's own. The address that the node reports takes precedence, because it may
   * have changed since the node was created (`cluster edit`).
   */
  #isOwnAddress(address: string): boolean {
    const ownHosts = this.address === null ? this.options.addresses : [withoutPort(this.address)];
    return ownHosts.includes(withoutPort(address));
  }

  /** Replaces a host name in the node's Raft address by its IP address, which Quorate's connections need. */
  toIpAddress(address: string): string {
    const [nodeIp] = this.options.addresses;
    // Matches e.g. `172.28.31.12:8443`, but not `node1:8443`.
    const isNumeric = /^[0-9.]+:\d+$/.test(address);
    return isNumeric || nodeIp === undefined ? address : `${nodeIp}${address.slice(address.lastIndexOf(':'))}`;
  }

  /**
   * Handles a new status of the dqlite server. A new leader often comes with a new term, so the metadata is read first
   * and both are reported together. The loss of the status is reported immediately.
   */
  async #onDqliteChange(): Promise<void> {
    if (this.#dqliteSource.status === null) this.#reportedDqliteStatus = null;
    else if (this.isActive) await this.#readMetadata();
    this.#reportedDqliteStatus = this.#dqliteSource.status;
    this.#reportIfChanged();
  }

  /** Calls `onChange` if anything that this source exposes has changed since the last report. */
  #reportIfChanged(): void {
    if (this.closed) return;
    const {
      answers,
      isDatabaseResponsive,
      hasNoListener,
      isServing,
      canQueryGlobalDatabase,
      settled,
      raftServers,
      dqliteStatus,
      raftMetadata,
    } = this;
    const state = [answers, isDatabaseResponsive, hasNoListener, isServing, canQueryGlobalDatabase, settled];
    if (this.hasResultChanged(state, this.#localDatabase, raftServers, dqliteStatus, raftMetadata))
      this.options.onChange();
  }
}

const withoutPort = (address: string) => address.replace(/:\d+$/, '');
