import type { LogLine } from '../../../shared/model/logs.ts';
import type { Quote } from '../../../shared/model/quote.ts';
import type { Advice } from '../../../shared/verdict/remedy.ts';
import type { ErrorReason } from '../../../shared/errors.ts';
import type { NodeSockets } from '../../engines/nodes/node-sockets.ts';
import { readNodeFileTail } from '../../engines/nodes/read-file.ts';
import { parseLogLines, type LogFile } from './log-file.ts';

/**
 * A known cause of an error, with advice on repairing it. It is matched either by a pattern in the product's own
 * message, or by the `reason` of an error that Quorate raised. Each cause needs a test that follows its advice on a
 * real lab.
 */
export type KnownCause =
  | { readonly pattern: RegExp; advice(match: RegExpExecArray): Advice }
  | { readonly reason: ErrorReason; advice(): Advice };

/**
 * The advice of a warning whose cause is unknown, where suggesting a repair might do harm.
 * @param suggestions sentences about what the user can still try
 */
export const adviseUnknownCause = (suggestions = ''): Advice => ({
  fix: `The cause is not known. ${suggestions}`.trimEnd(),
  isCauseUnknown: true,
});

/** Returns the advice of the first known cause that matches the quoted error, together with the quote. */
export function explainError(quote: Quote | null, knownCauses: readonly KnownCause[], reason?: ErrorReason): Advice {
  if (quote === null) return adviseUnknownCause();
  for (const cause of knownCauses) {
    if ('reason' in cause) {
      if (cause.reason === reason) return { ...cause.advice(), quote };
      continue;
    }
    const match = cause.pattern.exec(quote.text);
    if (match !== null) return { ...cause.advice(match), quote };
  }
  return { ...adviseUnknownCause(), quote };
}

/** Converts a log line into a quote that a warning can show. */
export const quoteLogLine = ({ node, text, file, at }: LogLine): Quote => ({ node, text, log: { file, at } });

/**
 * Reads the lines in the last 16 KiB of a log, parsed as on the Logs screen. Returns null if the log cannot be read.
 */
export async function readLastLogLines(
  sockets: NodeSockets,
  node: string,
  log: LogFile,
): Promise<readonly LogLine[] | null> {
  const text = await readNodeFileTail(sockets, log.path, log.owner);
  return text === null ? null : parseLogLines(text, log, { node, previousLine: null, modifiedAt: Date.now() });
}

/** Whether a log line names the table, rows or projects that Quorate's test clients write to. */
export const isAboutTestData = (text: string): boolean => /\bquorate[_-]canary/.test(text);
