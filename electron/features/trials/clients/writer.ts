import { LabError, toWireError } from '../../../../shared/errors.ts';
import type { ReadState } from '../../../../shared/model/drill.ts';
import type { Millis } from '../../../../shared/model/observed.ts';
import { formatList, plural } from '../../../../shared/text/sentences.ts';
import type { TestConnection, ServerEndpoint, TestClient } from '../../../core/recipes/test-client.ts';
import { catchFailureMessage } from '../condition-waiter.ts';
import { WriteHistory, defaultWriteIntervalMs } from '../write-history.ts';
import type { ChannelWatch } from './channel-watch.ts';
import { WriterConnections } from './writer-connections.ts';
import type { TimedResponse, ServerSession } from './server-session.ts';

export interface WriterOptions {
  /** The node in which the client runs. */
  readonly node: string;
  /** The name of the writer's series, which is part of each of its rows. */
  readonly series: string;
  readonly client: TestClient;
  /** Watches the channel to `node`. The writer starts and closes it. */
  readonly channel: ChannelWatch;
  /** Milliseconds between two writes. */
  readonly writeIntervalMs: number;
  /** False if the writer does not read its rows back. */
  readonly readsBack?: false;
  /** Called after each response, each failure, and each change of a server's state. */
  readonly onChange: () => void;
  /**
   * Reports an event of a server:
   * - `leads`: it has become the leader of its cluster.
   * - `wrote`: it is not clustered, and has accepted a request.
   * - `closed`: a connection to it has ended.
   */
  readonly onServerEvent: (event: 'leads' | 'wrote' | 'closed', server: ServerEndpoint, at: Millis) => void;
}

/** Limits for *costly* clients, which start a process for each request. */
const costlyLimits = {
  /** The minimum time between two reads from one server. */
  readIntervalMs: 1000,
  /** The maximum number of writes without a result. */
  pendingWrites: 10,
} as const;

/**
 * The test client that measures failover (the canary). It writes at a fixed interval, normally 200 ms, to the same
 * addresses as any other client of the lab, and reads its rows back from every server. In a cluster it follows the
 * leader, and reconnects without the backoff that other clients can have.
 *
 * A *server* is an address that clients write to (a `ServerEndpoint`), and a *session* is one connection to it. A
 * server is *clustered* if it belongs to a group that elects a leader.
 */
export class SeriesWriter {
  readonly node: string;
  readonly series: string;
  readonly client: TestClient;
  readonly channel: ChannelWatch;
  readonly history: WriteHistory;
  /**
   * The servers that may have the series' marker: the row that registers the series. Without it, a server accepts none
   * of the series' writes.
   */
  readonly markedServers = new Set<ServerEndpoint>();
  readonly #connections: WriterConnections;
  readonly #readStates = new Map<ServerEndpoint, ReadState['state']>();
  #timer: NodeJS.Timeout | null = null;
  #isWriting = false;

