import { LabError } from '../../../../shared/errors.ts';
import { deferred } from '../../../lib/deferred.ts';
import { withFallback } from '../../../lib/with-timeout.ts';
import {
  clientTimeoutsMs,
  type TestConnection,
  type ServerEndpoint,
  type TestClient,
} from '../../../core/recipes/test-client.ts';
import { ServerSession } from './server-session.ts';

/**
 * A test client's connection from a node to the database server on that same node. It is opened on demand, and reopened
 * after a failure.
 */
export class LocalServerConnection {
  readonly endpoint: ServerEndpoint;
  #session: ServerSession | null = null;
  #pendingConnect: Promise<ServerSession> | null = null;
  #isClosed = false;

  constructor(
    private readonly client: TestClient,
    readonly node: string,
  ) {
    const endpoint = client.localEndpoint ?? client.addresses.find((one) => one.node === node);
    if (endpoint === undefined) throw new LabError('internal', `${node} has no server for a client.`);
    this.endpoint = endpoint;
  }

  /**
   * Returns the open session, connecting first if necessary.
   * @throws LabError 'source/silent' if the server does not respond
   */
  async connect(): Promise<ServerSession> {
    if (this.#session?.isOpen === true) return this.#session;
    if (this.#isClosed) throw new LabError('source/silent', 'The client has exited.');
    // Concurrent callers share one attempt to connect.
    this.#pendingConnect ??= this.#openSession().finally(() => (this.#pendingConnect = null));
    return this.#pendingConnect;
  }

  /** Runs a request in the session, connecting first if necessary. @throws LabError of the connection */
  async query<T>(request: (connection: TestConnection) => Promise<T>): Promise<T> {
    const session = await this.connect();
    try {
      return (await session.query(request)).value;
    } finally {
      // Close the session after a timeout, because later requests would queue behind this one.
      if (session.hasTimedOut) session.close();
    }
  }

  close(): void {
    this.#isClosed = true;
    this.#session?.close();
  }

  async #openSession(): Promise<ServerSession> {
    this.#session?.close();
    const openedOrEnded = deferred();
    const session: ServerSession = new ServerSession(this.client, this.endpoint, () => {
      if (session.isOpen || session.hasEnded) openedOrEnded.resolve();
    });
    this.#session = session;
    await withFallback(openedOrEnded.promise, clientTimeoutsMs.greeting, undefined, { ref: false });
    if (session.isOpen) return session;
    session.close();
    throw new LabError('source/silent', `No connection to ${this.endpoint.address}.`);
  }
}
