import { LabError } from '../../../../shared/errors.ts';
import type { TestConnection, ServerEndpoint, TestClient } from '../../../core/recipes/test-client.ts';

/** The number of writes in one series. */
const writesPerSeries = 50;

/**
 * Spreads the writes of one Keep writing client over many series (named groups of rows). A test client can only remove
 * whole series, so this lets old rows be removed while the client continues. Writes are numbered: 0 to 49 go to the
 * series `NAME.0`, 50 to 99 to `NAME.1`, and so on. A server only accepts a write if it has the series' *mark*, the row
 * that registers the series.
 */
export class SeriesBatches {
  /**
   * By write number: the node whose server acknowledged the write, until {@link takeServer} fetches it. Null if the
   * client used an address that moves between nodes.
   */
  readonly #servers = new Map<number, string | null>();
  #newestWrite = 0;
  /** Whether any mark was written. The first mark also lets a script create its table. */
  #hasMarked = false;
  #isClosed = false;
  readonly #pendingRequests = new Set<Promise<unknown>>();
  /** The most recent refusal by a server: its message, and the number of the refused write. */
  refusal: { readonly n: number; readonly message: string } | null = null;

  /** @param mayMark returns false once the rows may have been removed, so that no mark is written again */
  constructor(
    private readonly name: string,
    private readonly mayMark: () => boolean,
  ) {}

  /** The series of the newest write. */
  get current(): string {
    return this.getSeries(this.#newestWrite);
  }

  /** The series after the current one. */
  get next(): string {
    return this.getSeries(this.#newestWrite + writesPerSeries);
  }

  getSeries(n: number): string {
    return `${this.name}.${Math.floor(n / writesPerSeries)}`;
  }

  /** Returns the series from the one that contains write `n` to the current one. */
  listSeriesSince(n: number): readonly string[] {
    const first = Math.floor(Math.min(n, this.#newestWrite) / writesPerSeries);
    const length = Math.floor(this.#newestWrite / writesPerSeries) - first + 1;
    return Array.from({ length }, (_, index) => this.getSeries((first + index) * writesPerSeries));
  }

  /** Returns the node whose server accepted write `n`, and forgets it, so it can only be called once for each write. */
  takeServer(n: number): string | null {
    const server = this.#servers.get(n) ?? null;
    this.#servers.delete(n);
    return server;
  }

  /** Wraps a client so that each write goes to the series for its number, whichever series the caller names. */
  wrapClient(client: TestClient): TestClient {
    const wrapConnection = (remote: ServerEndpoint, connection: TestConnection): TestConnection => ({
      mark: (series) => this.#trackRequest(() => this.#mark(connection, series)),
      read: (series, n) => connection.read(series, n),
      list: () => connection.list(),
      cleanUp: (series) => connection.cleanUp(series),
      close: () => connection.close(),
      write: async (_series, n) => {
        this.#newestWrite = Math.max(this.#newestWrite, n);
        try {
          await this.#trackRequest(() => this.#write(connection, n));
        } catch (error) {
          const isRefusal = error instanceof LabError && error.code === 'source/unreadable';
          if (isRefusal) this.refusal = { n, message: error.message };
          throw error;
        }
        this.#servers.set(n, remote.node);
        return true;
      },
    });
    return { ...client, connect: (remote, events) => wrapConnection(remote, client.connect(remote, events)) };
  }

  /**
   * Refuses further writes. Resolves when none is in flight, since a script's process continues after its connection is
   * closed.
   */
  async close(): Promise<void> {
    this.#isClosed = true;
    await Promise.allSettled(this.#pendingRequests);
  }

  /** Sends a request, and remembers it until it ends, so that {@link close} can wait for it. */
  #trackRequest(request: () => Promise<void>): Promise<void> {
    if (this.#isClosed) return Promise.reject(new LabError('source/silent', 'The client has ended.'));
    const sent = request().finally(() => this.#pendingRequests.delete(sent));
    this.#pendingRequests.add(sent);
    return sent;
  }

  async #mark(connection: TestConnection, series: string): Promise<void> {
    await connection.mark(series);
    this.#hasMarked = true;
  }

  async #write(connection: TestConnection, n: number): Promise<void> {
    const series = this.getSeries(n);
    if (!this.#hasMarked) await this.#mark(connection, series);
    if (await connection.write(series, n)) return;
    // The server lacks the mark of this series, so write the mark and try again.
    if (this.mayMark()) {
      await connection.mark(series);
      if (await connection.write(series, n)) return;
    }
    throw new LabError('source/unreadable', 'The mark of the client is missing.');
  }
}
