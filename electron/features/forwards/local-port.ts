import { once } from 'node:events';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import { LabError, toWireError } from '../../../shared/errors.ts';
import { findClientRefusal } from './client-owner.ts';
import { resetConnection } from './piped-connection.ts';
import { maxConnectionsPerNode } from './port-pipe.ts';

/** The interval between attempts to listen again on a port that another program has taken. */
const retryIntervalMs = 500;

/**
 * A listening port of a forward on 127.0.0.1. It can stop listening while its node is unreachable, so that
 * connections are refused, and resume later.
 */
export class LocalPort {
  readonly #clients = new Set<Socket>();
  readonly #server = createServer({ allowHalfOpen: true, pauseOnConnect: true, noDelay: true }, (client) => {
    this.#clients.add(client);
    client.on('error', () => client.destroy()).once('close', () => this.#clients.delete(client));
    void this.#admit(client);
  });
  /** Why the port refuses connections, or null if it should accept them. */
  #obstacle: string | null = null;
  #isReopening = false;
  #lastReported = '';
  #listenError: string | null = null;

  /**
   * @param localPort the port number, or 0 for any free one
   * @param onClient called with each new socket, which is paused, has `allowHalfOpen` set and has an error listener
   * @param report called with a message whenever the port starts to refuse or to accept connections
   * @param onRefused called with a message for each client that is not the user's own
   */
  constructor(
    private localPort: number,
    private readonly onClient: (client: Socket) => void,
    private readonly report: (message: string) => void,
    private readonly onRefused: (message: string) => void,
  ) {}

  /** The local port number. If any free port was requested, it is known once {@link open} has resolved. */
  get port(): number {
    return this.localPort;
  }

  /** Why the port could not be opened again after an obstacle had gone, or null. */
  get listenError(): string | null {
    return this.#listenError;
  }

  /** The local address, e.g. `127.0.0.1:15432`. */
  get address(): string {
    return `127.0.0.1:${this.localPort}`;
  }

  /**
   * Starts listening for the first time.
   * @param nodePort the port in the node, which the error's fix mentions
   * @throws LabError 'input/taken'
   */
  async open(nodePort: number): Promise<void> {
    const listenError = await this.#listen();
    if (listenError !== null) {
      const fix = `Choose another one with ${nodePort}:LOCAL, or any free one with ${nodePort}:0.`;
      throw new LabError('input/taken', listenError, { field: 'port', fix });
    }
    this.localPort = (this.#server.address() as AddressInfo).port;
  }

  /**
   * Refuses new connections, or accepts them again if `obstacle` is null. Open connections are not affected.
   * @param obstacle the reason, as a sentence
   */
  setObstacle(obstacle: string | null): void {
    const previousObstacle = this.#obstacle;
    this.#obstacle = obstacle;
    if (obstacle !== null) {
      if (this.#server.listening) this.#server.close();
      this.#reportState(`refuses connections. ${obstacle}`);
    } else if (previousObstacle !== null) void this.#reopen();
  }

  /** Stops listening for good, and closes the open connections. */
  close(): void {
    // Any obstacle stops `#reopen`.
    this.#obstacle = 'It is closed.';
    this.#server.close();
    for (const client of this.#clients) client.destroy();
  }

  async #admit(client: Socket): Promise<void> {
    const refusal = await findClientRefusal(client).catch(
      (error: unknown) => `its owner is unknown (${toWireError(error).message})`,
    );
    if (client.destroyed) return;
    if (refusal === null) return this.onClient(client);
    resetConnection(client);
    this.onRefused(`${this.address} has refused a connection, because ${refusal}.`);
  }

  /** Listens again after an obstacle has gone. Retries while the port cannot be used, until there is a new obstacle. */
  async #reopen(): Promise<void> {
    if (this.#isReopening || this.#obstacle !== null || this.#server.listening) return;
    this.#isReopening = true;
    const listenError = await this.#listen();
    this.#isReopening = false;
    this.#listenError = listenError;
    // An obstacle may have appeared while the port was being opened.
    if (this.#obstacle !== null) return void this.#server.close();
    this.#reportState(listenError === null ? 'accepts connections.' : `is not forwarded. ${listenError}`);
    if (listenError !== null) setTimeout(() => void this.#reopen(), retryIntervalMs).unref();
  }

  /** Starts listening. @returns null on success, otherwise a sentence that says why the port cannot be used */
  async #listen(): Promise<string | null> {
    try {
      await once(
        this.#server.listen({ port: this.localPort, host: '127.0.0.1', backlog: 2 * maxConnectionsPerNode }),
        'listening',
      );
      return null;
    } catch (error) {
      const { code, message } = error as NodeJS.ErrnoException;
      const subject = `Port ${this.localPort} of this computer`;
      if (code === 'EADDRINUSE') return `${subject} is in use.`;
      if (code === 'EACCES') return `${subject} needs root.`;
      return `${subject} cannot be used (${message}).`;
    }
  }

  #reportState(state: string): void {
    if (state === this.#lastReported) return;
    this.#lastReported = state;
    this.report(`${this.address} ${state}`);
  }
}
