import type { Message } from '../../../../shared/model/capture.ts';
import { JsonStream } from '../../../../shared/ovsdb/json-stream.ts';
import type { MessageReader } from '../../../core/recipes/known-port.ts';

/** A request or notification of JSON-RPC 1.0. */
export interface Request {
  readonly method: string;
  readonly params: readonly unknown[];
}

/**
 * Where a message can begin. The order of its keys depends on the processor, and objects inside a message can begin in
 * the same way.
 */
const beginning = /\{"(?:id|method|params|result|error)":/;
const beforeBeginning = new RegExp(`(?=${beginning.source})`);
const longestBeginning = '{"method":'.length;

/**
 * Reads the messages of OVSDB, which have no separators. Each one is searched anew, so the stream can begin anywhere.
 */
export class JsonRpcReader implements MessageReader {
  /** The message that has begun. */
  #open: JsonStream | null = null;
  /** The end of the last piece, if it may be the beginning of a message. */
  #tail = '';

  /** @param describe is not asked about `echo` and replies */
  constructor(private readonly describe: (request: Request) => Message) {}

  push(bytes: Buffer): readonly Message[] {
    // A piece can end inside a character of UTF-8. What is shown of a message is ASCII.
    const text = this.#tail + bytes.toString('latin1');
    const last = text.lastIndexOf('{');
    const isUndecided = last >= 0 && text.length - last < longestBeginning && !text.includes('}', last);
    this.#tail = isUndecided ? text.slice(last) : '';
    return (isUndecided ? text.slice(0, last) : text)
      .split(beforeBeginning)
      .flatMap((part) => this.#read(part))
      .flatMap((value) => this.#messageOf(value) ?? []);
  }

  /** @param part has no beginning, except at its start */
  #read(part: string): readonly unknown[] {
    if (this.#open === null && !beginning.test(part)) return [];
    this.#open ??= new JsonStream();
    try {
      const values = this.#open.push(part);
      if (values.length > 0) this.#open = null;
      return values;
    } catch (error) {
      if (!(error instanceof SyntaxError || error instanceof RangeError)) throw error;
      this.#open = null;
      return [];
    }
  }

  #messageOf(value: unknown): Message | null {
    const { id, method, params, result, error } = value as Readonly<Record<string, unknown>>;
    if (id === undefined) return null;
    if (typeof method === 'string' && Array.isArray(params))
      return method === 'echo' ? { name: 'echo', text: '', kind: 'routine' } : this.describe({ method, params });
    if (result === undefined || error === undefined) return null;
    if (id === 'echo') return { name: 'echo reply', text: '', kind: 'routine' };
    return { name: error === null ? 'reply' : 'error', text: wordOf(error), kind: 'other' };
  }
}

/** A text or number of a message, short enough for a row. Empty for other values. */
export function wordOf(value: unknown): string {
  if (typeof value !== 'string' && typeof value !== 'number') return '';
  return String(value)
    .slice(0, 80)
    .replace(/[^ -~]/g, '?');
}
