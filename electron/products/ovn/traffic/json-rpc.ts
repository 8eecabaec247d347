import type { ProtocolMessage } from '../../../../shared/model/capture.ts';
import { JsonStream } from '../../../../shared/ovsdb/json-stream.ts';
import type { MessageReader } from '../../../core/recipes/known-port.ts';

/** A request or notification of JSON-RPC 1.0. */
export interface CapturedRpcRequest {
  readonly method: string;
  readonly params: readonly unknown[];
}

/**
 * Matches where a message can begin. Any key can come first, because their order depends on the CPU architecture. An
 * object inside a message can match as well.
 */
const messageStartPattern = /\{"(?:id|method|params|result|error)":/;
const beforeMessageStartPattern = new RegExp(`(?=${messageStartPattern.source})`);
const maxMessageStartLength = '{"method":'.length;

/**
 * Extracts OVSDB's JSON-RPC messages from a captured TCP stream, for display. The stream has no separators between
 * messages. The reader searches for the start of each message, so the capture can begin anywhere in the stream.
 */
export class JsonRpcReader implements MessageReader {
  /** The parser of the message in progress, or null between messages. */
  #parser: JsonStream | null = null;
  /** The end of the last chunk, if it may be the beginning of a message. */
  #incompleteMessageStart = '';

  /** @param describeRequest is not called for `echo` requests */
  constructor(private readonly describeRequest: (request: CapturedRpcRequest) => ProtocolMessage) {}

  push(bytes: Buffer): readonly ProtocolMessage[] {
    // Decode as Latin-1, because a chunk can end inside a UTF-8 character. Only ASCII parts of a message are shown.
    const text = this.#incompleteMessageStart + bytes.toString('latin1');
    const lastBraceIndex = text.lastIndexOf('{');
    const mayEndInMessageStart =
      lastBraceIndex >= 0 &&
      text.length - lastBraceIndex < maxMessageStartLength &&
      !text.includes('}', lastBraceIndex);
    this.#incompleteMessageStart = mayEndInMessageStart ? text.slice(lastBraceIndex) : '';
    const readableText = mayEndInMessageStart ? text.slice(0, lastBraceIndex) : text;
    return readableText
      .split(beforeMessageStartPattern)
      .flatMap((part) => this.#parsePart(part))
      .flatMap((value) => this.#toMessage(value) ?? []);
  }

  /**
   * Parses a part of the stream, and returns the messages that it completes.
   * @param part text in which a message can only begin at the start
   */
  #parsePart(part: string): readonly unknown[] {
    if (this.#parser === null && !messageStartPattern.test(part)) return [];
    this.#parser ??= new JsonStream();
    try {
      const values = this.#parser.push(part);
      if (values.length > 0) this.#parser = null;
      return values;
    } catch (error) {
      if (!(error instanceof SyntaxError || error instanceof RangeError)) throw error;
      // The text was not a whole message after all, so skip to the next start of one.
      this.#parser = null;
      return [];
    }
  }

  /**
   * Describes a parsed request or reply. Returns null for any other object, such as one from inside a message whose
   * start was not captured.
   */
  #toMessage(value: unknown): ProtocolMessage | null {
    const { id, method, params, result, error } = value as Readonly<Record<string, unknown>>;
    if (id === undefined) return null;
    if (typeof method === 'string' && Array.isArray(params))
      return method === 'echo' ? { name: 'echo', text: '', kind: 'routine' } : this.describeRequest({ method, params });
    // A reply always has both keys, and one of them is null.
    if (result === undefined || error === undefined) return null;
    if (id === 'echo') return { name: 'echo reply', text: '', kind: 'routine' };
    return { name: error === null ? 'reply' : 'error', text: formatMessageField(error), kind: 'other' };
  }
}

/**
 * Formats a string or number from a message as printable ASCII, short enough for a table row. Returns an empty string
 * for other values.
 */
export function formatMessageField(value: unknown): string {
  if (typeof value !== 'string' && typeof value !== 'number') return '';
  return String(value)
    .slice(0, 80)
    .replace(/[^ -~]/g, '?');
}
