import { LabError, type WireError } from '../../shared/errors.ts';
import type { CancelSignal, BackendClient } from '../../shared/rpc/client.ts';
import type { CallInput, CallName, CallOutput } from '../../shared/rpc/rpc.ts';
import type { TopicInput, TopicName, TopicValue } from '../../shared/rpc/topics.ts';
import type { TerminalStream } from '../../shared/rpc/terminal-stream.ts';
import { RpcClient } from '../../shared/rpc/rpc-client.ts';
import type { Transport } from '../../shared/rpc/transport.ts';

/**
 * The state of the page's connection to the backend. `connecting`: no response yet since the page was opened. `away`:
 * not reachable. `refused`: the backend does not accept this page.
 */
export type ConnectionState = 'connecting' | 'open' | 'away' | 'refused';

/**
 * Connects to the backend.
 * @throws LabError 'auth/refused' if the backend refuses, 'door/closed' if it is not reachable
 */
export type BackendDialer = () => Promise<Transport>;

/** The delays between reconnection attempts. The last one repeats. */
const retryDelaysMs = [250, 500, 1000, 2000] as const;

/**
 * The page's one RPC client for the backend. It reconnects if the connection is lost, and then subscribes to all topics
 * again, so that the screens get current values. Calls before the first connection wait for it. Later calls without a
 * connection reject with `door/closed`.
 */
export class BackendConnection implements BackendClient {
  #state = $state.raw<ConnectionState>('connecting');
  #refusal = $state.raw('');
  #inner: BackendClient | null = null;
  #attempts = 0;
  /**
   * The number of consecutive refusals. A single one can also mean that the backend was starting, or that a network
   * changed.
   */
  #refusals = 0;
  #closed = false;
  #retry: ReturnType<typeof setTimeout> | undefined;
  #subscriptions: readonly (() => void)[] = [];
  #waiting: (() => void)[] = [];

  constructor(private readonly dial: BackendDialer) {
    void this.#open();
  }

  /** The state of the connection. Reactive. */
  get state(): ConnectionState {
    return this.#state;
  }

  /** Why the backend does not accept this page. Reactive. */
  get refusal(): string {
    return this.#refusal;
  }

  /** Tries to reconnect immediately, without waiting for the retry delay. */
  tryNow(): void {
    if (this.#state === 'open' || this.#state === 'connecting') return;
    clearTimeout(this.#retry);
    void this.#open();
  }

  async call<N extends CallName>(name: N, input: CallInput<N>, signal?: CancelSignal): Promise<CallOutput<N>> {
    if (this.#state === 'connecting') await new Promise<void>((resolve) => this.#waiting.push(resolve));
    if (this.#inner === null) throw new LabError('door/closed', 'The Quorate backend is not responding.');
    return this.#inner.call(name, input, signal);
  }

  subscribe<N extends TopicName>(
    name: N,
    input: TopicInput<N>,
    onValue: (value: TopicValue<N>) => void,
    onEnd: (error: WireError | null) => void = () => undefined,
  ): () => void {
    let unsubscribe: () => void = () => undefined;
    const open = () => {
      unsubscribe =
        this.#inner?.subscribe(name, input, onValue, (error) => {
          // A lost connection does not end the subscription: it is opened again after the reconnect.
          if (error?.code === 'door/closed') return;
          this.#drop(open);
          onEnd(error);
        }) ?? unsubscribe;
    };
    this.#subscriptions = [...this.#subscriptions, open];
    if (this.#inner !== null) open();
    return () => {
      this.#drop(open);
      unsubscribe();
    };
  }

  stream(
    terminalId: string,
    onData: (bytes: Uint8Array) => void,
    onEnd: (error: WireError | null) => void,
  ): TerminalStream {
    if (this.#inner !== null) return this.#inner.stream(terminalId, onData, onEnd);
    onEnd({ code: 'door/closed', message: 'The Quorate backend is not responding.' });
    return { write: () => undefined, ack: () => undefined, detach: () => undefined };
  }

  close(): void {
    this.#closed = true;
    clearTimeout(this.#retry);
    this.#inner?.close();
  }

  #drop(open: () => void): void {
    this.#subscriptions = this.#subscriptions.filter((other) => other !== open);
  }

  async #open(): Promise<void> {
    try {
      const transport = await this.dial();
      if (this.#closed) return transport.close();
      const watched: Transport = {
        ...transport,
        onClose: (listener) =>
          transport.onClose((reason) => {
            this.#inner = null;
            listener(reason);
            if (!this.#closed) this.#scheduleReconnect('away');
          }),
      };
      this.#inner = new RpcClient(watched);
      this.#attempts = 0;
      this.#refusals = 0;
      this.#setState('open');
      for (const open of this.#subscriptions) open();
    } catch (error) {
      if (this.#closed) return;
      const isRefused = error instanceof LabError && error.code === 'auth/refused';
      if (isRefused) this.#refusal = error.message;
      this.#scheduleReconnect(isRefused ? 'refused' : 'away');
    }
  }

  #scheduleReconnect(state: 'away' | 'refused'): void {
    this.#setState(state);
    this.#refusals = state === 'refused' ? this.#refusals + 1 : 0;
    // If the token is refused several times in a row, it will not become valid.
    if (this.#refusals > retryDelaysMs.length) return;
    const delayMs = retryDelaysMs[Math.min(this.#attempts, retryDelaysMs.length - 1)];
    this.#attempts += 1;
    this.#retry = setTimeout(() => void this.#open(), delayMs);
  }

  #setState(state: ConnectionState): void {
    this.#state = state;
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const resume of waiting) resume();
  }
}
