import { LabError, toWireError } from '../../../../shared/errors.ts';
import type { ReadState } from '../../../../shared/model/drill.ts';
import type { Millis } from '../../../../shared/model/observed.ts';
import { listed, plural } from '../../../../shared/text/sentences.ts';
import type { Connection, Remote, TestClient } from '../../../core/recipes/test-client.ts';
import { whyNot } from '../changes.ts';
import { History, usualPace } from '../history.ts';
import { Connections } from './connections.ts';
import type { Answer, ServerSession } from './server-session.ts';

export interface WriterOptions {
  /** Where it runs. */
  readonly node: string;
  /** It is in each of its rows. */
  readonly series: string;
  readonly client: TestClient;
  /** Milliseconds between two writes. */
  readonly pace: number;
  /** False if it does not read its rows back. */
  readonly reads?: false;
  /** Called after each response, failure, and change of a server. */
  readonly onChange: () => void;
  /**
   * `leads`: a cluster has a new leader. `wrote`: a server without a cluster accepted a write. `closed`: a
   * connection ended.
   */
  readonly onServer: (what: 'leads' | 'wrote' | 'closed', remote: Remote, at: Millis) => void;
}

/** For `TestClient.isCostly`: milliseconds between two reads from one server, and the most writes without a result. */
const costly = { read: 1000, waiting: 10 } as const;

/**
 * A client that writes every 200 ms to the same addresses as any other client of the lab, and reads its rows
 * back from every server. In a cluster it follows the leader, and reconnects without the delay
 * that other clients can have.
 */
export class Writer {
  readonly node: string;
  readonly series: string;
  readonly client: TestClient;
  readonly history: History;
  /** The servers that may have its mark. No server accepts a write without it. */
  readonly marked = new Set<Remote>();
  readonly #connections: Connections;
  readonly #reads = new Map<Remote, ReadState['state']>();
  #timer: NodeJS.Timeout | null = null;
  #writing = false;

