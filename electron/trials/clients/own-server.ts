import { LabError } from '../../../shared/errors.ts';
import type { Millis } from '../../../shared/model/lab.ts';
import { deferred } from '../../lib/deferred.ts';
import { nodeTimers } from '../../lib/node-timers.ts';
import { clientTimeouts, type Connection, type Remote, type TestClient } from '../../recipes/test-client.ts';
import { Link } from './server-session.ts';

/** One connection from a node to its own server. It is opened when it is needed. */
export class OwnServer {
  readonly remote: Remote;
  #link: Link | null = null;
  #opening: Promise<Link> | null = null;
  #isClosed = false;

  constructor(
    private readonly client: TestClient,
    node: string,
    private readonly now: () => Millis,
  ) {
    const remote = client.local ?? client.remotes.find((one) => one.node === node);
    if (remote === undefined) throw new LabError('internal', `${node} has no server for a client.`);
    this.remote = remote;
  }

  /** Returns once the server has responded. @throws LabError 'source/silent' */
  async connect(): Promise<Link> {
    if (this.#link?.open === true) return this.#link;
    if (this.#isClosed) throw new LabError('source/silent', 'The client has ended.');
    return (this.#opening ??= this.#open().finally(() => (this.#opening = null)));
  }

  /** @throws LabError of the connection */
  async ask<T>(request: (connection: Connection) => Promise<T>): Promise<T> {
    const link = await this.connect();
    try {
      return (await link.ask(request)).value;
    } finally {
      // Later requests would wait behind this one.
      if (link.silent) link.close();
    }
  }

  close(): void {
    this.#isClosed = true;
    this.#link?.close();
  }

  async #open(): Promise<Link> {
    this.#link?.close();
    const decided = deferred();
    const link: Link = new Link(this.client, this.remote, this.now, () => {
      if (link.open || link.ended) decided.resolve();
    });
    this.#link = link;
    await decided.promise.finally(nodeTimers.after(clientTimeouts.greeting, decided.resolve));
    if (link.open) return link;
    link.close();
    throw new LabError('source/silent', `No connection to ${this.remote.address}.`);
  }
}
