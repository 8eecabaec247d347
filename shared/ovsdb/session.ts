import { LabError } from '../errors.ts';
import { JsonStream } from './json-stream.ts';

/** A connection that carries text: a socket in a node, a relay to one, or a fake for tests. */
export interface TextStream {
  write(text: string): void;
  onText(listener: (text: string) => void): void;
  /** Called once, even if this side closed the stream. */
  onClose(listener: (reason: string) => void): void;
  close(): void;
}

export type Json = null | boolean | number | string | readonly Json[] | { readonly [key: string]: Json };

interface RpcMessage {
  id?: Json;
  method?: string;
  params?: Json;
  result?: Json;
  error?: Json;
}

interface PendingCall {
  resolve(result: Json): void;
  reject(error: LabError): void;
  cancelTimeout(): void;
}

/** Timers, which are injected because code in `shared/` cannot use those of Node or the browser. */
export interface Timers {
  /** Calls `run` after a delay. Returns a function that cancels the timer. */
  after(ms: number, run: () => void): () => void;
}

/**
 * One JSON-RPC 1.0 session (RFC 7047 section 4) with an ovsdb-server, or with the unixctl socket of any OVS or OVN
 * daemon (`ovs-appctl` uses the same protocol). Responds to the server's `echo` requests. Every call has a timeout.
 */
export class JsonRpcSession {
  #nextId = 0;
  readonly #pendingCalls = new Map<number, PendingCall>();
  readonly #parser = new JsonStream();
  #closeReason: string | undefined;
  #notificationListener: (method: string, params: Json) => void = () => {};
  readonly #closeListeners = new Set<(reason: string) => void>();

  constructor(
    readonly name: string,
    private readonly stream: TextStream,
    private readonly timers: Timers,
  ) {
    stream.onText((text) => this.#receive(text));
    stream.onClose((reason) => this.#markClosed(reason));
  }

  get isClosed(): boolean {
    return this.#closeReason !== undefined;
  }

  onNotify(listener: (method: string, params: Json) => void): void {
    this.#notificationListener = listener;
  }

  onClose(listener: (reason: string) => void): void {
    const reason = this.#closeReason;
    if (reason === undefined) this.#closeListeners.add(listener);
    else listener(reason);
  }

  /**
   * Sends a request, and returns its result.
   * @throws LabError 'source/silent' on a timeout or if the stream ends, 'source/unreadable' if the server responds
   *   with an error
   */
  call(method: string, params: Json, timeoutMs: number): Promise<Json> {
    return new Promise((resolve, reject) => {
      const closeReason = this.#closeReason;
      if (closeReason !== undefined) {
        reject(new LabError('source/silent', `${this.name} is closed: ${closeReason}`));
        return;
      }
      const id = this.#nextId++;
      const cancelTimeout = this.timers.after(timeoutMs, () => {
        this.#pendingCalls.delete(id);
        reject(new LabError('source/silent', `${this.name} did not respond to ${method} within ${timeoutMs} ms`));
      });
      this.#pendingCalls.set(id, { resolve, reject, cancelTimeout });
      this.stream.write(JSON.stringify({ method, params, id }));
    });
  }

  close(): void {
    this.stream.close();
    this.#markClosed('closed');
  }

  #receive(text: string): void {
    let messages: unknown[];
    try {
      messages = this.#parser.push(text);
    } catch (error) {
      this.#markClosed(`it sent ${error instanceof RangeError ? error.message : 'invalid JSON'}`);
      this.stream.close();
      return;
    }
    for (const message of messages) this.#handleMessage(message as RpcMessage);
  }

  /** Handles one message from the server: an `echo` request, a notification, or the response to a call. */
  #handleMessage(message: RpcMessage): void {
    if (message.method === 'echo' && message.id !== null && message.id !== undefined) {
      this.stream.write(JSON.stringify({ id: message.id, result: message.params ?? [], error: null }));
    } else if (message.method !== undefined) this.#notificationListener(message.method, message.params ?? []);
    else if (typeof message.id === 'number') {
      const pendingCall = this.#pendingCalls.get(message.id);
      if (pendingCall === undefined) return; // The call has timed out.
      this.#pendingCalls.delete(message.id);
      pendingCall.cancelTimeout();
      if (message.error === null || message.error === undefined) pendingCall.resolve(message.result ?? null);
      else {
        const text = typeof message.error === 'string' ? message.error : JSON.stringify(message.error);
        pendingCall.reject(new LabError('source/unreadable', `${this.name}: ${text.trim()}`, { detail: text }));
      }
    }
  }

  /** Marks the session as closed, rejects all pending calls and notifies the listeners. Only the first call counts. */
  #markClosed(reason: string): void {
    if (this.isClosed) return;
    this.#closeReason = reason;
    for (const pendingCall of this.#pendingCalls.values()) {
      pendingCall.cancelTimeout();
      pendingCall.reject(new LabError('source/silent', `${this.name} is closed: ${reason}`));
    }
    this.#pendingCalls.clear();
    for (const listener of this.#closeListeners) listener(reason);
  }
}
