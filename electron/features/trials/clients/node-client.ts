import { LabError, toWireError } from '../../../../shared/errors.ts';
import type { ClientHistory } from '../../../../shared/model/experiment.ts';
import type { Millis } from '../../../../shared/model/observed.ts';
import { nodeTimers } from '../../../lib/node-timers.ts';
import type { TestClient } from '../../../core/recipes/test-client.ts';
import { WriteHistory, defaultWriteIntervalMs } from '../write-history.ts';
import { LocalServerConnection } from './local-server-connection.ts';
import { catchFailureMessage } from '../condition-waiter.ts';

/**
 * The delays between operations. A read returns all rows, so the delay after it grows with their number, which keeps
 * the load on the server constant.
 */
const delaysMs = {
  afterWrite: defaultWriteIntervalMs,
  afterRead: 400,
  perRowRead: 0.25,
  afterNoConnection: 500,
} as const;

/** The factor on all delays of a costly client, which is one that starts a process for each request. */
const costlyDelayFactor = 2.5;
/** The longest delay after a write of a costly client, before that factor is applied. */
const maxCostlyDelayMs = 1000;

type Read = ClientHistory['reads'][number];

export interface NodeClientOptions {
  readonly node: string;
  /** The name of each client's series, by the client's node. */
  readonly seriesByNode: ReadonlyMap<string, string>;
  /**
   * Creates a test client on the node. Writes and reads each get their own, so that a read does not wait behind a write
   * that hangs.
   */
  readonly createClient: () => TestClient;
}

/**
 * A trial's test client that is pinned to the server on its own node, whatever that server's role. It sends one
 * numbered write at a time, and never retries a failed one. Optionally, it also reads all rows, to detect stale reads.
 *
 * A write ends as `acknowledged`, as `refused` (no connection, or the server responded with an error), or as `unknown`
 * (no response). All times are taken in this process, so those of writes and reads can be compared.
 */
export class NodeClient {
  readonly node: string;
  readonly series: string;
  readonly writeConnection: LocalServerConnection;
  readonly history: WriteHistory;
  /** While this is set, the client only reads. */
  areWritesPaused = false;
  readonly #reads: Read[] = [];
  readonly #delayFactor: number;
  #readConnection: LocalServerConnection | null = null;
  #isRunning = false;

