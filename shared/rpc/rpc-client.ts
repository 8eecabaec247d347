import { fromWireError, LabError, toWireError, type WireError } from '../errors.ts';
import { binaryHeaderBytes, type ClientFrame, type ServerFrame } from './frames.ts';
import type { CancelSignal, BackendClient } from './client.ts';
import type { CallInput, CallName, CallOutput } from './rpc.ts';
import type { TopicInput, TopicName, TopicValue } from './topics.ts';
import { terminalCredit, type TerminalStream } from './terminal-stream.ts';
import type { RpcFrame, Transport } from './transport.ts';

/**
 * Maximum size of terminal input in one frame, in bytes. Longer input is split, so that no frame exceeds the
 * limit of the backend.
 */
const maxInputFrameBytes = 256 * 1024;

/** The handlers of a call, topic or stream that has not ended. */
interface RequestHandlers {
  onValue(value: unknown): void;
  onData(bytes: Uint8Array): void;
  onEnd(error: WireError | null): void;
}

const noop = () => undefined;

/**
 * The client of the RPC contract, used by the browser, the desktop app, the command line and the tests. When the
 * transport closes, all open calls, topics and streams fail with `door/closed`, the error code of a lost connection.
 * Terminal data travels in binary frames. All other frames are JSON, with their type in `t`.
 */
export class RpcClient implements BackendClient {
  readonly #transport: Transport;
  readonly #handlersById = new Map<number, RequestHandlers>();
  #lastId = 0;
  /** The error that ended the connection, or null while it is open. */
  #closeError: WireError | null = null;

  constructor(transport: Transport) {
    this.#transport = transport;
    transport.onFrame((frame) => this.#receive(frame));
    transport.onClose((reason) =>
      this.#failAllRequests(reason === '' ? 'The connection to the backend was closed.' : reason),
    );
  }

  /**
   * @throws LabError the error of the backend's handler; `cancelled` as soon as the signal fires; `door/closed` if the
   *   connection is lost
   */
  call<N extends CallName>(name: N, input: CallInput<N>, signal?: CancelSignal): Promise<CallOutput<N>> {
    return new Promise((resolve, reject) => {
      if (this.#closeError) return reject(fromWireError(this.#closeError));
      if (signal?.aborted) return reject(new LabError('cancelled', 'Cancelled.'));
      const cancel = () => {
        this.#send({ t: 'cancel', id });
        this.#handlersById.get(id)?.onEnd({ code: 'cancelled', message: 'Cancelled.' });
      };
      const cleanUp = () => {
        this.#handlersById.delete(id);
        signal?.removeEventListener('abort', cancel);
      };
      const id = this.#register({
        onValue: (value) => {
          cleanUp();
          resolve(value as CallOutput<N>);
        },
        onData: noop,
        onEnd: (error) => {
          cleanUp();
          reject(fromWireError(error ?? { code: 'internal', message: 'The call ended without a response.' }));
        },
      });
      signal?.addEventListener('abort', cancel);
      this.#send({ t: 'call', id, name, input });
    });
  }

  subscribe<N extends TopicName>(
    name: N,
    input: TopicInput<N>,
    onValue: (value: TopicValue<N>) => void,
    onEnd: (error: WireError | null) => void = noop,
  ): () => void {
    if (this.#closeError) {
      onEnd(this.#closeError);
      return noop;
    }
    const id = this.#register({
      onValue: (value) => {
        // This comes first, so that a listener that throws does not stop the topic.
        this.#send({ t: 'taken', id });
        onValue(value as TopicValue<N>);
      },
      onData: noop,
      onEnd: (error) => {
        this.#handlersById.delete(id);
        onEnd(error);
      },
    });
    this.#send({ t: 'sub', id, name, input });
    return () => this.#unsubscribe(id);
  }

  stream(
    terminalId: string,
    onData: (bytes: Uint8Array) => void,
    onEnd: (error: WireError | null) => void,
  ): TerminalStream {
    if (this.#closeError) {
      onEnd(this.#closeError);
      return { write: noop, ack: noop, detach: noop };
    }
    const id = this.#register({
      onValue: noop,
      onData,
      onEnd: (error) => {
        this.#handlersById.delete(id);
        onEnd(error);
      },
    });
    this.#send({ t: 'stream', id, terminalId });
    // Acknowledgements are batched: one is sent only after `terminalCredit.ackBytes` have been processed.
    let unacknowledgedBytes = 0;
    return {
      write: (bytes) => {
        for (let from = 0; from < bytes.length && this.#handlersById.has(id); from += maxInputFrameBytes)
          this.#transport.send(buildBinaryFrame(id, bytes.subarray(from, from + maxInputFrameBytes)));
      },
      ack: (byteCount) => {
        unacknowledgedBytes += byteCount;
        if (unacknowledgedBytes < terminalCredit.ackBytes || !this.#handlersById.has(id)) return;
        this.#send({ t: 'ack', id, bytes: unacknowledgedBytes });
        unacknowledgedBytes = 0;
      },
      detach: () => this.#unsubscribe(id),
    };
  }

  /** Asks the backend for a sign of life. The response is only visible as a frame on the transport. */
  ping(): void {
    this.#send({ t: 'ping' });
  }

  close(): void {
    this.#failAllRequests('The connection to the backend was closed.');
    this.#transport.close();
  }

  #register(handlers: RequestHandlers): number {
    this.#lastId += 1;
    this.#handlersById.set(this.#lastId, handlers);
    return this.#lastId;
  }

  #unsubscribe(id: number): void {
    if (this.#handlersById.delete(id)) this.#send({ t: 'unsub', id });
  }

  #send(frame: ClientFrame): void {
    this.#transport.send(JSON.stringify(frame));
  }

  #receive(frame: RpcFrame): void {
    if (typeof frame !== 'string') {
      this.#handlersById.get(readStreamId(frame))?.onData(frame.subarray(binaryHeaderBytes));
      return;
    }
    // Not validated, because the other side is always our own backend.
    const message = JSON.parse(frame) as ServerFrame;
    if (message.t === 'pong') return;
    const handlers = this.#handlersById.get(message.id);
    if (message.t === 'ok' || message.t === 'value') handlers?.onValue(message.value);
    else handlers?.onEnd(message.error);
  }

  #failAllRequests(reason: string): void {
    if (this.#closeError) return;
    this.#closeError = toWireError(new LabError('door/closed', reason));
    for (const handlers of [...this.#handlersById.values()]) handlers.onEnd(this.#closeError);
    this.#handlersById.clear();
  }
}

/** Creates a binary frame: the stream id as 4 bytes (big-endian), then the terminal data. */
export function buildBinaryFrame(id: number, bytes: Uint8Array): Uint8Array {
  const frame = new Uint8Array(binaryHeaderBytes + bytes.length);
  new DataView(frame.buffer).setUint32(0, id);
  frame.set(bytes, binaryHeaderBytes);
  return frame;
}

/** Returns the stream id of a binary frame, or -1 if the frame is too short. */
export function readStreamId(frame: Uint8Array): number {
  if (frame.length < binaryHeaderBytes) return -1;
  return new DataView(frame.buffer, frame.byteOffset, frame.byteLength).getUint32(0);
}
