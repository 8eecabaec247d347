import type { Duplex } from 'node:stream';
import { AgentStream } from './agent-stream.ts';
import { Demux } from './demux.ts';
import type { NodeProcess } from '../node-sessions.ts';
import { FrameReader, frameOf } from './frames.ts';

export interface AgentCommand {
  readonly words: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  readonly reads: boolean;
}

/**
 * Milliseconds until the program must have sent its hello. If it was started while its node was starting, the
 * hello can get lost.
 */
const helloTimeout = 10_000;

interface Running {
  readonly stream: AgentStream;
  code: number | null;
  outOfMemory?: true;
}

/** Controls the program `resources/node-programs/agent.pl` on one node. */
export class NodeAgent {
  readonly #running = new Map<number, Running>();
  readonly #hello: Promise<boolean>;
  #nextId = 1;
  #ended = false;

  /**
   * @param carrier input and output of the program, with the frames of the engine
   * @param onIdle called when no command is left, and when the program has ended
   */
  constructor(
    private readonly carrier: Duplex,
    private readonly onIdle: () => void,
  ) {
    let settle: (works: boolean) => void = () => {};
    this.#hello = new Promise((resolve) => (settle = resolve));
    const reader = new FrameReader((type, id, bytes) => {
      if (type === 'H') {
        this.#send('H', 0);
        settle(true);
      } else this.#take(type, id, bytes);
    });
    // If the engine cannot start the program, it sends its error message instead of output.
    const demux = new Demux((stream, bytes) => {
      if (stream === 'stdout' && reader.feed(bytes) !== null) carrier.destroy();
    });
    carrier.on('data', (chunk: Buffer) => demux.feed(chunk));
    carrier.on('error', () => carrier.destroy());
    const late = setTimeout(() => carrier.destroy(), helloTimeout);
    void this.#hello.then(() => clearTimeout(late));
    carrier.once('close', () => {
      settle(false);
      this.#end();
    });
  }

  /** Whether the program could be started. */
  get works(): Promise<boolean> {
    return this.#hello;
  }

  /** Whether the program accepts no more commands. */
  get ended(): boolean {
    return this.#ended;
  }

  get idle(): boolean {
    return this.#running.size === 0;
  }

  /** If the program has ended, so does the command, without an exit code. */
  start({ words, environment, reads }: AgentCommand): Omit<NodeProcess, 'mark'> {
    const id = this.#nextId++;
    const stream = new AgentStream((type, bytes) => this.#send(type, id, bytes));
    const running: Running = { stream, code: null };
    if (this.#ended) stream.finish();
    else this.#running.set(id, running);
    const variables = Object.entries(environment).map(([name, value]) => `${name}=${value}`);
    const fields = [reads ? '1' : '0', String(variables.length), ...variables, ...words];
    this.#send('R', id, Buffer.from(fields.map((field) => `${field}\0`).join('')));
    return {
      stream,
      exitCode: () =>
        Promise.resolve({ running: this.#running.has(id), code: running.code, outOfMemory: running.outOfMemory }),
    };
  }

  /** Ends the program, after its running commands. */
  close(): void {
    this.#ended = true;
    if (this.carrier.writable) this.carrier.end();
  }

  #send(type: string, id: number, bytes?: Uint8Array): void {
    const { carrier } = this;
    if (!carrier.writable) return;
    // Each write wakes the engine, its shim and the agent, so the frames of one moment go together.
    carrier.cork();
    carrier.write(frameOf(type, id, bytes));
    process.nextTick(() => carrier.uncork());
  }

  #take(type: string, id: number, bytes: Buffer): void {
    const running = this.#running.get(id);
    if (running === undefined) return;
    if (type === 'O' || type === 'X') return running.stream.deliver(type === 'O' ? 1 : 2, bytes);
    if (type === 'A') return running.stream.taken(Number(bytes.toString()));
    if (type === 'M') return void (running.outOfMemory = true);
    running.code = Number(bytes.toString());
    this.#running.delete(id);
    running.stream.finish();
    if (this.#running.size === 0) this.onIdle();
  }

  #end(): void {
    this.#ended = true;
    const left = [...this.#running.values()];
    this.#running.clear();
    for (const { stream } of left) stream.finish();
    this.onIdle();
  }
}
