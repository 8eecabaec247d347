import { LabError, toWireError } from '../../../../shared/errors.ts';
import type { ClientHistory } from '../../../../shared/model/experiment.ts';
import type { Millis } from '../../../../shared/model/observed.ts';
import { nodeTimers } from '../../../lib/node-timers.ts';
import type { TestClient } from '../../../core/recipes/test-client.ts';
import { History, usualPace } from '../history.ts';
import { OwnServer } from './own-server.ts';
import { whyNot } from '../changes.ts';

/**
 * In ms. A read returns all rows, so the pause after it grows by `perRow` for each, which keeps the load on the server
 * level.
 */
const pauses = { write: usualPace, read: 400, perRow: 0.25, unconnected: 500 } as const;

/** How many times as long a client pauses whose requests are processes. */
const costlyFactor = 2.5;
/** In ms, before that factor. */
const longestCostlyPause = 1000;

type Read = ClientHistory['reads'][number];

export interface NodeClientOptions {
  readonly node: string;
  /** The series of each client, by its node. */
  readonly series: ReadonlyMap<string, string>;
  /**
   * Creates a test client on the node. Writes and reads have one each, so that a read does not wait for a write that
   * hangs.
   */
  readonly client: () => TestClient;
}

/**
 * A client that stays with the server of its node, whatever the role of that server is. It sends one write at a time,
 * and never the same one twice. All times are taken in this process, so a write that ends before a read begins was
 * really acknowledged before it.
 */
export class NodeClient {
  readonly node: string;
  readonly series: string;
  readonly server: OwnServer;
  readonly history: History;
  /** While this is set, it only reads. */
  isHeld = false;
  readonly #reads: Read[] = [];
  readonly #factor: number;
  #reader: OwnServer | null = null;
  #isRunning = false;

  constructor(private readonly options: NodeClientOptions) {
    const { node, series, client } = options;
    this.node = node;
    this.series = series.get(node) ?? node;
    const own = client();
    this.server = new OwnServer(own, node);
    this.#factor = own.isCostly === true ? costlyFactor : 1;
    this.history = new History(pauses.write * this.#factor);
  }

  /** Its operations that have ended, as a report has them. @param origin the moment from which their times count */
  report(origin: Millis): ClientHistory {
    const writes = this.history.writes.flatMap(({ n, sentAt, endedAt, result }) =>
      result === null || endedAt === null ? [] : [{ n, ms: sentAt - origin, took: endedAt - sentAt, result }],
    );
    return { node: this.node, writes, reads: this.#reads.map((read) => ({ ...read, ms: read.ms - origin })) };
  }

  /** Can be called once. */
  start({ reads }: { readonly reads: boolean }): void {
    this.#isRunning = true;
    void this.#repeat(() => this.#write());
    if (!reads) return;
    const reader = (this.#reader = new OwnServer(this.options.client(), this.node));
    void this.#repeat(() => this.#read(reader));
  }

  /** Sends no more writes and reads. {@link server} stays open. */
  stop(): void {
    this.#isRunning = false;
    this.#reader?.close();
  }

  close(): void {
    this.stop();
    this.server.close();
  }

  /** @param operation returns the pause after it */
  async #repeat(operation: () => Promise<number>): Promise<void> {
    while (this.#isRunning) {
      const pause = await operation();
      await new Promise<void>((resolve) => nodeTimers.after(pause * this.#factor, resolve));
    }
  }

  async #write(): Promise<number> {
    if (this.isHeld) return pauses.write;
    const { history, server, series } = this;
    const n = history.writes.length + 1;
    const began = Date.now();
    const unconnected = await whyNot(server.connect());
    if (!this.#isRunning) return 0;
    if (unconnected !== null) {
      history.send(n, began)('refused', Date.now(), unconnected);
      return pauses.unconnected;
    }
    const sentAt = Date.now();
    const end = history.send(n, sentAt);
    let isInDoubt = false;
    const send = async () => {
      isInDoubt = true;
      const isWritten = await server.ask((connection) => connection.write(series, n));
      isInDoubt = false;
      return isWritten;
    };
    // A copy that was promoted before it had all rows lacks the mark. After the stop, the mark is missing because it
    // was removed.
    const sendWithMark = async () => {
      if (this.#isRunning) await server.ask((connection) => connection.mark(series));
      return this.#isRunning && send();
    };
    try {
      if (!(await send()) && !(await sendWithMark()))
        throw new LabError('source/unreadable', 'The mark of the client is missing.');
      end('acknowledged', Date.now());
      // On a busy machine, processes must leave time for the servers.
      return this.#factor === 1
        ? pauses.write
        : Math.min(longestCostlyPause, Math.max(pauses.write, Date.now() - sentAt));
    } catch (error) {
      const { code, message } = toWireError(error);
      end(isInDoubt && code !== 'source/unreadable' ? 'unknown' : 'refused', Date.now(), message);
      return pauses.write;
    }
  }

  async #read(reader: OwnServer): Promise<number> {
    const { series } = this.options;
    let ms = Date.now();
    try {
      await reader.connect();
      ms = Date.now();
      const rows = await reader.ask((connection) => connection.list());
      // Afterwards the rows are being removed.
      if (!this.#isRunning) return 0;
      const has = Object.fromEntries([...series].map(([node, name]) => [node, rangesOf(rows.get(name) ?? [])]));
      this.#reads.push({ ms, took: Date.now() - ms, has });
      return pauses.read + pauses.perRow * [...rows.values()].reduce((sum, { size }) => sum + size, 0);
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      if (this.#isRunning) this.#reads.push({ ms, took: Date.now() - ms, has: null });
      return pauses.unconnected;
    }
  }
}

/** E.g. `[[1, 3], [7, 7]]` for 1, 2, 3 and 7. */
function rangesOf(numbers: Iterable<number>): readonly (readonly [number, number])[] {
  const ranges: [number, number][] = [];
  for (const n of [...numbers].toSorted((a, b) => a - b)) {
    const last = ranges.at(-1);
    if (last?.[1] === n - 1) last[1] = n;
    else ranges.push([n, n]);
  }
  return ranges;
}
