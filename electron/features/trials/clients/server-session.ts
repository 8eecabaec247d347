import { LabError } from '../../../../shared/errors.ts';
import type { Millis } from '../../../../shared/model/observed.ts';
import type { Connection, Remote, ServerRole, TestClient } from '../../../core/recipes/test-client.ts';

/** The result of a request, and when it arrived in the node that it was sent from. */
export interface Answer<T> {
  readonly value: T;
  readonly at: Millis;
}

/** A connection of a client, with what is known about its server. */
export class ServerSession {
  readonly #connection: Connection;
  readonly #waiting: Millis[] = [];
  #arrivedAt: Millis | null = null;
  #roleSince: Millis = 0;
  #isClosed = false;
  /** Null until the server has responded. */
  role: ServerRole | null = null;
  /** When the connection broke. */
  endedAt: Millis | null = null;
  /** When the server last refused a write. */
  refusedAt: Millis | null = null;
  /** The result of the last request is unknown, and there was no response since. */
  silent = false;
  /** When the last request was sent. Before the first, when the connection was opened. */
  askedAt: Millis = Date.now();
  /** Whether a read is running. */
  reading = false;
  /** When the last read began. */
  readAt: Millis = 0;

  /** @param onChange called when the connection's state or the server's role changes */
  constructor(
    client: TestClient,
    readonly remote: Remote,
    onChange: () => void,
  ) {
    this.#connection = client.connect(remote, {
      arrived: (at) => (this.#arrivedAt = at ?? Date.now()),
      serves: (role) => {
        if (role !== this.role) this.#roleSince = this.#arrivedAt ?? Date.now();
        this.role = role;
        onChange();
      },
      ended: () => {
        this.endedAt ??= Date.now();
        onChange();
      },
    });
  }

  /** Whether the server has responded and is still connected. */
  get open(): boolean {
    return this.role !== null && !this.ended;
  }

  get ended(): boolean {
    return this.#isClosed || this.endedAt !== null;
  }

  get isClustered(): boolean {
    return this.role !== null && this.role !== 'standalone';
  }

  /** Since when writes can be sent to this server. It can still refuse them. */
  get writableSince(): Millis | null {
    return this.open && this.role !== 'follower' && this.role !== 'copy' ? this.#roleSince : null;
  }

  /** When the oldest request without a response was sent. */
  get waitsSince(): Millis | null {
    return this.#waiting[0] ?? null;
  }

  /** @throws LabError of the connection */
  async ask<T>(request: (connection: Connection) => Promise<T>): Promise<Answer<T>> {
    const startedAt = (this.askedAt = Date.now());
    this.#waiting.push(startedAt);
    try {
      const value = await request(this.#connection);
      this.silent = false;
      return { value, at: this.#arrivedAt ?? Date.now() };
    } catch (error) {
      if (error instanceof LabError && error.code === 'source/silent') this.silent = true;
      throw error;
    } finally {
      this.#waiting.splice(this.#waiting.indexOf(startedAt), 1);
    }
  }

  close(): void {
    this.#isClosed = true;
    this.#connection.close();
  }
}
