import type { WireError } from '../../../shared/errors.ts';
import type { CallInput, CallName, CallOutput } from '../../../shared/rpc/rpc.ts';
import type { TopicInput, TopicName, TopicValue } from '../../../shared/rpc/topics.ts';

/** Receives the output of a terminal, for one attached client. */
export interface TerminalSink {
  /** The caller must never have more than `terminalCredit.windowBytes` unacknowledged. */
  data(bytes: Uint8Array): void;
  /** Called once, when the terminal ends. */
  end(error: WireError | null): void;
}

/** The connection of an attached client to its terminal. */
export interface TerminalSource {
  write(bytes: Uint8Array): void;
  /** Acknowledges bytes that the client has drawn, so that as many more can be sent. */
  ack(byteCount: number): void;
  detach(): void;
}

/** Pushes the current value at once, then each change. Returns a function that stops this. Calls `end` at most once. */
export type Topic<N extends TopicName> = (
  input: TopicInput<N>,
  push: (value: TopicValue<N>) => void,
  end: (error: WireError | null) => void,
) => () => void;

/** Handlers of all calls and topics of the contract. Their inputs have already been validated. */
export interface Handlers {
  readonly calls: {
    /** The signal fires when the client cancels or goes away. */
    readonly [N in CallName]: (input: CallInput<N>, signal: AbortSignal) => Promise<CallOutput<N>>;
  };
  readonly topics: { readonly [N in TopicName]: Topic<N> };
  /** Attaches a client to an open terminal. @throws LabError 'input/unknown' */
  attach(terminalId: string, sink: TerminalSink): TerminalSource;
}
