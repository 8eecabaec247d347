import type { Duplex } from 'node:stream';
import { AgentStream } from './agent-stream.ts';
import { StreamDemultiplexer } from './demux.ts';
import type { NodeProcess } from '../node-sessions.ts';
import { FrameReader, encodeFrame } from './frames.ts';

/** A command for the agent to run. */
export interface AgentCommand {
  readonly argv: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  readonly readsStdin: boolean;
  /** For the command `timeout`: the time after which it expires early if nobody waits for it any more. */
  readonly unattendedTimeoutMs?: number | undefined;
}

/**
 * How long the agent has to send its hello frame. The hello can get lost if the agent was started while its node was
 * starting.
 */
const helloTimeoutMs = 10_000;

const frameTypes = {
  hello: 'H',
  run: 'R',
  unattendedTimeout: 'T',
  expire: 'K',
  stdout: 'O',
  stderr: 'X',
  inputAcknowledged: 'A',
  outOfMemory: 'M',
} as const;

const fileDescriptors = { stdout: 1, stderr: 2 } as const;

interface RunningCommand {
  readonly stream: AgentStream;
  exitCode: number | null;
  outOfMemory?: true;
}

/**
 * The client of the agent (`resources/node-programs/agent.pl`) on one node. The agent runs many commands over a single
 * exec connection, which avoids an engine exec for each command.
 * Both sides send frames: a one-letter type, the id of a command, and a payload. The agent first sends a hello frame to
 * show that it has started. After that, `start` sends commands, and `#handleFrame` receives their output and exit
 * codes.
 */
export class NodeAgent {
  readonly #commandsById = new Map<number, RunningCommand>();
  readonly #hello: Promise<boolean>;
  #nextId = 1;
  #hasEnded = false;

  /**
   * @param connection the agent's stdin and output, multiplexed by the engine
   * @param onIdle called when the last command has exited, and when the agent has exited
   */
  constructor(
    private readonly connection: Duplex,
    private readonly onIdle: () => void,
  ) {
    let resolveHello: (hasStarted: boolean) => void = () => {};
    this.#hello = new Promise((resolve) => (resolveHello = resolve));
    // The agent expects its hello to be echoed.
    const reader = new FrameReader((type, id, bytes) => {
      if (type === frameTypes.hello) {
        this.#send(frameTypes.hello, 0);
        resolveHello(true);
      } else this.#handleFrame(type, id, bytes);
    });
    // If the engine cannot start the agent, it sends an error message instead of frames.
    const demux = new StreamDemultiplexer((stream, bytes) => {
      if (stream !== 'stdout') return;
      const unexpectedText = reader.feed(bytes);
      if (unexpectedText !== null) connection.destroy();
    });
    connection.on('data', (chunk: Buffer) => demux.feed(chunk));
    connection.on('error', () => connection.destroy());
    const helloTimer = setTimeout(() => connection.destroy(), helloTimeoutMs);
    void this.#hello.then(() => clearTimeout(helloTimer));
    connection.once('close', () => {
      resolveHello(false);
      this.#end();
    });
  }

  /** Resolves to whether the agent started and sent its hello. */
  get hasStarted(): Promise<boolean> {
    return this.#hello;
  }

  /** Whether the agent accepts no more commands. */
  get hasEnded(): boolean {
    return this.#hasEnded;
  }

  get isIdle(): boolean {
    return this.#commandsById.size === 0;
  }

  /** Starts a command. If the agent has exited, the command ends at once without an exit code. */
  start({ argv, environment, readsStdin, unattendedTimeoutMs }: AgentCommand): Omit<NodeProcess, 'execTag'> {
    const id = this.#nextId++;
    const stream = new AgentStream((type, bytes) => this.#send(type, id, bytes));
    const command: RunningCommand = { stream, exitCode: null };
    if (this.#hasEnded) stream.endOutput();
    else this.#commandsById.set(id, command);
    const variables = Object.entries(environment).map(([name, value]) => `${name}=${value}`);
    const fields = [readsStdin ? '1' : '0', String(variables.length), ...variables, ...argv];
    // The payload is the fields, each terminated by a NUL byte.
    this.#send(frameTypes.run, id, Buffer.from(fields.map((field) => `${field}\0`).join('')));
    if (unattendedTimeoutMs !== undefined)
      this.#send(frameTypes.unattendedTimeout, id, Buffer.from(String(unattendedTimeoutMs / 1000)));
    return {
      stream,
      expire: () => this.#send(frameTypes.expire, id),
      readExitStatus: () =>
        Promise.resolve({
          running: this.#commandsById.has(id),
          code: command.exitCode,
          outOfMemory: command.outOfMemory,
        }),
    };
  }

  /** Tells the agent to exit once its running commands have finished. */
  close(): void {
    this.#hasEnded = true;
    if (this.connection.writable) this.connection.end();
  }

  #send(type: string, id: number, bytes?: Uint8Array): void {
    const { connection } = this;
    if (!connection.writable) return;
    // Each write wakes the engine, its shim and the agent, so frames from the same tick are batched.
    connection.cork();
    connection.write(encodeFrame(type, id, bytes));
    process.nextTick(() => connection.uncork());
  }

  /** Handles a frame about a command. A frame whose type is not in `frameTypes` carries the exit code. */
  #handleFrame(type: string, id: number, bytes: Buffer): void {
    const command = this.#commandsById.get(id);
    if (command === undefined) return;
    if (type === frameTypes.stdout) return command.stream.pushOutput(fileDescriptors.stdout, bytes);
    if (type === frameTypes.stderr) return command.stream.pushOutput(fileDescriptors.stderr, bytes);
    if (type === frameTypes.inputAcknowledged) return command.stream.acknowledge(Number(bytes.toString()));
    if (type === frameTypes.outOfMemory) {
      command.outOfMemory = true;
      return;
    }
    command.exitCode = Number(bytes.toString());
    this.#commandsById.delete(id);
    command.stream.endOutput();
    if (this.#commandsById.size === 0) this.onIdle();
  }

  #end(): void {
    this.#hasEnded = true;
    const unfinished = [...this.#commandsById.values()];
    this.#commandsById.clear();
    for (const { stream } of unfinished) stream.endOutput();
    this.onIdle();
  }
}
