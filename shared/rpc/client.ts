import type { WireError } from '../errors.ts';
import type { CallName, CallInput, CallOutput } from './rpc.ts';
import type { TerminalStream } from './terminal-stream.ts';
import type { TopicInput, TopicName, TopicValue } from './topics.ts';

/**
 * The parts of an `AbortSignal` that a call needs. Declared here, because `shared/` cannot use the types of
 * Node or the DOM.
 */
export interface CancelSignal {
  readonly aborted: boolean;
  addEventListener(type: 'abort', listener: () => void): void;
  removeEventListener(type: 'abort', listener: () => void): void;
}

/**
 * The client side of the RPC contract with the backend (`rpc.ts`): calls, subscriptions to topics, and terminal
 * streams.
 */
export interface BackendClient {
  call<N extends CallName>(name: N, input: CallInput<N>, signal?: CancelSignal): Promise<CallOutput<N>>;
  /**
   * Returns a function that unsubscribes. `onEnd` is called once if the backend ends the topic, e.g. because
   * the lab was destroyed.
   */
  subscribe<N extends TopicName>(
    name: N,
    input: TopicInput<N>,
    onValue: (value: TopicValue<N>) => void,
    onEnd?: (error: WireError | null) => void,
  ): () => void;
  /** Attaches to the bytes of a terminal opened with `terminal.open`. */
  stream(
    terminalId: string,
    onData: (bytes: Uint8Array) => void,
    onEnd: (error: WireError | null) => void,
  ): TerminalStream;
  close(): void;
}