  constructor(private readonly options: WriterOptions) {
    this.node = options.node;
    this.series = options.series;
    this.client = options.client;
    this.channel = options.channel;
    this.history = new WriteHistory(options.writeIntervalMs);
    this.#connections = new WriterConnections({
      ...options,
      client: withMarkerTracking(options.client, this.markedServers),
      hasWritten: () => this.history.writes.length > 0,
      onUnresponsive: (server) => this.#readStates.set(server, 'silent'),
      // Write to a new leader at once, because the next regular write can be 200 ms away.
      onWritableServer: () => this.writeNow(),
    });
  }

  /**
   * The outcome of the latest read from each server: `current` if it has the last acknowledged write, `stale` if not,
   * and `silent` if it is unresponsive. A costly client leaves out virtual addresses, which move between nodes and so
   * have no `node`.
   */
  get readStates(): readonly ReadState[] {
    const isReported = ([{ node }]: readonly [ServerEndpoint, unknown]) => node !== null || !this.#isCostly();
    return [...this.#readStates]
      .filter(isReported)
      .map(([{ node, address }, state]) => ({ node: node ?? address, state }));
  }

  /**
   * Whether the servers notify the writer when they become leader. The writer then knows it earlier than the lab's
   * observers.
   */
  get receivesLeaderEvents(): boolean {
    return this.#connections.listSessions().some(({ role }) => role === 'leader' || role === 'follower');
  }

  /** Connects to all servers. {@link startWriting} starts the writes. */
  open(): void {
    this.channel.start();
    this.#connections.connect();
    this.#timer = setInterval(() => this.#tick(), this.history.pace);
  }

  startWriting(): void {
    this.#isWriting = true;
  }

  /** Writes once immediately, in addition to the regular writes. */
  writeNow(): void {
    if (this.#isWriting) void this.#attemptWrite();
  }

  /** Stops the writes. The connections stay open to check the rows and to remove them. */
  stopWriting(): void {
    this.#isWriting = false;
  }

  close(): void {
    if (this.#timer !== null) clearInterval(this.#timer);
    this.channel.close();
    this.#connections.close();
  }

  /** Sends a request to a server that accepts writes. @throws LabError of the last server that was tried */
  async query<T>(request: (connection: TestConnection) => Promise<T>): Promise<T> {
    return (await this.#sendToWritableServer(request)).value;
  }

  /** Runs once per write interval: reconnects, writes, reads from each server, and probes idle followers. */
  #tick(): void {
    // Requests would pile up in a silent channel, and flood the servers afterwards.
    if (this.channel.isSilent) return;
    this.#connections.connect();
    if (!this.#isWriting) return;
    if (!this.#isBacklogged()) void this.#attemptWrite();
    if (this.options.readsBack !== false)
      for (const session of this.#connections.listSessions()) void this.#readBack(session);
    // During a partition, a server may have dropped a connection unnoticed. It then cannot announce on that connection
    // that it has become leader. Only a request reveals the dead connection, so send any read, and ignore its result.
    for (const session of this.#connections.listSessionsToProbe())
      void catchFailureMessage(session.query((connection) => connection.hasWrite(this.series, 0)));
  }

  /**
   * Whether a costly client should skip this write. On a busy machine, processes that start faster than they exit would
   * slow each other down until all time out.
   */
  #isBacklogged(): boolean {
    if (!this.#isCostly()) return false;
    const { pendingWrites, roundTrip } = this.history;
    const sinceLastSendMs = Date.now() - (pendingWrites.at(-1)?.sentAt ?? 0);
    const isWithinRoundTrip = sinceLastSendMs < roundTrip;
    const awaitsFirstAcknowledgement = pendingWrites.length > 0 && this.history.listAcknowledged().length === 0;
    return isWithinRoundTrip || awaitsFirstAcknowledgement || pendingWrites.length >= costlyLimits.pendingWrites;
  }

  /** Sends the next numbered write, and records its result in the history. */
  async #attemptWrite(): Promise<void> {
    const writeNumber = this.history.sentCount + 1;
    const sentAt = Date.now();
    const recordResult = this.history.recordSend(writeNumber, sentAt);
    // True if the write failed without a refusal, so the server may still have committed it.
    let isInDoubt = false;
    const write = (connection: TestConnection) =>
      this.#writeRow(connection, writeNumber).catch((error: unknown) => {
        isInDoubt = !isRefusal(error);
        throw error;
      });
    try {
      const { at } = await this.#sendToWritableServer(write, { isMeasuredWrite: true });
      recordResult('acknowledged', Math.max(at, sentAt));
    } catch (error) {
      recordResult(isInDoubt ? 'unknown' : 'refused', Date.now(), toWireError(error).message);
    }
    this.options.onChange();
  }

  /**
   * Tries the servers in turn until one accepts the request. If a server refuses, the next one is tried. If a server is
   * unresponsive, the next one is tried unless this is a measured write. Any other error ends the attempt.
   * @param isMeasuredWrite true for a numbered write, which an unresponsive server may have committed and so must not
   *   be sent twice
   * @throws LabError
   */
  async #sendToWritableServer<T>(
    request: (connection: TestConnection) => Promise<T>,
    { isMeasuredWrite = false } = {},
  ): Promise<TimedResponse<T>> {
    let failure = new LabError('source/silent', this.#describeNoWritableServer());
    const refusingServers = new Set<ServerEndpoint>();
    for (const session of this.#connections.listWriteTargets()) {
      try {
        const response = await session.query(request);
        session.lastWriteRefusedAt = null;
        this.#connections.recordAcceptedWrite(session);
        if (!session.isClustered) this.options.onServerEvent('wrote', session.address, response.at);
        return response;
      } catch (error) {
        if (!(error instanceof LabError)) throw error;
        failure = error;
        if (isRefusal(error)) {
          session.lastWriteRefusedAt = Date.now();
          if (!session.isClustered) refusingServers.add(session.address);
        } else if (isMeasuredWrite || error.code !== 'source/silent') throw error;
      }
    }
    throw this.#explainFailure(failure, refusingServers);
  }

  /**
   * If some servers refused the write and others did not respond, rewrites the failure to name both. The unresponsive
   * ones are the real cause, since it is normal for a standby to refuse writes.
   */
  #explainFailure(failure: LabError, refusingServers: ReadonlySet<ServerEndpoint>): LabError {
    const unresponsive = this.options.client.addresses.filter((server) => !refusingServers.has(server));
    if (refusingServers.size === 0 || unresponsive.length === 0) return failure;
    const formatServerNames = (servers: Iterable<ServerEndpoint>) =>
      formatList([...servers].map(({ node, address }) => node ?? address).toSorted());
    const unresponsiveText = `${formatServerNames(unresponsive)} ${plural(unresponsive.length, 'does', 'do')} not respond`;
    const refusingText = `${formatServerNames(refusingServers)} ${plural(refusingServers.size, 'accepts', 'accept')} no writes`;
    const message = `${unresponsiveText}, and ${refusingText}.`;
    return new LabError('source/silent', message, { cause: failure, detail: failure.message });
  }

  /**
   * Sends one write. If the series' marker is missing, e.g. on a replica that was promoted before it had all rows,
   * writes the marker again and retries.
   */
  async #writeRow(connection: TestConnection, writeNumber: number): Promise<void> {
    // `write` resolves to false if the marker is missing.
    if (await connection.write(this.series, writeNumber)) return;
    if (this.#isWriting) {
      await connection.registerSeries(this.series);
      if (await connection.write(this.series, writeNumber)) return;
    }
    throw new LabError('source/unreadable', 'The mark of the client is missing.');
  }

  /**
   * Checks whether a server has the last acknowledged write. While the response is overdue, the server counts as
   * `silent`.
   */
  async #readBack(session: ServerSession): Promise<void> {
    const { onChange } = this.options;
    const lastAcknowledged = this.history.listAcknowledged().at(-1);
    if (!session.isOpen || session.isReading || lastAcknowledged === undefined) return;
    if (this.#isCostly() && this.#skipsCostlyRead(session)) return;
    session.isReading = true;
    session.lastReadStartedAt = Date.now();
    const overdueAfterMs = this.#isCostly() ? this.#getCostlyReadIntervalMs() : defaultWriteIntervalMs * 3;
    const unresponsiveTimer = setTimeout(() => this.#setReadState(session, 'silent'), overdueAfterMs);
    try {
      const { value: hasRow } = await session.query((connection) =>
        connection.hasWrite(this.series, lastAcknowledged.n),
      );
      this.#setReadState(session, hasRow ? 'current' : 'stale');
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      this.#setReadState(session, 'silent');
    } finally {
      clearTimeout(unresponsiveTimer);
      session.isReading = false;
      onChange();
    }
  }

  #isCostly(): boolean {
    return this.options.client.startsProcessPerRequest === true;
  }

  /** A costly client reads less often, and only from the replicas that it never writes to (the role `copy`). */
  #skipsCostlyRead({ role, lastReadStartedAt }: ServerSession): boolean {
    return role !== 'copy' || Date.now() - lastReadStartedAt < this.#getCostlyReadIntervalMs();
  }

  #getCostlyReadIntervalMs(): number {
    return Math.max(costlyLimits.readIntervalMs, 2 * this.history.roundTrip);
  }

  /**
   * Records the outcome of a read. A late response is ignored if its connection has ended, or if the writes have
   * stopped: a frozen server responds when the trial resumes its node.
   */
  #setReadState(session: ServerSession, state: ReadState['state']): void {
    if (this.#isWriting && (session.isOpen || state === 'silent')) this.#readStates.set(session.address, state);
  }

  /** Returns the message for a write that has no server to go to. */
  #describeNoWritableServer(): string {
    const openSessions = this.#connections.listSessions().filter((session) => session.isOpen);
    if (openSessions.length === 0) return 'The client cannot connect to any server.';
    return `No leader among ${[...new Set(openSessions.map(({ address }) => address.node ?? address.address))].join(', ')}.`;
  }
}

/** Whether the server responded with an error ('source/unreadable'), as opposed to not responding ('source/silent'). */
const isRefusal = (error: unknown) => error instanceof LabError && error.code === 'source/unreadable';

/** Wraps a client so that each server that is sent a marker, and does not refuse it, is added to `markedServers`. */
function withMarkerTracking(client: TestClient, markedServers: Set<ServerEndpoint>): TestClient {
  const wrapConnection = (server: ServerEndpoint, connection: TestConnection): TestConnection => ({
    write: (series, writeNumber) => connection.write(series, writeNumber),
    hasWrite: (series, writeNumber) => connection.hasWrite(series, writeNumber),
    readAllRows: () => connection.readAllRows(),
    cleanUp: (series) => connection.cleanUp(series),
    close: () => connection.close(),
    registerSeries: async (series) => {
      try {
        await connection.registerSeries(series);
        markedServers.add(server);
      } catch (error) {
        if (!isRefusal(error)) markedServers.add(server);
        throw error;
      }
    },
  });
  return { ...client, connect: (server, events) => wrapConnection(server, client.connect(server, events)) };
}
