import type { WireError } from '../errors.ts';

/**
 * The RPC messages from a client, which are the same for every transport. They are sent as JSON in text frames. `t` is
 * the type of the message, and `id` identifies the call, subscription or terminal stream. `taken` confirms a value of a
 * topic, and `ack` bytes of a stream. `ping` asks for a `pong`, which shows that the backend is still running.
 */
export type ClientFrame =
  | { readonly t: 'ping' }
  | { readonly t: 'call'; readonly id: number; readonly name: string; readonly input: unknown }
  | { readonly t: 'cancel'; readonly id: number }
  | { readonly t: 'sub'; readonly id: number; readonly name: string; readonly input: unknown }
  | { readonly t: 'taken'; readonly id: number }
  | { readonly t: 'unsub'; readonly id: number }
  | { readonly t: 'stream'; readonly id: number; readonly terminalId: string }
  | { readonly t: 'ack'; readonly id: number; readonly bytes: number };

/**
 * The RPC messages from the backend, also sent as JSON. `ok` and `error` complete a call. `value` carries a topic's new
 * value, and `end` closes a subscription or stream.
 */
export type ServerFrame =
  | { readonly t: 'pong' }
  | { readonly t: 'ok'; readonly id: number; readonly value: unknown }
  | { readonly t: 'error'; readonly id: number; readonly error: WireError }
  | { readonly t: 'value'; readonly id: number; readonly value: unknown }
  | { readonly t: 'end'; readonly id: number; readonly error: WireError | null };

/** Binary frames carry the bytes of a terminal, after a header with the stream id (big-endian). */
export const binaryHeaderBytes = 4;

/** Maximum size of a frame from a client, in bytes. */
export const maxFrameBytes = 1024 * 1024;
