import type { LogLine } from '../../../shared/model/logs.ts';
import type { Quote } from '../../../shared/model/quote.ts';

/**
 * Finds the log line that a warning quotes, or null. It is looked up by its node, file and time. If several lines have
 * that time, the one with the most words in common wins, because the quote can be masked or shortened.
 */
export function findQuotedLine(
  lines: readonly LogLine[],
  { node, text: quotedText, log: quotedPosition }: Quote,
): LogLine | null {
  const fileLines = lines.filter((line) => line.node === node && line.file === quotedPosition?.file);
  const countCommonWords = (line: LogLine) => quotedText.split(/\s+/).filter((word) => line.text.includes(word)).length;
  const [bestMatchByTime] = fileLines
    .filter(({ at }) => at === quotedPosition?.at)
    .toSorted((a, b) => countCommonWords(b) - countCommonWords(a));
  // A line without its own timestamp gets a different time on each read, so it is matched by text.
  return (
    bestMatchByTime ?? fileLines.findLast((line) => line.untimed === true && line.text.trim() === quotedText) ?? null
  );
}
