import { LabError } from '../../../../shared/errors.ts';
import type { TestConnection, ServerEndpoint, TestClient } from '../../../core/recipes/test-client.ts';

/** The number of writes in one series. */
const writesPerSeries = 50;

/**
 * Spreads the writes of one Keep writing client over many series. A test client can only remove whole series, so this
 * lets old rows be removed while the client continues. Writes 0 to 49 go to the series `NAME.0`, 50 to 99 to `NAME.1`,
 * and so on.
 * A server only accepts a write if its series is *registered*, which means that it has a marker row. The clean-up
 * removes the marker too, so that late writes leave no rows behind.
 */
export class SeriesBatches {
  /**
   * By write number: the node whose server acknowledged the write, until {@link takeServer} fetches it. Null if the
   * client used an address that moves between nodes.
   */
  readonly #serverByWrite = new Map<number, string | null>();
  #newestWriteNumber = 0;
  /** If not, a write first registers its series. The client of a recipe folder also creates its table then. */
  #hasRegisteredAny = false;
  #isClosed = false;
  readonly #pendingRequests = new Set<Promise<unknown>>();
  #lastAcceptingServer: ServerEndpoint | null = null;
  /** The newest write that this server has refused. */
  #refusedByLastAcceptingServer = 0;
  /**
   * The most recent write that a server has refused, with the server's message. That of the server which took the last
   * write wins, since a standby refuses every write.
   */
  lastRefusal: { readonly writeNumber: number; readonly message: string } | null = null;

  /**
   * @param mayRegisterAgain whether a write may create a missing marker. It returns false once the clean-up may have
   *   begun, because the write would then leave rows behind
   */
  constructor(
    private readonly name: string,
    private readonly mayRegisterAgain: () => boolean,
  ) {}

  /** The series of the newest write. */
  get currentSeries(): string {
    return this.getSeries(this.#newestWriteNumber);
  }

  /** The series after the current one. */
  get nextSeries(): string {
    return this.getSeries(this.#newestWriteNumber + writesPerSeries);
  }

  getSeries(writeNumber: number): string {
    return `${this.name}.${Math.floor(writeNumber / writesPerSeries)}`;
  }

  /** Returns the series from the one that contains this write to the current one. */
  listSeriesSince(writeNumber: number): readonly string[] {
    const firstSeriesIndex = Math.floor(Math.min(writeNumber, this.#newestWriteNumber) / writesPerSeries);
    const length = Math.floor(this.#newestWriteNumber / writesPerSeries) - firstSeriesIndex + 1;
    return Array.from({ length }, (_, index) => this.getSeries((firstSeriesIndex + index) * writesPerSeries));
  }

  /**
   * Returns the node whose server accepted this write, and forgets it, so it can only be called once for each write.
   */
  takeServer(writeNumber: number): string | null {
    const server = this.#serverByWrite.get(writeNumber) ?? null;
    this.#serverByWrite.delete(writeNumber);
    return server;
  }

  /** Wraps a client so that each write goes to the series for its number, whichever series the caller names. */
  wrapClient(client: TestClient): TestClient {
    const wrapConnection = (remote: ServerEndpoint, connection: TestConnection): TestConnection => ({
      registerSeries: (series) => this.#trackRequest(() => this.#registerSeries(connection, series)),
      hasWrite: (series, writeNumber) => connection.hasWrite(series, writeNumber),
      readAllRows: () => connection.readAllRows(),
      cleanUp: (series) => connection.cleanUp(series),
      close: () => connection.close(),
      write: async (_series, writeNumber) => {
        this.#newestWriteNumber = Math.max(this.#newestWriteNumber, writeNumber);
        try {
          await this.#trackRequest(() => this.#write(connection, writeNumber));
        } catch (error) {
          // A connection throws 'source/unreadable' if the server refuses a request, and 'source/silent' if the outcome
          // is unknown.
          const isRefusal = error instanceof LabError && error.code === 'source/unreadable';
          if (isRefusal && this.#refusedByLastAcceptingServer !== writeNumber)
            this.lastRefusal = { writeNumber, message: error.message };
          if (isRefusal && remote === this.#lastAcceptingServer) this.#refusedByLastAcceptingServer = writeNumber;
          throw error;
        }
        this.#serverByWrite.set(writeNumber, remote.node);
        this.#lastAcceptingServer = remote;
        return true;
      },
    });
    return { ...client, connect: (remote, events) => wrapConnection(remote, client.connect(remote, events)) };
  }

  /**
   * Refuses further writes, and resolves when no request is in flight. Closing the connection is not enough for that:
   * the client of a recipe folder runs a script for each request, and that script would continue.
   */
  async close(): Promise<void> {
    this.#isClosed = true;
    await Promise.allSettled(this.#pendingRequests);
  }

  /** Sends a request, and remembers it until it ends, so that {@link close} can wait for it. */
  #trackRequest(request: () => Promise<void>): Promise<void> {
    if (this.#isClosed) return Promise.reject(new LabError('source/silent', 'The client has exited.'));
    const pendingRequest = request().finally(() => this.#pendingRequests.delete(pendingRequest));
    this.#pendingRequests.add(pendingRequest);
    return pendingRequest;
  }

  async #registerSeries(connection: TestConnection, series: string): Promise<void> {
    await connection.registerSeries(series);
    this.#hasRegisteredAny = true;
  }

  async #write(connection: TestConnection, writeNumber: number): Promise<void> {
    const series = this.getSeries(writeNumber);
    if (!this.#hasRegisteredAny) await this.#registerSeries(connection, series);
    if (await connection.write(series, writeNumber)) return;
    // `write` has returned false, because this server lacks the marker, e.g. for the first write of a new series.
    if (this.mayRegisterAgain()) {
      await connection.registerSeries(series);
      if (await connection.write(series, writeNumber)) return;
    }
    throw new LabError('source/unreadable', 'The mark of the client is missing.');
  }
}