  constructor(private readonly options: NodeClientOptions) {
    const { node, seriesByNode, createClient } = options;
    this.node = node;
    this.series = seriesByNode.get(node) ?? node;
    const writeClient = createClient();
    this.writeConnection = new LocalServerConnection(writeClient, node);
    this.#delayFactor = writeClient.startsProcessPerRequest === true ? costlyDelayFactor : 1;
    this.history = new WriteHistory(delaysMs.afterWrite * this.#delayFactor);
  }

  /**
   * Returns the completed writes and reads in the format of an experiment's report.
   * @param originAt the time to which the reported times are relative
   */
  getHistory(originAt: Millis): ClientHistory {
    const writes = this.history.writes.flatMap(({ n, sentAt, endedAt, result }) =>
      result === null || endedAt === null ? [] : [{ n, ms: sentAt - originAt, took: endedAt - sentAt, result }],
    );
    return { node: this.node, writes, reads: this.#reads.map((read) => ({ ...read, ms: read.ms - originAt })) };
  }

  /** Starts the write loop, and optionally the read loop. Call it only once. */
  start({ withReads }: { readonly withReads: boolean }): void {
    this.#isRunning = true;
    void this.#repeat(() => this.#write());
    if (!withReads) return;
    const readConnection = new LocalServerConnection(this.options.createClient(), this.node);
    this.#readConnection = readConnection;
    void this.#repeat(() => this.#read(readConnection));
  }

  /** Stops writes and reads. {@link writeConnection} stays open. */
  stopWriting(): void {
    this.#isRunning = false;
    this.#readConnection?.close();
  }

  close(): void {
    this.stopWriting();
    this.writeConnection.close();
  }

  /** Repeats an operation until the client stops. @param operation returns the delay after it, in milliseconds */
  async #repeat(operation: () => Promise<number>): Promise<void> {
    while (this.#isRunning) {
      const delayMs = await operation();
      await new Promise<void>((resolve) => nodeTimers.after(delayMs * this.#delayFactor, resolve));
    }
  }

  /** Sends one write, and records its result. Returns the delay until the next write. */
  async #write(): Promise<number> {
    if (this.areWritesPaused) return delaysMs.afterWrite;
    const { history, writeConnection } = this;
    const n = history.writes.length + 1;
    const startedAt = Date.now();
    const connectFailure = await catchFailureMessage(writeConnection.connect());
    if (!this.#isRunning) return 0;
    if (connectFailure !== null) {
      const recordFailure = history.recordSend(n, startedAt);
      recordFailure('refused', Date.now(), connectFailure);
      return delaysMs.afterNoConnection;
    }
    return this.#sendAndRecord(n);
  }

  /**
   * Sends write number `n` over the open connection, and records its result. Returns the delay until the next write.
   *
   * A server only stores a write if it has the series' *mark*, the row that registers the series. A replica that was
   * promoted before it had all rows can lack the mark. The client then writes the mark, and sends the write again. That
   * cannot duplicate it, because the server has said that it stored nothing.
   */
  async #sendAndRecord(n: number): Promise<number> {
    const { history, writeConnection, series } = this;
    const sentAt = Date.now();
    const recordResult = history.recordSend(n, sentAt);
    // Tells the `catch` below whether the write itself failed, rather than something that came after its response.
    let isWriteInFlight = false;
    /** Returns false if the server lacks the mark. */
    const send = async () => {
      isWriteInFlight = true;
      const isStored = await writeConnection.query((connection) => connection.write(series, n));
      isWriteInFlight = false;
      return isStored;
    };
    /** Does nothing once the client has stopped, because the cleanup then removes the mark on purpose. */
    const markAndResend = async () => {
      if (this.#isRunning) await writeConnection.query((connection) => connection.registerSeries(series));
      return this.#isRunning && send();
    };
    try {
      const isAcknowledged = (await send()) || (await markAndResend());
      if (!isAcknowledged) throw new LabError('source/unreadable', 'The mark of the client is missing.');
      recordResult('acknowledged', Date.now());
      return this.#getDelayAfterSuccess(sentAt);
    } catch (error) {
      const { code, message } = toWireError(error);
      // This code means that the server responded with an error. With any other code, the write got no response.
      const isRefusedByServer = code === 'source/unreadable';
      const mayBeCommitted = isWriteInFlight && !isRefusedByServer;
      recordResult(mayBeCommitted ? 'unknown' : 'refused', Date.now(), message);
      return delaysMs.afterWrite;
    }
  }

  /**
   * Returns the delay after an acknowledged write. A costly client waits longer after a slow write, so that its
   * processes do not starve the servers on a busy machine.
   */
  #getDelayAfterSuccess(sentAt: Millis): number {
    const isCostly = this.#delayFactor !== 1;
    if (!isCostly) return delaysMs.afterWrite;
    const tookMs = Date.now() - sentAt;
    return Math.min(maxCostlyDelayMs, Math.max(delaysMs.afterWrite, tookMs));
  }

  /**
   * Reads all rows once, and records which writes of each client they contain (`has`, which is null if the read fails).
   * Returns the delay until the next read.
   */
  async #read(readConnection: LocalServerConnection): Promise<number> {
    const { seriesByNode } = this.options;
    let startedAt = Date.now();
    try {
      await readConnection.connect();
      startedAt = Date.now();
      const rows = await readConnection.query((connection) => connection.readAllRows());
      // Once the client has stopped, the cleanup removes the rows, so this read would look stale.
      if (!this.#isRunning) return 0;
      const rangesByNode = Object.fromEntries(
        [...seriesByNode].map(([node, series]) => [node, toRanges(rows.get(series) ?? [])]),
      );
      this.#reads.push({ ms: startedAt, took: Date.now() - startedAt, has: rangesByNode });
      const rowCount = [...rows.values()].reduce((sum, { size }) => sum + size, 0);
      return delaysMs.afterRead + delaysMs.perRowRead * rowCount;
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      if (this.#isRunning) this.#reads.push({ ms: startedAt, took: Date.now() - startedAt, has: null });
      return delaysMs.afterNoConnection;
    }
  }
}

/** Compresses numbers into sorted ranges, e.g. `[[1, 3], [7, 7]]` for 1, 2, 3 and 7. */
function toRanges(numbers: Iterable<number>): readonly (readonly [number, number])[] {
  const ranges: [number, number][] = [];
  for (const n of [...numbers].toSorted((a, b) => a - b)) {
    const last = ranges.at(-1);
    if (last?.[1] === n - 1) last[1] = n;
    else ranges.push([n, n]);
  }
  return ranges;
}
