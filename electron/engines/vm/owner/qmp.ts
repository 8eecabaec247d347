import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { setTimeout } from 'node:timers/promises';
import { withTimeout } from '../../../lib/with-timeout.ts';

interface Message {
  readonly id?: number;
  readonly return?: unknown;
  readonly error?: { readonly desc: string };
  readonly event?: string;
}

interface Waiting {
  readonly resolve: (value: unknown) => void;
  readonly reject: (error: Error) => void;
}

/** Milliseconds for an answer. Commands only begin long work, such as saving the memory. */
const answerTimeout = 30_000;

/**
 * The control connection of a machine: QMP, a line of JSON for each message (qemu.org, "QEMU Machine Protocol
 * Specification").
 */
export class Qmp {
  readonly #waiting = new Map<number, Waiting>();
  #lastId = 0;
  /** Resolves when the connection has ended, which it does with the machine. */
  readonly ended: Promise<void>;

  private constructor(private readonly socket: Socket) {
    socket.on('error', () => socket.destroy());
    this.ended = once(socket, 'close').then(() => {
      for (const { reject } of this.#waiting.values()) reject(new Error('The machine has ended.'));
      this.#waiting.clear();
    });
    createInterface({ input: socket }).on('line', (line) => this.#take(JSON.parse(line) as Message));
  }

  /** Connects to a machine that may have started just now. @param runs whether it still runs */
  static async open(path: string, runs: () => Promise<boolean>): Promise<Qmp> {
    const socket = await connected(path, runs);
    const qmp = new Qmp(socket);
    await qmp.run('qmp_capabilities');
    return qmp;
  }

  async run<T>(execute: string, words: object = {}): Promise<T> {
    if (this.socket.destroyed) throw new Error('The machine has ended.');
    const id = ++this.#lastId;
    const answer = new Promise<unknown>((resolve, reject) => this.#waiting.set(id, { resolve, reject }));
    this.socket.write(`${JSON.stringify({ execute, arguments: words, id })}\n`);
    const late = () => new Error(`The machine did not respond to ${execute} within ${answerTimeout / 1000} s.`);
    try {
      return (await withTimeout(answer, answerTimeout, late, { ref: false })) as T;
    } finally {
      this.#waiting.delete(id);
    }
  }

  #take({ id, error, return: value }: Message): void {
    const waiting = this.#waiting.get(id ?? 0);
    if (error === undefined) waiting?.resolve(value);
    else waiting?.reject(new Error(error.desc));
  }
}

/** QEMU creates its sockets shortly after it has started. */
export async function connected(path: string, runs: () => Promise<boolean>): Promise<Socket> {
  for (;;) {
    const socket = connect(path);
    const opened = await once(socket, 'connect').then(
      () => true,
      () => false,
    );
    if (opened) return socket;
    if (!(await runs())) throw new Error('The machine has ended.');
    await setTimeout(20);
  }
}
