import { LabError } from '../../../../shared/errors.ts';
import type { Millis } from '../../../../shared/model/lab.ts';
import type { Tables } from '../../../../shared/ovsdb/rows.ts';
import { JsonRpcSession, type Json } from '../../../../shared/ovsdb/session.ts';
import { nodeTimers } from '../../../lib/node-timers.ts';
import { Monitors } from '../observe/ovsdb/monitors.ts';
import { readServerRow, serverRowRequest, type ServerRow } from '../observe/ovsdb/server-row.ts';
import { resultsOf } from './rows.ts';
import { withArrivalTimes, type TimedStream } from './timed-stream.ts';

/** An address that clients write to. `node` is null if the address moves between nodes. */
export interface Remote {
  /** E.g. `tcp:172.28.31.11:6641`. */
  readonly address: string;
  readonly node: string | null;
}

/** How long to wait for the first response of a server, in ms. */
const greetingTimeout = 3000;

export interface LinkOptions {
  readonly remote: Remote;
  readonly stream: TimedStream;
  /** Name of the database, e.g. `OVN_Northbound`. */
  readonly schema: string;
  readonly now: () => Millis;
  /** Called when the connection's state or the server's role changes. */
  readonly onChange: () => void;
}

/** The results of a transaction (RFC 7047 section 4.1.3), and when they arrived. */
export interface Answer {
  readonly results: readonly Json[];
  readonly at: Millis;
}

/** One connection of the canary. Reads from the server's `_Server` table whether it leads, like OVN's clients. */
export class CanaryLink {
  readonly #session: JsonRpcSession;
  #row: ServerRow | null = null;
  #leadsSince: Millis | null = null;
  #endedAt: Millis | null = null;
  #waiting: Millis[] = [];
  /** When the current message arrived at the node that the connection starts from. */
  #arrivedAt: Millis = 0;
  /** When the server last refused a write. */
  refusedAt: Millis | null = null;
  /** The last request timed out, and there was no response since. */
  silent = false;
  /** Whether a read is running. */
  reading = false;

  constructor(private readonly options: LinkOptions) {
    const { remote, stream, now, onChange } = options;
    this.#session = new JsonRpcSession(
      remote.address,
      withArrivalTimes(stream, (at) => (this.#arrivedAt = at ?? now())),
      nodeTimers,
    );
    this.#session.onClose(() => {
      this.#endedAt = now();
      onChange();
    });
    void this.#greet();
  }

  get remote(): Remote {
    return this.options.remote;
  }

  /** Whether the server has responded and is still connected. */
  get open(): boolean {
    return this.#row !== null && !this.#session.closed;
  }

  get ended(): boolean {
    return this.#session.closed;
  }

  /** When the connection ended. */
  get endedAt(): Millis | null {
    return this.#endedAt;
  }

  /** Since when the server reports that it leads. A server without a cluster always does. */
  get leadsSince(): Millis | null {
    return this.open && this.#row?.leads === true ? this.#leadsSince : null;
  }

  get isClustered(): boolean {
    return this.#row?.model === 'clustered';
  }

  /** When the oldest request without a response was sent. */
  get waitsSince(): Millis | null {
    return this.#waiting[0] ?? null;
  }

  /**
   * @param timeout milliseconds
   * @throws LabError 'source/silent', 'source/unreadable' with the server's message if it refused
   */
  async transact(operations: readonly Json[], timeout: number): Promise<Answer> {
    const startedAt = this.options.now();
    this.#waiting.push(startedAt);
    try {
      const answer = await this.#session.call('transact', [this.options.schema, ...operations], timeout);
      this.silent = false;
      return { results: resultsOf(answer), at: this.#arrivedAt };
    } catch (error) {
      if (error instanceof LabError && error.code === 'source/silent') this.silent = true;
      throw error;
    } finally {
      this.#waiting.splice(this.#waiting.indexOf(startedAt), 1);
    }
  }

  close(): void {
    this.#session.close();
  }

  async #greet(): Promise<void> {
    const { schema, onChange } = this.options;
    const take = (row: ServerRow | null) => {
      if (row?.leads === true && this.#row?.leads !== true) this.#leadsSince = this.#arrivedAt;
      this.#row = row;
      onChange();
    };
    try {
      await this.#session.call('set_db_change_aware', [true], greetingTimeout);
      const monitors = new Monitors(this.#session);
      const changed = (tables: Tables) => take(readServerRow(tables));
      changed(await monitors.follow('_Server', serverRowRequest(schema), changed, greetingTimeout));
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      this.#session.close();
    }
  }
}
