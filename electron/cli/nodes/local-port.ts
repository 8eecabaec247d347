import { once } from 'node:events';
import { createServer, type AddressInfo, type Socket } from 'node:net';
import { LabError } from '../../../shared/errors.ts';
import { connectionLimit } from './port-pipe.ts';

/** Milliseconds between attempts to get a port back that another program has taken. */
const retryAfter = 500;

/** A port of 127.0.0.1 that can refuse connections for a while, and then accept them again. */
export class LocalPort {
  readonly #clients = new Set<Socket>();
  readonly #server = createServer({ allowHalfOpen: true, pauseOnConnect: true, noDelay: true }, (client) => {
    this.#clients.add(client);
    client.on('error', () => client.destroy()).once('close', () => this.#clients.delete(client));
    this.onClient(client);
  });
  /** Why it refuses; null if it should accept. */
  #obstacle: string | null = null;
  #isReopening = false;
  #said = '';

  /**
   * @param local 0: any free one
   * @param onClient gets a socket that is paused, with `allowHalfOpen` and a listener for errors
   * @param say gets a sentence whenever it begins to refuse or to accept
   */
  constructor(
    private local: number,
    private readonly onClient: (client: Socket) => void,
    private readonly say: (message: string) => void,
  ) {}

  /** E.g. `127.0.0.1:15432`. */
  get address(): string {
    return `127.0.0.1:${this.local}`;
  }

  /** Listens for the first time. @param port in the node, for the fix @throws LabError 'input/taken' */
  async open(port: number): Promise<void> {
    const problem = await this.#listen();
    if (problem !== null) {
      const fix = `Choose another one with ${port}:LOCAL, or any free one with ${port}:0.`;
      throw new LabError('input/taken', problem, { field: 'port', fix });
    }
    this.local = (this.#server.address() as AddressInfo).port;
  }

  /** Refuses new connections, or with null accepts them again. Open ones stay. @param obstacle a sentence */
  refuseFor(obstacle: string | null): void {
    const before = this.#obstacle;
    this.#obstacle = obstacle;
    if (obstacle !== null) {
      if (this.#server.listening) this.#server.close();
      this.#tell(`refuses connections. ${obstacle}`);
    } else if (before !== null) void this.#reopen();
  }

  /** Also closes the connections. */
  close(): void {
    this.#obstacle = 'It is closed.';
    this.#server.close();
    for (const client of this.#clients) client.destroy();
  }

  async #reopen(): Promise<void> {
    if (this.#isReopening || this.#obstacle !== null || this.#server.listening) return;
    this.#isReopening = true;
    const problem = await this.#listen();
    this.#isReopening = false;
    if (this.#obstacle !== null) return void this.#server.close();
    this.#tell(problem === null ? 'accepts connections.' : `is not forwarded. ${problem}`);
    if (problem !== null) setTimeout(() => void this.#reopen(), retryAfter).unref();
  }

  /** @returns null, or why it cannot */
  async #listen(): Promise<string | null> {
    try {
      await once(
        this.#server.listen({ port: this.local, host: '127.0.0.1', backlog: 2 * connectionLimit }),
        'listening',
      );
      return null;
    } catch (error) {
      const { code, message } = error as NodeJS.ErrnoException;
      const why =
        code === 'EADDRINUSE' ? 'is in use' : code === 'EACCES' ? 'needs root' : `cannot be used (${message})`;
      return `Port ${this.local} of this computer ${why}.`;
    }
  }

  #tell(state: string): void {
    if (state !== this.#said) this.say(`${this.address} ${(this.#said = state)}`);
  }
}
