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

interface PendingCommand {
  readonly resolve: (value: unknown) => void;
  readonly reject: (error: Error) => void;
}

/**
 * The timeout for a response. It can be short, because a command such as saving memory only starts the work, and does
 * not wait for it.
 */
const responseTimeoutMs = 30_000;

/**
 * The control connection to a QEMU process. It speaks QMP, with one line of JSON per message (qemu.org, "QEMU Machine
 * Protocol Specification").
 */
export class QmpClient {
  readonly #pendingCommands = new Map<number, PendingCommand>();
  #lastId = 0;
  /** Resolves when the connection has closed, which happens when QEMU exits. */
  readonly whenClosed: Promise<void>;

  private constructor(private readonly socket: Socket) {
    socket.on('error', () => socket.destroy());
    this.whenClosed = once(socket, 'close').then(() => {
      for (const { reject } of this.#pendingCommands.values()) reject(new Error('The machine has ended.'));
      this.#pendingCommands.clear();
    });
    createInterface({ input: socket }).on('line', (line) => this.#handleMessage(JSON.parse(line) as Message));
  }

  /** Connects to a machine that may have only just started. @param isRunning checks whether QEMU still runs */
  static async open(socketPath: string, isRunning: () => Promise<boolean>): Promise<QmpClient> {
    const socket = await connectToQemuSocket(socketPath, isRunning);
    const qmp = new QmpClient(socket);
    await qmp.run('qmp_capabilities');
    return qmp;
  }

  async run<T>(command: string, args: object = {}): Promise<T> {
    if (this.socket.destroyed) throw new Error('The machine has ended.');
    const id = ++this.#lastId;
    const response = new Promise<unknown>((resolve, reject) => this.#pendingCommands.set(id, { resolve, reject }));
    this.socket.write(`${JSON.stringify({ execute: command, arguments: args, id })}\n`);
    const createTimeoutError = () =>
      new Error(`The machine did not respond to ${command} within ${responseTimeoutMs / 1000} s.`);
    try {
      return (await withTimeout(response, responseTimeoutMs, createTimeoutError, { ref: false })) as T;
    } finally {
      this.#pendingCommands.delete(id);
    }
  }

  #handleMessage({ id, error, return: value }: Message): void {
    const isEvent = id === undefined;
    if (isEvent) return;
    const pending = this.#pendingCommands.get(id);
    if (error === undefined) pending?.resolve(value);
    else pending?.reject(new Error(error.desc));
  }
}

/** Connects to a socket of QEMU, retrying while QEMU runs, since it creates its sockets shortly after starting. */
export async function connectToQemuSocket(socketPath: string, isRunning: () => Promise<boolean>): Promise<Socket> {
  for (;;) {
    const socket = connect(socketPath);
    const isConnected = await once(socket, 'connect').then(
      () => true,
      () => false,
    );
    if (isConnected) return socket;
    if (!(await isRunning())) throw new Error('The machine has ended.');
    await setTimeout(20);
  }
}
