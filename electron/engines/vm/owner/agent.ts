import { randomBytes } from 'node:crypto';
import { connect } from 'node:net';
import type { Writable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { setTimeout } from 'node:timers/promises';
import { Client, type ClientChannel } from 'ssh2';
import { formatShellLine } from '../../../../shared/text/shell-line.ts';
import { OwnerApiError } from './api-error.ts';

/** The timeout of one connection attempt. The agent responds once the node has booted. */
const attemptTimeoutMs = 30_000;
/**
 * The timeout of the first attempts after the machine has resumed from saved memory. It is short, because the SSH
 * session in that memory can leave an attempt without a response. Later attempts get longer, for slow machines.
 */
const attemptAfterResumeTimeoutMs = 5000;
/** The longest command line that the agent accepts (Dropbear's `MAX_CMD_LEN`), less a margin. */
const maxCommandLineChars = 8_900;

/** A command to run in a virtual machine. */
export interface MachineCommand {
  readonly argv: readonly string[];
  /** `NAME=VALUE` */
  readonly environment: readonly string[];
  readonly tty: boolean;
}

/**
 * The client of the agent in a virtual machine. The agent is an SSH server (Dropbear) on a serial port, so it runs
 * commands even while the machine has no network. The client reconnects when the connection breaks.
 */
export class MachineAgent {
  #client: Promise<Client> | null = null;
  #isClosed = false;
  /**
   * Settles when the machine has resumed from saved memory. The next connection waits for it, and resets it to null.
   */
  #pendingResume: Promise<unknown> | null = null;

  /** @param socketPath the host side of the serial port @param privateKey in OpenSSH format */
  constructor(
    private readonly socketPath: string,
    private readonly privateKey: string,
  ) {}

  /**
   * Delays connecting until the machine has resumed from its saved memory. That memory holds an old SSH session, which
   * only ends when the machine finds nothing connected to its serial port.
   */
  async delayConnectingUntil(resuming: Promise<void>): Promise<void> {
    this.#pendingResume = Promise.allSettled([resuming]);
    await resuming;
  }

  /** Resolves when the agent responds. Retries until the machine exits. */
  async waitUntilReady(): Promise<void> {
    await this.#getClient();
  }

  /**
   * Starts a command through the guest's launcher (`resources/vm/exec`), and returns the SSH channel with its streams.
   * The launcher receives the command as a script: as an argument with a terminal, and on stdin without one.
   */
  async start(command: MachineCommand): Promise<ClientChannel> {
    const { tty } = command;
    const script = buildScript(command);
    // `node-sessions.ts` can only find and kill a command whose parent is the agent, so the intermediate shell must
    // `exec`.
    const commandLine = formatShellLine(['exec', '/lib/modules/quorate/exec', ...(tty ? [script] : [])]);
    if (commandLine.length > maxCommandLineChars)
      throw new OwnerApiError(400, 'The command is too long for a terminal of a virtual machine.');
    const channel = await this.#openChannel(commandLine, tty);
    // On stdin, the script is preceded by its length, so it can have any size.
    if (!tty) channel.write(`${Buffer.byteLength(script)}\n${script}`);
    return channel;
  }

  /**
   * Runs a command without a terminal to completion.
   * @param output if given, stdout is streamed to it instead of being returned. The stream is left open
   */
  async run(
    argv: readonly string[],
    input?: Uint8Array,
    output?: Writable,
  ): Promise<{ readonly code: number; readonly stdout: Buffer; readonly stderr: string }> {
    const channel = await this.start({ argv, environment: [], tty: false });
    // A command without an exit code counts as killed by SIGKILL.
    const killedExitCode = 137;
    let code = killedExitCode;
    channel.on('exit', (exitCode: number | null) => (code = exitCode ?? killedExitCode));
    const stdoutChunks: Buffer[] = [];
    if (output === undefined) channel.on('data', (chunk: Buffer) => stdoutChunks.push(chunk));
    else {
      // If `output` closes early, discard the rest, because a channel only closes when its output has been read.
      const discardOutput = () => channel.unpipe().resume().close();
      if (output.destroyed) discardOutput();
      else channel.pipe(output, { end: false }).once('close', discardOutput);
    }
    const stderrText = text(channel.stderr);
    const closed = new Promise<void>((resolve) => channel.on('close', () => resolve()));
    channel.end(input);
    await closed;
    return { code, stdout: Buffer.concat(stdoutChunks), stderr: await stderrText };
  }

  /**
   * Corrects the guest's clock, which did not advance while the machine was paused, and gives the guest a new random
   * seed. See `resources/vm/wake`.
   */
  async wake(): Promise<void> {
    const nowSeconds = String(Math.round(Date.now() / 1000));
    const randomSeed = randomBytes(32).toString('hex');
    const { code, stderr } = await this.run(['/lib/modules/quorate/wake', nowSeconds, randomSeed]);
    if (code !== 0) throw new Error(`The clock could not be set (exit code ${code}). ${stderr}`.trim());
  }

  /** Closes the connection for good. Called when the machine exits, or before it is restarted from its saved memory. */
  close(): void {
    this.#isClosed = true;
    void this.#client?.then((client) => client.destroy()).catch(() => undefined);
  }

  /**
   * Opens an exec channel, with retries: Dropbear 2022.83 sometimes closes a new channel before starting its command,
   * if another command exits at that moment.
   */
  async #openChannel(commandLine: string, tty: boolean, retriesLeft = 5): Promise<ClientChannel> {
    const connection = this.#getClient();
    const client = await connection;
    try {
      return await new Promise((resolve, reject) => {
        client.exec(commandLine, tty ? { pty: { term: 'xterm' } } : {}, (error, channel) =>
          error ? reject(error) : resolve(channel),
        );
      });
    } catch (error) {
      // Do not retry if the connection broke, because the command may have started.
      const hasConnectionBroken = this.#client !== connection;
      if (retriesLeft === 0 || hasConnectionBroken) throw error;
      return this.#openChannel(commandLine, tty, retriesLeft - 1);
    }
  }

  #getClient(): Promise<Client> {
    this.#client ??= this.#connect().catch((error: unknown) => {
      this.#client = null;
      throw error;
    });
    return this.#client;
  }

  /** Tries to connect until an attempt succeeds or `close` is called. */
  async #connect(): Promise<Client> {
    let lastError = 'no response';
    const resuming = this.#pendingResume;
    this.#pendingResume = null;
    await resuming;
    const startedAt = Date.now();
    const hasJustResumed = resuming !== null;
    const minTimeoutMs = hasJustResumed ? attemptAfterResumeTimeoutMs : attemptTimeoutMs;
    for (;;) {
      if (this.#isClosed) throw new OwnerApiError(409, `The node is not running (${lastError}).`);
      try {
        const elapsedMs = Date.now() - startedAt;
        // After a resume, the timeout starts short and grows with the time already spent.
        const timeoutMs = Math.min(Math.max(minTimeoutMs, elapsedMs), attemptTimeoutMs);
        return await this.#attemptConnection(timeoutMs);
      } catch (error) {
        lastError = (error as Error).message;
        await setTimeout(50);
      }
    }
  }

  #attemptConnection(timeoutMs: number): Promise<Client> {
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
      const socket = connect(this.socketPath);
      socket.on('error', fail);
      client.connect({ sock: socket, username: 'root', privateKey: this.privateKey, readyTimeout: timeoutMs });
    });
  }
}

/** Builds the shell script that `resources/vm/exec` evaluates: the environment, then the arguments. */
function buildScript({ argv, environment }: MachineCommand): string {
  const exportLines = environment.map((assignment) => {
    const equalsIndex = assignment.indexOf('=');
    return `export ${assignment.slice(0, equalsIndex)}=${formatShellLine([assignment.slice(equalsIndex + 1)])}\n`;
  });
  return `${exportLines.join('')}set -- ${formatShellLine(argv)}\n`;
}
