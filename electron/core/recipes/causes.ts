import type { LogLine } from '../../../shared/model/logs.ts';
import type { Quote } from '../../../shared/model/quote.ts';
import type { Advice } from '../../../shared/verdict/remedy.ts';
import type { ErrorReason } from '../../../shared/errors.ts';
import type { NodeSockets } from '../../engines/nodes/node-sockets.ts';
import { readEnd } from '../../engines/nodes/read-file.ts';
import { readLines, type LogFile } from './log-file.ts';

/**
 * A cause that a product recognises by an error: by the product's own words, or by the reason of an error that Quorate
 * has worded. A test has to follow its advice on a real lab.
 */
export type KnownCause =
  | { readonly pattern: RegExp; advice(match: RegExpExecArray): Advice }
  | { readonly reason: ErrorReason; advice(): Advice };

/**
 * What a warning says instead of a repair that might do harm.
 * @param more what can be tried all the same, in sentences
 */
export const unknownCause = (more = ''): Advice => ({
  fix: `The cause is not known. ${more}`.trimEnd(),
  isCauseUnknown: true,
});

/** The advice of the first cause that matches the error, with the error itself. */
export function explain(quote: Quote | null, known: readonly KnownCause[], reason?: ErrorReason): Advice {
  if (quote === null) return unknownCause();
  for (const cause of known) {
    if ('reason' in cause) {
      if (cause.reason === reason) return { ...cause.advice(), quote };
      continue;
    }
    const match = cause.pattern.exec(quote.text);
    if (match !== null) return { ...cause.advice(match), quote };
  }
  return { ...unknownCause(), quote };
}

export const quoteOf = ({ node, text, file, at }: LogLine): Quote => ({ node, text, log: { file, at } });

/** The lines in the last 16 KiB of a log, as Logs shows them. Null if it cannot be read. */
export async function lastLines(sockets: NodeSockets, node: string, log: LogFile): Promise<readonly LogLine[] | null> {
  const text = await readEnd(sockets, log.path, log.owner);
  return text === null ? null : readLines(text, log, { node, before: null, changedAt: Date.now() });
}
