import { LabError } from '../../../../shared/errors.ts';
import type { Connection, Remote, TestClient } from '../../../core/recipes/test-client.ts';

/** Writes in one series. A test client can only remove whole series. */
const batchSize = 50;

/** Spreads the writes of one client over many series, so that old rows can be removed while it goes on. */
export class Batches {
  /** The server of each write that was acknowledged and not yet asked for. Null if its address moves between nodes. */
  readonly #servers = new Map<number, string | null>();
  #last = 0;
  /** The first mark also lets a script create its table. */
  #hasMarked = false;
  #isClosed = false;
  readonly #sent = new Set<Promise<unknown>>();
  /** The words of the last server that has refused a write, and the number of that write. */
  refusal: { readonly n: number; readonly message: string } | null = null;

  /** @param mayMark false once the rows may have been removed */
  constructor(
    private readonly name: string,
    private readonly mayMark: () => boolean,
  ) {}

  /** The series of the newest write. */
  get current(): string {
    return this.seriesOf(this.#last);
  }

  get next(): string {
    return this.seriesOf(this.#last + batchSize);
  }

  seriesOf(n: number): string {
    return `${this.name}.${Math.floor(n / batchSize)}`;
  }

  /** The series from that of this write to the current one. */
  since(n: number): readonly string[] {
    const first = Math.floor(Math.min(n, this.#last) / batchSize);
    const length = Math.floor(this.#last / batchSize) - first + 1;
    return Array.from({ length }, (_, index) => this.seriesOf((first + index) * batchSize));
  }

  /** The node whose server took a write. Can be asked once. */
  takeServer(n: number): string | null {
    const server = this.#servers.get(n) ?? null;
    this.#servers.delete(n);
    return server;
  }

  /** The same client, whose writes go to these series, whichever they name. */
  around(client: TestClient): TestClient {
    const batched = (remote: Remote, connection: Connection): Connection => ({
      mark: (series) => this.#send(() => this.#mark(connection, series)),
      read: (series, n) => connection.read(series, n),
      list: () => connection.list(),
      cleanUp: (series) => connection.cleanUp(series),
      close: () => connection.close(),
      write: async (_series, n) => {
        this.#last = Math.max(this.#last, n);
        try {
          await this.#send(() => this.#write(connection, n));
        } catch (error) {
          if (error instanceof LabError && error.code === 'source/unreadable')
            this.refusal = { n, message: error.message };
          throw error;
        }
        this.#servers.set(n, remote.node);
        return true;
      },
    });
    return { ...client, connect: (remote, events) => batched(remote, client.connect(remote, events)) };
  }

  /**
   * Adds no more rows. Resolves when none is on its way, since the process of a script goes on when its connection is
   * closed.
   */
  async close(): Promise<void> {
    this.#isClosed = true;
    await Promise.allSettled(this.#sent);
  }

  #send(request: () => Promise<void>): Promise<void> {
    if (this.#isClosed) return Promise.reject(new LabError('source/silent', 'The client has ended.'));
    const sent = request().finally(() => this.#sent.delete(sent));
    this.#sent.add(sent);
    return sent;
  }

  async #mark(connection: Connection, series: string): Promise<void> {
    await connection.mark(series);
    this.#hasMarked = true;
  }

  async #write(connection: Connection, n: number): Promise<void> {
    const series = this.seriesOf(n);
    if (!this.#hasMarked) await this.#mark(connection, series);
    if (await connection.write(series, n)) return;
    if (this.mayMark()) {
      await connection.mark(series);
      if (await connection.write(series, n)) return;
    }
    throw new LabError('source/unreadable', 'The mark of the client is missing.');
  }
}
