/**
 * Flow control of terminals: the backend sends at most `windowBytes` that are not acknowledged, and a client
 * acknowledges in batches of at least `ackBytes`. A new stream starts with the current screen and up to 10,000 lines of
 * scrollback.
 */
export const terminalCredit = { windowBytes: 128 * 1024, ackBytes: 16 * 1024 } as const;

/** The client's end of the bytes of a terminal. */
export interface TerminalStream {
  write(bytes: Uint8Array): void;
  /** Acknowledges bytes that were received and processed. */
  ack(byteCount: number): void;
  detach(): void;
}
