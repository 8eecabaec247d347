import type { Duplex } from 'node:stream';
import { LabError } from '../../../shared/errors.ts';
import type { Millis } from '../../../shared/model/observed.ts';
import type { TextStream } from '../../../shared/ovsdb/session.ts';
import type { Attached, NodeAccess } from '../node-access.ts';
import { FrameReader, frameOf } from '../commands/frames.ts';
import { nodeProgram } from '../commands/program.ts';
import { nodeTimers } from '../../lib/node-timers.ts';
import { byteStream, type SocketInput, type SocketListener } from './byte-stream.ts';

/** A unix socket in a node. */
export interface NodeSocket extends TextStream {
  /** A process listens on the path. From now on, a missing answer is not due to the engine or the relay. */
  onListening(listener: () => void): void;
  /** Nobody listens on the path yet. It is tried again until somebody does. */
  onAbsent(listener: () => void): void;
  /** @param listener `at`: when the text arrived in the node, for `peer:`; otherwise null */
  onText(listener: (text: string, at?: Millis | null) => void): void;
}

/** A request that a node sends by itself. None of its texts may contain a newline. */
export interface LastRequest {
  readonly text: string;
  /** `peer:` paths. The request is sent to one after the other, until an answer contains `done` and not `refused`. */
  readonly paths: readonly string[];
  readonly done: string;
  readonly refused: string;
}

const newline = 10;

/** Milliseconds until the relay must have sent its first frame. It waits as long for the answer. */
const helloTimeout = 15_000;

/**
 * All sockets of one node. They share one program in it, `resources/node-programs/relay.pl`, which describes the
 * possible paths. It starts with the first socket, and ends with `close`.
 */
export class NodeSockets {
  readonly #open = new Map<number, SocketListener>();
  #nextId = 1;
  #attached: Attached | null = null;
  #attaching = false;
  #closed = false;
  #lastRequest = '';
  #stopWaitingForHello: () => void = () => {};
  /**
   * Milliseconds to add to the node's uptime to get the time of this process. Every message is delayed on its way,
   * which makes this value larger, so the smallest one is the best.
   */
  #offset = Number.POSITIVE_INFINITY;

  /** How many times as long as usual an answer can take (`FoundNode.timeoutFactor`). */
  timeoutFactor = 1;

  constructor(
    private readonly engine: Pick<NodeAccess, 'attach'>,
    private readonly nodeId: string,
  ) {}

