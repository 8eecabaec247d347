import type { WireError } from '../errors.ts';

/**
 * The RPC messages from a client, which are the same for every transport. `t` is the type of the message, and `id`
 * identifies the call, subscription or stream. Text frames contain a {@link ClientFrame} or {@link ServerFrame} as
 * JSON.
 */
export type ClientFrame =
  | { readonly t: 'call'; readonly id: number; readonly name: string; readonly input: unknown }
  | { readonly t: 'cancel'; readonly id: number }
  | { readonly t: 'sub'; readonly id: number; readonly name: string; readonly input: unknown }
  | { readonly t: 'unsub'; readonly id: number }
  | { readonly t: 'stream'; readonly id: number; readonly terminalId: string }
  | { readonly t: 'ack'; readonly id: number; readonly bytes: number };

/** The RPC messages from the backend: the result of a call, or a value or the end of a topic or stream. */
export type ServerFrame =
  | { readonly t: 'ok'; readonly id: number; readonly value: unknown }
  | { readonly t: 'error'; readonly id: number; readonly error: WireError }
  | { readonly t: 'value'; readonly id: number; readonly value: unknown }
  | { readonly t: 'end'; readonly id: number; readonly error: WireError | null };

/** Binary frames begin with the stream id as 4 bytes (big-endian). The bytes of the terminal follow. */
export const binaryHeaderBytes = 4;

/** Maximum size of a frame from a client, in bytes. */
export const maxFrameBytes = 1024 * 1024;
