import { LabError } from '../../../../shared/errors.ts';
import { deferred } from '../../../lib/deferred.ts';
import { withFallback } from '../../../lib/with-timeout.ts';
import { clientTimeouts, type Connection, type Remote, type TestClient } from '../../../core/recipes/test-client.ts';
import { ServerSession } from './server-session.ts';

/** One connection from a node to its own server. It is opened when it is needed. */
export class OwnServer {
  readonly remote: Remote;
  #session: ServerSession | null = null;
  #opening: Promise<ServerSession> | null = null;
  #isClosed = false;

  constructor(
    private readonly client: TestClient,
    readonly node: string,
  ) {
    const remote = client.local ?? client.remotes.find((one) => one.node === node);
    if (remote === undefined) throw new LabError('internal', `${node} has no server for a client.`);
    this.remote = remote;
  }

  /** Returns once the server has responded. @throws LabError 'source/silent' */
  async connect(): Promise<ServerSession> {
    if (this.#session?.open === true) return this.#session;
    if (this.#isClosed) throw new LabError('source/silent', 'The client has ended.');
    return (this.#opening ??= this.#open().finally(() => (this.#opening = null)));
  }

  /** @throws LabError of the connection */
  async ask<T>(request: (connection: Connection) => Promise<T>): Promise<T> {
    const session = await this.connect();
    try {
      return (await session.ask(request)).value;
    } finally {
      // Later requests would wait behind this one.
      if (session.silent) session.close();
    }
  }

  close(): void {
    this.#isClosed = true;
    this.#session?.close();
  }

  async #open(): Promise<ServerSession> {
    this.#session?.close();
    const decided = deferred();
    const session: ServerSession = new ServerSession(this.client, this.remote, () => {
      if (session.open || session.ended) decided.resolve();
    });
    this.#session = session;
    await withFallback(decided.promise, clientTimeouts.greeting, undefined, { ref: false });
    if (session.open) return session;
    session.close();
    throw new LabError('source/silent', `No connection to ${this.remote.address}.`);
  }
}
