import type { Warning } from '../../../shared/model/lab.ts';
import type { Quote } from '../../../shared/model/quote.ts';
import { quoteSource } from '../../../shared/text/quote-words.ts';

/** A warning with its error in one line, so that `grep` finds all of it. A second line has the command that shows the error in its log. */
export function warningLines(lab: string, { message, fix, code, quote }: Warning): string[] {
  const error = quote === undefined ? '' : ` ${quoteSource(quote)}: "${quote.text}"`;
  return [
    `warning: ${message}${error}${fix ? ` (${fix})` : ''} [${code}]`,
    ...(quote === undefined ? [] : logLine(lab, quote)),
  ];
}

const logLine = (lab: string, { node, log }: Quote): string[] =>
  log === undefined
    ? []
    : [`  log: quorate logs ${lab} ${node} --file ${log.file} --since ${new Date(log.at).toISOString()}`];
