import { LabError } from '../../../../shared/errors.ts';
import type { Millis } from '../../../../shared/model/observed.ts';
import type { TestConnection, ServerEndpoint, ServerRole, TestClient } from '../../../core/recipes/test-client.ts';

/** The result of a request, and the time at which the response arrived in the client's node. */
export interface TimedResponse<T> {
  readonly value: T;
  readonly at: Millis;
}

/**
 * One connection of a trial's test client, with what is known about the server behind it: its role, and whether it
 * responds.
 */
export class ServerSession {
  readonly #connection: TestConnection;
  readonly #pendingRequestTimes: Millis[] = [];
  /** When the latest response arrived in the client's node. */
  #lastResponseAt: Millis | null = null;
  #roleSince: Millis = 0;
  #isClosed = false;
  /** The server's role. Null until the server has responded. */
  role: ServerRole | null = null;
  /** When the connection broke. */
  endedAt: Millis | null = null;
  lastWriteRefusedAt: Millis | null = null;
  /** True if the last request got no response, and none has arrived since. */
  hasTimedOut = false;
  /** When the last request was sent. Before the first request, when the connection was opened. */
  lastRequestAt: Millis = Date.now();
  /** Whether a read is running. */
  isReading = false;
  lastReadStartedAt: Millis = 0;

  /** @param onChange called when the connection's state or the server's role changes */
  constructor(
    client: TestClient,
    readonly address: ServerEndpoint,
    onChange: () => void,
  ) {
    this.#connection = client.connect(address, {
      onArrival: (at) => (this.#lastResponseAt = at ?? Date.now()),
      onRole: (role) => {
        if (role !== this.role) this.#roleSince = this.#lastResponseAt ?? Date.now();
        this.role = role;
        onChange();
      },
      onEnded: () => {
        this.endedAt ??= Date.now();
        onChange();
      },
    });
  }

  /** Whether the server has responded and is still connected. */
  get isOpen(): boolean {
    return this.role !== null && !this.hasEnded;
  }

  get hasEnded(): boolean {
    return this.#isClosed || this.endedAt !== null;
  }

  get isClustered(): boolean {
    return this.role !== null && this.role !== 'standalone';
  }

  /**
   * The time since which the server has had a role that can receive writes, or null if it has none. The roles
   * `follower` and `copy` only serve reads. A server with another role may still refuse a write.
   */
  get writableSince(): Millis | null {
    return this.isOpen && this.role !== 'follower' && this.role !== 'copy' ? this.#roleSince : null;
  }

  /** When the oldest pending request was sent, or null if none is pending. */
  get oldestPendingAt(): Millis | null {
    return this.#pendingRequestTimes[0] ?? null;
  }

  /** Runs a request on the connection, and tracks whether the server responds. @throws LabError of the connection */
  async query<T>(request: (connection: TestConnection) => Promise<T>): Promise<TimedResponse<T>> {
    const startedAt = Date.now();
    this.lastRequestAt = startedAt;
    this.#pendingRequestTimes.push(startedAt);
    try {
      const value = await request(this.#connection);
      this.hasTimedOut = false;
      return { value, at: this.#lastResponseAt ?? Date.now() };
    } catch (error) {
      if (error instanceof LabError && error.code === 'source/silent') this.hasTimedOut = true;
      throw error;
    } finally {
      this.#pendingRequestTimes.splice(this.#pendingRequestTimes.indexOf(startedAt), 1);
    }
  }

  close(): void {
    this.#isClosed = true;
    this.#connection.close();
  }
}
