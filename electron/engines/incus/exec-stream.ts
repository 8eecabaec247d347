import { Duplex } from 'node:stream';
import type { WebSocket } from 'ws';

/**
 * The websockets of a command, under the names that Incus gives them: `0` is stdin, `1` stdout and `2` stderr. With a
 * terminal, `0` also carries the output, and `1` and `2` are absent.
 */
export interface ExecSockets {
  readonly '0': WebSocket;
  readonly '1'?: WebSocket;
  readonly '2'?: WebSocket;
  /** Incus closes this socket when the command has exited. If the client closes it first, Incus kills the process. */
  readonly control: WebSocket;
}

/**
 * Combines the websockets of a command in an Incus instance into one duplex stream. Without a terminal, the output is
 * multiplexed like that of a container engine; see `commands/demux.ts`. Emits `over` when the command has exited, and
 * `close` once its output has also been read.
 */
export class ExecStream extends Duplex {
  readonly #outputSockets: readonly WebSocket[];
  #openOutputCount: number;
  #hasExited = false;

  constructor(private readonly sockets: ExecSockets) {
    super({ autoDestroy: false, readableHighWaterMark: 64 * 1024 });
    const { '0': stdinOrTerminal, '1': stdout, '2': stderr, control } = sockets;
    this.#outputSockets = stdout === undefined || stderr === undefined ? [stdinOrTerminal] : [stdout, stderr];
    this.#openOutputCount = this.#outputSockets.length;
    for (const [index, socket] of this.#outputSockets.entries()) this.#forwardOutput(socket, index + 1);
    control.once('close', () => {
      this.#hasExited = true;
      this.emit('over');
      this.#destroyIfDone();
    });
    this.once('end', () => this.#destroyIfDone());
  }

  override _read(): void {
    for (const socket of this.#outputSockets) if (socket.isPaused) socket.resume();
  }

  override _write(chunk: Buffer, _encoding: BufferEncoding, done: () => void): void {
    // A command may exit without reading its input, which is not an error.
    if (isOpen(this.sockets[0])) this.sockets[0].send(chunk, () => done());
    else done();
  }

  override _final(done: () => void): void {
    // An empty message signals end of input. It is not sent to a terminal.
    if (!this.#hasTerminal && isOpen(this.sockets[0])) this.sockets[0].send('');
    done();
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    for (const socket of Object.values(this.sockets) as WebSocket[]) closeSocket(socket);
    done(error);
  }

  get #hasTerminal(): boolean {
    return this.#outputSockets.length === 1;
  }

  /**
   * Forwards the messages of an output socket to the reader, with backpressure.
   * @param fileDescriptor 1 for stdout, 2 for stderr
   */
  #forwardOutput(socket: WebSocket, fileDescriptor: number): void {
    let hasEnded = false;
    const endOutput = () => {
      if (hasEnded) return;
      hasEnded = true;
      this.#openOutputCount--;
      if (this.#openOutputCount === 0 && !this.destroyed) this.push(null);
      closeSocket(socket);
    };
    socket.on('message', (data: Buffer) => {
      // Incus marks the end of the output with an empty message, and then waits until the client closes the socket.
      if (data.length === 0) return endOutput();
      if (this.destroyed) return;
      const readerWantsMore = this.push(this.#hasTerminal ? data : encodeFrame(fileDescriptor, data));
      if (!readerWantsMore) for (const output of this.#outputSockets) output.pause();
    });
    socket.on('close', endOutput);
  }

  #destroyIfDone(): void {
    if (this.#hasExited && this.readableEnded) this.destroy();
  }
}

const isOpen = (socket: WebSocket) => socket.readyState === socket.OPEN;

function closeSocket(socket: WebSocket): void {
  // A paused socket would not notice that it was closed.
  if (socket.isPaused) socket.resume();
  socket.close();
}

/** Prefixes output with the multiplexing header: the file descriptor, three zero bytes, and the length. */
function encodeFrame(fileDescriptor: number, bytes: Buffer): Buffer {
  const header = Buffer.alloc(8);
  header[0] = fileDescriptor;
  header.writeUInt32BE(bytes.length, 4);
  return Buffer.concat([header, bytes]);
}
