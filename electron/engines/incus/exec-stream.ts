import { Duplex } from 'node:stream';
import type { WebSocket } from 'ws';

/**
 * The websockets of a command, as Incus names them. With a terminal, `0` carries input and output, and `1` and `2` are
 * missing.
 */
export interface ExecSockets {
  readonly '0': WebSocket;
  readonly '1'?: WebSocket;
  readonly '2'?: WebSocket;
  /** Incus closes it when the command has ended. If the client closes it before, Incus kills the process. */
  readonly control: WebSocket;
}

/**
 * Input and output of a command in an instance. Without a terminal, the output has the same frames as that of a
 * container engine, see `commands/demux.ts`. Emits `over` when the command has ended, and `close` when its output has
 * been read, too.
 */
export class ExecStream extends Duplex {
  readonly #outputs: readonly WebSocket[];
  #open: number;
  #isOver = false;

  constructor(private readonly sockets: ExecSockets) {
    super({ autoDestroy: false, readableHighWaterMark: 64 * 1024 });
    const { '0': terminal, '1': stdout, '2': stderr, control } = sockets;
    this.#outputs = stdout === undefined || stderr === undefined ? [terminal] : [stdout, stderr];
    this.#open = this.#outputs.length;
    for (const [index, socket] of this.#outputs.entries()) this.#read(socket, index + 1);
    control.once('close', () => {
      this.#isOver = true;
      this.emit('over');
      this.#finish();
    });
    this.once('end', () => this.#finish());
  }

  override _read(): void {
    for (const socket of this.#outputs) if (socket.isPaused) socket.resume();
  }

  override _write(chunk: Buffer, _encoding: BufferEncoding, done: () => void): void {
    // A command may end without reading its input. That is not an error.
    if (isOpen(this.sockets[0])) this.sockets[0].send(chunk, () => done());
    else done();
  }

  override _final(done: () => void): void {
    // An empty message is the end of the input. A terminal has none.
    if (!this.#hasTerminal && isOpen(this.sockets[0])) this.sockets[0].send('');
    done();
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    for (const socket of Object.values(this.sockets) as WebSocket[]) closeSocket(socket);
    done(error);
  }

  get #hasTerminal(): boolean {
    return this.#outputs.length === 1;
  }

  /** @param stream 1: stdout, 2: stderr */
  #read(socket: WebSocket, stream: number): void {
    let hasEnded = false;
    const end = () => {
      if (hasEnded) return;
      hasEnded = true;
      this.#open--;
      if (this.#open === 0 && !this.destroyed) this.push(null);
      closeSocket(socket);
    };
    socket.on('message', (data: Buffer) => {
      // Incus marks the end of the output with an empty message, and then waits until the client closes the socket.
      if (data.length === 0) end();
      else if (!this.destroyed && !this.push(this.#hasTerminal ? data : frame(stream, data)))
        for (const output of this.#outputs) output.pause();
    });
    socket.on('close', end);
  }

  #finish(): void {
    if (this.#isOver && this.readableEnded) this.destroy();
  }
}

const isOpen = (socket: WebSocket) => socket.readyState === socket.OPEN;

function closeSocket(socket: WebSocket): void {
  // A paused socket would not notice that it was closed.
  if (socket.isPaused) socket.resume();
  socket.close();
}

function frame(stream: number, bytes: Buffer): Buffer {
  const header = Buffer.alloc(8);
  header[0] = stream;
  header.writeUInt32BE(bytes.length, 4);
  return Buffer.concat([header, bytes]);
}
