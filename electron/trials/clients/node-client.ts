import { LabError } from '../../../shared/errors.ts';
import type { ClientHistory, WriteResult } from '../../../shared/model/experiment.ts';
import type { Millis } from '../../../shared/model/lab.ts';
import { nodeTimers } from '../../lib/node-timers.ts';
import type { TestClient } from '../../recipes/test-client.ts';
import { canaryPace } from './connections.ts';
import { OwnServer } from './own-server.ts';

/** In ms. A read returns all rows, so the pause after it grows by `perRow` for each, which keeps the load on the server level. */
const pauses = { write: canaryPace, read: 400, perRow: 0.25, unconnected: 500 } as const;

/** How many times as long a client pauses whose requests are processes. */
const costlyFactor = 2.5;
/** In ms, before that factor. */
const longestCostlyPause = 1000;

type Write = ClientHistory['writes'][number];
type Read = ClientHistory['reads'][number];

export interface NodeClientOptions {
  readonly node: string;
  /** The series of each client, by its node. */
  readonly series: ReadonlyMap<string, string>;
  /** Creates a test client on the node. Writes and reads have one each, so that a read does not wait for a write that hangs. */
  readonly client: () => TestClient;
  readonly now: () => Millis;
}

/**
 * A client that stays with the server of its node, whatever the role of that server is. It sends one write at a time, and never the same one
 * twice. All times are taken in this process, so a write that ends before a read begins was really acknowledged before it.
 */
export class NodeClient {
  readonly node: string;
  readonly series: string;
  readonly server: OwnServer;
  /** The message of the last write that was not acknowledged. */
  why: string | null = null;
  /** When its last acknowledged write was sent. */
  lastGoodWrite: Millis = 0;
  /** While this is set, it only reads. */
  isHeld = false;
  readonly #writes: Write[] = [];
  readonly #reads: Read[] = [];
  readonly #factor: number;
  #reader: OwnServer | null = null;
  #isRunning = false;
  /** When the write that has no result yet was sent. */
  #sentAt: Millis | null = null;

  constructor(private readonly options: NodeClientOptions) {
    const { node, series, client, now } = options;
    this.node = node;
    this.series = series.get(node) ?? node;
    const own = client();
    this.server = new OwnServer(own, node, now);
    this.#factor = own.isCostly === true ? costlyFactor : 1;
  }

  /** Whether a write was sent that has no result yet. */
  get isWaiting(): boolean {
    return this.#sentAt !== null;
  }

  /** @param origin the moment from which its times count */
  history(origin: Millis): ClientHistory {
    const since = <T extends { readonly ms: number }>(one: T) => ({ ...one, ms: one.ms - origin });
    return { node: this.node, writes: this.#writes.map(since), reads: this.#reads.map(since) };
  }

  /** Can be called once. */
  start({ reads }: { readonly reads: boolean }): void {
    this.#isRunning = true;
    void this.#repeat(() => this.#write());
    if (!reads) return;
    const reader = (this.#reader = new OwnServer(this.options.client(), this.node, this.options.now));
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
    const { now } = this.options;
    const n = this.#writes.length + 1;
    let ms = now();
    const end = (result: WriteResult) => this.#writes.push({ n, ms, took: now() - ms, result });
    const send = async () => {
      ms = this.#sentAt = now();
      const isWritten = await this.server.ask((connection) => connection.write(this.series, n));
      this.#sentAt = null;
      return isWritten;
    };
    try {
      await this.server.connect();
      if (!this.#isRunning) return 0;
      if (!(await send())) {
        // A copy that was promoted before it had all rows lacks the mark. After the stop, the mark is missing because it was removed.
        if (this.#isRunning) await this.server.ask((connection) => connection.mark(this.series));
        if (!this.#isRunning) return 0;
        if (!(await send())) throw new LabError('source/unreadable', 'The mark of the client is missing.');
      }
      end('acknowledged');
      this.lastGoodWrite = ms;
      // On a busy machine, processes must leave time for the servers.
      return this.#factor === 1 ? pauses.write : Math.min(longestCostlyPause, Math.max(pauses.write, now() - ms));
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      const [wasSent, wasAnswered] = [this.#sentAt !== null, error.code === 'source/unreadable'];
      this.#sentAt = null;
      if (!wasSent && !this.#isRunning) return 0;
      this.why = error.message;
      end(wasSent && !wasAnswered ? 'unknown' : 'refused');
      return wasSent || wasAnswered ? pauses.write : pauses.unconnected;
    }
  }

  async #read(reader: OwnServer): Promise<number> {
    const { now, series } = this.options;
    let ms = now();
    try {
      await reader.connect();
      ms = now();
      const rows = await reader.ask((connection) => connection.list());
      // Afterwards the rows are being removed.
      if (!this.#isRunning) return 0;
      const has = Object.fromEntries([...series].map(([node, name]) => [node, rangesOf(rows.get(name) ?? [])]));
      this.#reads.push({ ms, took: now() - ms, has });
      return pauses.read + pauses.perRow * [...rows.values()].reduce((sum, { size }) => sum + size, 0);
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      if (this.#isRunning) this.#reads.push({ ms, took: now() - ms, has: null });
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
