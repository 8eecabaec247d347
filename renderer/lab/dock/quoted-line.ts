import type { LogLine } from '../../../shared/model/logs.ts';
import type { Quote } from '../../../shared/model/quote.ts';

/**
 * Finds the log line that a warning quotes, or null. The quote can be masked or shortened, and several lines can have
 * the same time, so the line with the most words in common wins.
 */
export function findQuotedLine(lines: readonly LogLine[], { node, text, log }: Quote): LogLine | null {
  const fileLines = lines.filter((line) => line.node === node && line.file === log?.file);
  const countCommonWords = (line: LogLine) => text.split(/\s+/).filter((word) => line.text.includes(word)).length;
  const [best] = fileLines
    .filter(({ at }) => at === log?.at)
    .toSorted((a, b) => countCommonWords(b) - countCommonWords(a));
  // A line without its own timestamp gets a different time on each read, so it is matched by text.
  return best ?? fileLines.findLast((line) => line.untimed === true && line.text.trim() === text) ?? null;
}
