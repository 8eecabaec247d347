import { randomBytes } from 'node:crypto';
import { connect } from 'node:net';
import type { Writable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { setTimeout } from 'node:timers/promises';
import { Client, type ClientChannel } from 'ssh2';
import { shellLine } from '../../../../shared/text/shell-line.ts';
import { Refusal } from './refusal.ts';

/** Milliseconds for one attempt. The agent answers when the node has started. */
const attemptTimeout = 30_000;
/**
 * The same right after a resume, when the saved session can leave an attempt unanswered. Later attempts get longer, for
 * slow machines.
 */
const resumedTimeout = 5000;
/** Longest command line that the agent accepts (Dropbear, `MAX_CMD_LEN`), without what is added here. */
const longestLine = 8_900;

export interface AgentCommand {
  readonly words: readonly string[];
  /** `NAME=VALUE` */
  readonly environment: readonly string[];
  readonly tty: boolean;
}

/**
 * Runs commands in a machine: SSH over a serial port, which also works while the machine has no network. Connects again
 * when the connection breaks.
 */
export class Agent {
  #client: Promise<Client> | null = null;
  #isClosed = false;
  #resuming: Promise<unknown> | null = null;

  /** @param socketPath the serial port @param key private key in OpenSSH format */
  constructor(
    private readonly socketPath: string,
    private readonly key: string,
  ) {}

  /**
   * Connects only after the machine has continued from its saved memory. That memory holds a session, which ends when
   * the machine finds nobody at its serial port.
   */
  async whileResuming(resuming: Promise<void>): Promise<void> {
    this.#resuming = Promise.allSettled([resuming]);
    await resuming;
  }

  /** Resolves when the agent responds. Tries until the machine ends. */
  async ready(): Promise<void> {
    await this.#connected();
  }

  async start(command: AgentCommand): Promise<ClientChannel> {
    const { tty } = command;
    const lines = scriptOf(command);
    // A command is only found and ended if the agent is its parent (`node-sessions.ts`), so no shell may stay between
    // them.
    const line = shellLine(['exec', '/lib/modules/quorate/exec', ...(tty ? [lines] : [])]);
    if (line.length > longestLine)
      throw new Refusal(400, 'The command is too long for a terminal of a virtual machine.');
    const channel = await this.#open(line, tty);
    if (!tty) channel.write(`${Buffer.byteLength(lines)}\n${lines}`);
    return channel;
  }

  /**
   * Runs a command without a terminal to its end.
   * @param output gets stdout, which is then not collected. It is not ended
   */
  async run(
    words: readonly string[],
    input?: Uint8Array,
    output?: Writable,
  ): Promise<{ readonly code: number; readonly stdout: Buffer; readonly stderr: string }> {
    const channel = await this.start({ words, environment: [], tty: false });
    let code = 137;
    channel.on('exit', (ended: number | null) => (code = ended ?? 137));
    const pieces: Buffer[] = [];
    if (output === undefined) channel.on('data', (piece: Buffer) => pieces.push(piece));
    else {
      // A channel only closes when its output has been read.
      const drop = () => channel.unpipe().resume().close();
      if (output.destroyed) drop();
      else channel.pipe(output, { end: false }).once('close', drop);
    }
    const errors = text(channel.stderr);
    const closed = new Promise<void>((resolve) => channel.on('close', () => resolve()));
    channel.end(input);
    await closed;
    return { code, stdout: Buffer.concat(pieces), stderr: await errors };
  }

  /** Corrects the clock, which stood still with the machine. See `resources/vm/wake`. */
  async wake(): Promise<void> {
    const words = [String(Math.round(Date.now() / 1000)), randomBytes(32).toString('hex')];
    const { code, stderr } = await this.run(['/lib/modules/quorate/wake', ...words]);
    if (code !== 0) throw new Error(`The clock could not be set (exit code ${code}). ${stderr}`.trim());
  }

  /** Breaks the connection: the machine ends, or continues from its saved memory. */
  close(): void {
    this.#isClosed = true;
    void this.#client?.then((client) => client.destroy()).catch(() => undefined);
  }

  /**
   * Dropbear 2022.83 sometimes closes a new channel before its command is started, when another command ends at that
   * moment.
   */
  async #open(line: string, tty: boolean, retries = 5): Promise<ClientChannel> {
    const connection = this.#connected();
    const client = await connection;
    try {
      return await new Promise((resolve, reject) => {
        client.exec(line, tty ? { pty: { term: 'xterm' } } : {}, (error, opened) =>
          error ? reject(error) : resolve(opened),
        );
      });
    } catch (error) {
      // If the connection broke, the command may have started.
      if (retries === 0 || this.#client !== connection) throw error;
      return this.#open(line, tty, retries - 1);
    }
  }

  #connected(): Promise<Client> {
    this.#client ??= this.#connect().catch((error: unknown) => {
      this.#client = null;
      throw error;
    });
    return this.#client;
  }

  async #connect(): Promise<Client> {
    let last = 'no response';
    const resuming = this.#resuming;
    this.#resuming = null;
    await resuming;
    const begun = Date.now();
    const shortest = resuming === null ? attemptTimeout : resumedTimeout;
    for (;;) {
      if (this.#isClosed) throw new Refusal(409, `The node is not running (${last}).`);
      try {
        return await this.#attempt(Math.min(Math.max(shortest, Date.now() - begun), attemptTimeout));
      } catch (error) {
        last = (error as Error).message;
        await setTimeout(50);
      }
    }
  }

  #attempt(readyTimeout: number): Promise<Client> {
    return new Promise((resolve, reject) => {
      const client = new Client();
      const fail = (error: Error) => {
        client.destroy();
        reject(error);
      };
      client.on('error', fail);
      client.on('close', () => fail(new Error('the agent closed the connection')));
      client.on('ready', () => {
        client.on('close', () => (this.#client = null));
        resolve(client);
      });
      const sock = connect(this.socketPath);
      sock.on('error', fail);
      client.connect({ sock, username: 'root', privateKey: this.key, readyTimeout });
    });
  }
}

/** The lines that `resources/vm/exec` evaluates. */
function scriptOf({ words, environment }: AgentCommand): string {
  const variables = environment.map((one) => {
    const at = one.indexOf('=');
    return `export ${one.slice(0, at)}=${shellLine([one.slice(at + 1)])}\n`;
  });
  return `${variables.join('')}set -- ${shellLine(words)}\n`;
}