  /** Opens a socket. If nobody listens yet, what is written now is sent later. */
  open(path: string): NodeSocket {
    const encoder = new TextEncoder();
    const decoder = new TextDecoder();
    let ended: string | null = null;
    let onText: (text: string, at?: Millis | null) => void = () => {};
    let onListening = () => {};
    let onAbsent = () => {};
    const listeners: ((reason: string) => void)[] = [];
    const input = this.#connect(path, {
      data: (bytes, at) => onText(decoder.decode(bytes, { stream: true }), at),
      listening: () => onListening(),
      absent: () => onAbsent(),
      close: (reason) => {
        ended = reason;
        for (const listener of listeners.splice(0)) listener(reason);
      },
    });
    return {
      write: (text) => input.write(encoder.encode(text)),
      onText: (listener) => (onText = listener),
      onListening: (listener) => (onListening = listener),
      onAbsent: (listener) => (onAbsent = listener),
      onClose: (listener) => {
        if (ended === null) listeners.push(listener);
        else listener(ended);
      },
      close: () => input.close(),
    };
  }

  /**
   * A socket as a Node.js stream, for `http`, `tls` and `ws`.
   * @param path of a unix socket, `tcp:ADDRESS:PORT` with an address of the node itself, or `file:PATH`
   * @param onArrival called before each piece of data, with the time at which it arrived in the node, for `peer:`
   * @returns a stream that fails with LabError 'source/silent' if nobody listens or the connection breaks
   */
  stream(path: string, onArrival: (at: Millis | null) => void = () => {}): Duplex {
    return byteStream(path, (listener) =>
      this.#connect(path, {
        ...listener,
        data: (bytes, at) => {
          onArrival(at);
          listener.data(bytes, at);
        },
      }),
    );
  }

  /** Sets the request that the node itself sends if this process ends without {@link close}. Null: none. */
  leave(request: LastRequest | null): void {
    this.#lastRequest =
      request === null ? '' : [request.text, request.done, request.refused, ...request.paths].join('\n');
    this.#send('W', 0, new TextEncoder().encode(this.#lastRequest));
  }

  /**
   * Receives everything from a path, with the time at which it arrived in the node.
   * @returns a function that ends this
   */
  listen(path: string, onBytes: (bytes: Uint8Array, at: Millis | null) => void): () => void {
    const input = this.#connect(path, { data: onBytes, absent: () => undefined, close: () => undefined });
    return () => input.close();
  }

  /** Ends the program in the node by ending its input. If the node is paused, it ends later. */
  close(): void {
    this.#closed = true;
    this.#stopWaitingForHello();
    if (this.#lastRequest !== '') this.leave(null);
    this.#attached?.endInput();
    for (const open of [...this.#open.values()]) open.close('closed');
  }

  #connect(path: string, listener: SocketListener): SocketInput {
    const id = this.#nextId++;
    let ended = false;
    const end = (reason: string) => {
      if (ended) return;
      ended = true;
      this.#open.delete(id);
      listener.close(reason);
    };
    this.#open.set(id, { ...listener, close: end });
    /** Data from before the program was ready; null afterwards. */
    let unsent: Uint8Array[] | null = [];
    this.#whenReady(() => {
      if (ended) return;
      this.#send('O', id, new TextEncoder().encode(path));
      for (const bytes of unsent ?? []) this.#send('D', id, bytes);
      unsent = null;
    }, end);
    return {
      write: (bytes) => {
        if (ended) return;
        if (unsent === null) this.#send('D', id, bytes);
        else unsent.push(bytes);
      },
      close: () => {
        if (!ended && unsent === null) this.#send('C', id, new Uint8Array(0));
        end('closed');
      },
    };
  }

  readonly #waiting: { run: () => void; fail: (reason: string) => void }[] = [];

  #whenReady(run: () => void, fail: (reason: string) => void): void {
    if (this.#attached !== null) {
      run();
      return;
    }
    this.#waiting.push({ run, fail });
    if (!this.#attaching) void this.#attach();
  }

  async #attach(): Promise<void> {
    this.#attaching = true;
    try {
      const attached = await this.engine.attach(this.nodeId, nodeProgram('relay'), { tty: false });
      if (this.#closed) {
        attached.endInput();
        return;
      }
      this.#attached = attached;
      const limit = helloTimeout * this.timeoutFactor;
      const late = `the relay has not responded within ${limit / 1000} s`;
      this.#stopWaitingForHello = nodeTimers.after(limit, () => this.#notStarted(late));
      const reader = new FrameReader((type, id, bytes) => this.#frame(type, id, bytes));
      if (this.#lastRequest !== '') this.#send('W', 0, new TextEncoder().encode(this.#lastRequest));
      let errors = '';
      const decoder = new TextDecoder();
      attached.onError((bytes) => (errors = (errors + decoder.decode(bytes)).slice(-500)));
      attached.onData((bytes) => {
        const other = reader.feed(bytes);
        if (other !== null) this.#notStarted(other);
      });
      attached.onEnd((code) => this.#ended(attached, errors.trim() || `the relay ended (${code ?? 'node gone'})`));
      for (const { run } of this.#waiting.splice(0)) run();
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      for (const { fail } of this.#waiting.splice(0)) fail(error.message);
    } finally {
      this.#attaching = false;
    }
  }

  #ended(attached: Attached, reason: string): void {
    if (this.#attached !== attached) return;
    this.#attached = null;
    this.#stopWaitingForHello();
    for (const open of [...this.#open.values()]) open.close(reason);
  }

  #send(type: 'O' | 'D' | 'C' | 'H' | 'W', id: number, bytes: Uint8Array): void {
    this.#attached?.write(frameOf(type, id, bytes));
  }

  #receiveTimed(open: SocketListener, bytes: Uint8Array): void {
    const end = bytes.indexOf(newline);
    const uptime = Number(new TextDecoder().decode(bytes.subarray(0, end)));
    this.#offset = Math.min(this.#offset, Date.now() - uptime);
    open.data(bytes.subarray(end + 1), uptime + this.#offset);
  }

  /**
   * No frame has arrived. An engine that cannot start the program prints the reason in its place, e.g.
   * `OCI runtime exec failed`.
   */
  #notStarted(reason: string): void {
    const attached = this.#attached;
    if (attached === null) return;
    attached.endInput();
    this.#ended(attached, reason.trim());
  }

  #frame(type: string, id: number, bytes: Uint8Array): void {
    this.#stopWaitingForHello();
    // This answer shows the program that its input works.
    if (type === 'H') return this.#send('H', 0, new Uint8Array(0));
    const open = this.#open.get(id);
    if (open === undefined) return;
    if (type === 'D') open.data(bytes, null);
    else if (type === 'T') this.#receiveTimed(open, bytes);
    else if (type === 'L') open.listening?.();
    else if (type === 'A') open.absent();
    else open.close(new TextDecoder().decode(bytes));
  }
}
