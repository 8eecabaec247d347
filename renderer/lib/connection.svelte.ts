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
  /** The client of the current connection, or null while there is none. */
  #client: BackendClient | null = null;
  #attempts = 0;
  /**
   * The number of consecutive refusals. A single one can also mean that the backend was starting, or that a network
   * changed.
   */
  #refusals = 0;
  #isClosed = false;
  #retryTimer: ReturnType<typeof setTimeout> | undefined;
  /** For each active subscription, the function that opens it on the current connection. */
  #subscriptionOpeners: readonly (() => void)[] = [];
  /** Resumes the calls that wait for the first connection. */
  #waitingCalls: (() => void)[] = [];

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
    clearTimeout(this.#retryTimer);
    void this.#open();
  }

  async call<N extends CallName>(name: N, input: CallInput<N>, signal?: CancelSignal): Promise<CallOutput<N>> {
    if (this.#state === 'connecting') await new Promise<void>((resolve) => this.#waitingCalls.push(resolve));
    if (this.#client === null) throw new LabError('door/closed', 'The Quorate backend is not responding.');
    return this.#client.call(name, input, signal);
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
        this.#client?.subscribe(name, input, onValue, (error) => {
          // A lost connection does not end the subscription: it is opened again after the reconnect.
          if (error?.code === 'door/closed') return;
          this.#forgetSubscription(open);
          onEnd(error);
        }) ?? unsubscribe;
    };
    this.#subscriptionOpeners = [...this.#subscriptionOpeners, open];
    if (this.#client !== null) open();
    return () => {
      this.#forgetSubscription(open);
      unsubscribe();
    };
  }

  stream(
    terminalId: string,
    onData: (bytes: Uint8Array) => void,
    onEnd: (error: WireError | null) => void,
  ): TerminalStream {
    if (this.#client !== null) return this.#client.stream(terminalId, onData, onEnd);
    onEnd({ code: 'door/closed', message: 'The Quorate backend is not responding.' });
    return { write: () => undefined, ack: () => undefined, detach: () => undefined };
  }

  close(): void {
    this.#isClosed = true;
    clearTimeout(this.#retryTimer);
    this.#client?.close();
  }

  #forgetSubscription(open: () => void): void {
    this.#subscriptionOpeners = this.#subscriptionOpeners.filter((other) => other !== open);
  }

  async #open(): Promise<void> {
    try {
      const transport = await this.dial();
      if (this.#isClosed) return transport.close();
      const reconnectingTransport: Transport = {
        ...transport,
        onClose: (listener) =>
          transport.onClose((reason) => {
            this.#client = null;
            listener(reason);
            if (!this.#isClosed) this.#scheduleReconnect('away');
          }),
      };
      this.#client = new RpcClient(reconnectingTransport);
      this.#attempts = 0;
      this.#refusals = 0;
      this.#setState('open');
      for (const open of this.#subscriptionOpeners) open();
    } catch (error) {
      if (this.#isClosed) return;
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
    this.#retryTimer = setTimeout(() => void this.#open(), delayMs);
  }

  #setState(state: ConnectionState): void {
    this.#state = state;
    const waiting = this.#waitingCalls;
    this.#waitingCalls = [];
    for (const resume of waiting) resume();
  }
}