  constructor(private readonly options: WriterOptions) {
    ({ node: this.node, series: this.series, client: this.client } = options);
    this.history = new History(options.pace);
    this.#connections = new Connections({
      ...options,
      client: notingMarks(options.client, this.marked),
      hasWritten: () => this.history.writes.length > 0,
      onSilent: (remote) => this.#reads.set(remote, 'silent'),
      // The next regular write can be 200 ms away.
      onLeader: () => this.writeNow(),
    });
  }

  get reads(): readonly ReadState[] {
    const isRead = ([{ node }]: readonly [Remote, unknown]) => node !== null || this.options.client.isCostly !== true;
    return [...this.#reads].filter(isRead).map(([{ node, address }, state]) => ({ node: node ?? address, state }));
  }

  /** Whether the servers tell the writer when they lead. It knows that earlier than the lab's observers. */
  get hearsOfLeaders(): boolean {
    return this.#connections.all().some(({ role }) => role === 'leader' || role === 'follower');
  }

  /** Connects to all servers. {@link write} starts the writes. */
  open(): void {
    this.#connections.connect();
    this.#timer = setInterval(() => this.#tick(), this.history.pace);
  }

  /** Starts to write. */
  write(): void {
    this.#writing = true;
  }

  /** Writes once immediately, in addition to the regular writes. */
  writeNow(): void {
    if (this.#writing) void this.#attempt();
  }

  /** Stops the writes. The connections stay open to check the rows and to remove them. */
  stop(): void {
    this.#writing = false;
  }

  close(): void {
    if (this.#timer !== null) clearInterval(this.#timer);
    this.#connections.close();
  }

  /** Sends a request to a server that accepts writes. @throws LabError of the last server that was tried */
  async ask<T>(request: (connection: Connection) => Promise<T>): Promise<T> {
    return (await this.#send(request)).value;
  }

  #tick(): void {
    this.#connections.connect();
    if (!this.#writing) return;
    if (!this.#isBacklogged()) void this.#attempt();
    if (this.options.reads !== false) for (const session of this.#connections.all()) void this.#read(session);
    // A server that has given up a connection during a partition cannot say on it that it leads now. Only a request
    // shows that.
    for (const session of this.#connections.toProbe())
      void whyNot(session.ask((connection) => connection.read(this.series, 0)));
  }

  /**
   * On a busy machine, processes that start faster than they end would slow each other down until none ends in time.
   */
  #isBacklogged(): boolean {
    if (this.options.client.isCostly !== true) return false;
    const { waiting, roundTrip } = this.history;
    const sinceLast = Date.now() - (waiting.at(-1)?.sentAt ?? 0);
    const isSlow = sinceLast < roundTrip || (waiting.length > 0 && this.history.acknowledged().length === 0);
    return isSlow || waiting.length >= costly.waiting;
  }

  async #attempt(): Promise<void> {
    const [n, sentAt] = [this.history.sent + 1, Date.now()];
    const end = this.history.send(n, sentAt);
    let isInDoubt = false;
    const write = (connection: Connection) =>
      this.#write(connection, n).catch((error: unknown) => {
        isInDoubt = !isRefusal(error);
        throw error;
      });
    try {
      const { at } = await this.#send(write, true);
      end('acknowledged', Math.max(at, sentAt));
    } catch (error) {
      end(isInDoubt ? 'unknown' : 'refused', Date.now(), toWireError(error).message);
    }
    this.options.onChange();
  }

  /**
   * Tries one server after the other until one accepts the request.
   * @throws LabError
   * @param isWrite whether this is one of the measured writes. If a server does not respond to one, no other
   * server is tried, because the first one may have committed it
   */
  async #send<T>(request: (connection: Connection) => Promise<T>, isWrite = false): Promise<Answer<T>> {
    let failure = new LabError('source/silent', this.#noServer());
    const refusing = new Set<Remote>();
    for (const session of this.#connections.targets()) {
      try {
        const answer = await session.ask(request);
        session.refusedAt = null;
        this.#connections.accepted(session);
        if (!session.isClustered) this.options.onServer('wrote', session.remote, answer.at);
        return answer;
      } catch (error) {
        if (!(error instanceof LabError)) throw error;
        failure = error;
        if (error.code === 'source/unreadable') {
          session.refusedAt = Date.now();
          if (!session.isClustered) refusing.add(session.remote);
        } else if (isWrite || error.code !== 'source/silent') throw error;
      }
    }
    throw this.#explained(failure, refusing);
  }

  /** That a standby refuses writes is normal. The cause is the server that did not respond. */
  #explained(failure: LabError, refusing: ReadonlySet<Remote>): LabError {
    const silent = this.options.client.remotes.filter((remote) => !refusing.has(remote));
    if (refusing.size === 0 || silent.length === 0) return failure;
    const names = (remotes: Iterable<Remote>) =>
      listed([...remotes].map(({ node, address }) => node ?? address).toSorted());
    const message = `${names(silent)} ${plural(silent.length, 'does', 'do')} not respond, and ${names(refusing)} ${plural(refusing.size, 'accepts', 'accept')} no writes.`;
    return new LabError('source/silent', message, { cause: failure, detail: failure.message });
  }

  /** Writes the mark again if it is missing, e.g. on a copy that was promoted before it had all rows. */
  async #write(connection: Connection, n: number): Promise<void> {
    if (await connection.write(this.series, n)) return;
    if (this.#writing) {
      await connection.mark(this.series);
      if (await connection.write(this.series, n)) return;
    }
    throw new LabError('source/unreadable', 'The mark of the client is missing.');
  }

  async #read(session: ServerSession): Promise<void> {
    const { onChange, client } = this.options;
    const last = this.history.acknowledged().at(-1);
    if (!session.open || session.reading || last === undefined) return;
    const pace = client.isCostly === true ? Math.max(costly.read, 2 * this.history.roundTrip) : null;
    if (pace !== null && (session.role !== 'copy' || Date.now() - session.readAt < pace)) return;
    session.reading = true;
    session.readAt = Date.now();
    const silent = setTimeout(() => this.#setRead(session, 'silent'), pace ?? usualPace * 3);
    try {
      const { value: isThere } = await session.ask((connection) => connection.read(this.series, last.n));
      this.#setRead(session, isThere ? 'current' : 'stale');
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      this.#setRead(session, 'silent');
    } finally {
      clearTimeout(silent);
      session.reading = false;
      onChange();
    }
  }

  #setRead(session: ServerSession, state: ReadState['state']): void {
    if (session.open || state === 'silent') this.#reads.set(session.remote, state);
  }

  /** Why no server can be written to. */
  #noServer(): string {
    const open = this.#connections.all().filter((session) => session.open);
    if (open.length === 0) return 'The client cannot connect to any server.';
    return `No leader among ${[...new Set(open.map(({ remote }) => remote.node ?? remote.address))].join(', ')}.`;
  }
}

const isRefusal = (error: unknown) => error instanceof LabError && error.code === 'source/unreadable';

/** A client that adds each server to `marked` which gets a mark and does not refuse it. */
function notingMarks(client: TestClient, marked: Set<Remote>): TestClient {
  const noting = (remote: Remote, connection: Connection): Connection => ({
    write: (series, n) => connection.write(series, n),
    read: (series, n) => connection.read(series, n),
    list: () => connection.list(),
    cleanUp: (series) => connection.cleanUp(series),
    close: () => connection.close(),
    mark: async (series) => {
      try {
        await connection.mark(series);
        marked.add(remote);
      } catch (error) {
        if (!isRefusal(error)) marked.add(remote);
        throw error;
      }
    },
  });
  return { ...client, connect: (remote, events) => noting(remote, client.connect(remote, events)) };
}
