import type { WireError } from '../../../shared/errors.ts';
import type { CallInput, CallName, CallOutput } from '../../../shared/rpc/rpc.ts';
import type { TopicInput, TopicName, TopicValue } from '../../../shared/rpc/topics.ts';

/** Receives the output of a terminal, for one attached client. */
export interface TerminalSink {
  /** Delivers output. At most `terminalCredit.windowBytes` of it may await the client's acknowledgement at any time. */
  onOutput(bytes: Uint8Array): void;
  /** Called once, when the terminal ends. */
  onEnd(error: WireError | null): void;
}

/** The connection of an attached client to its terminal. */
export interface TerminalSource {
  write(bytes: Uint8Array): void;
  /** Acknowledges bytes that the client has drawn, so that as many more can be sent. */
  ack(byteCount: number): void;
  detach(): void;
}

/**
 * The handler of a subscription. It pushes the current value at once, then each change, and calls `end` at most once.
 * Returns a function that unsubscribes.
 */
export type TopicHandler<N extends TopicName> = (
  input: TopicInput<N>,
  push: (value: TopicValue<N>) => void,
  end: (error: WireError | null) => void,
) => () => void;

/**
 * The backend's side of the RPC contract, which every entry point (browser, desktop app, command line) serves: a
 * handler for each call and topic. Their inputs have already been validated.
 */
export interface RpcHandlers {
  readonly calls: {
    /** The handler of a call. Its signal aborts when the client cancels or disconnects. */
    readonly [N in CallName]: (input: CallInput<N>, signal: AbortSignal) => Promise<CallOutput<N>>;
  };
  readonly topics: { readonly [N in TopicName]: TopicHandler<N> };
  /** Attaches a client to an open terminal. @throws LabError 'input/unknown' */
  attachTerminal(terminalId: string, sink: TerminalSink): TerminalSource;
}
