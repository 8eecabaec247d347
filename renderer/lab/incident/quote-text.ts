/** A longer quote would not show its end in three lines. */
const maxWholeLength = 240;

/** Returns what the repetitions of a log line have in common: its text without process ids, counters and other ids. */
export const getQuoteKind = (text: string): string => text.replaceAll(/(?<!node-)\b[\da-f]*\d[\da-f]*\b/g, '0');

/** Leaves out the middle of a very long quote. That is mostly a chain of wrapped errors, which ends with the cause. */
export function shortenQuote(text: string): string {
  if (text.length <= maxWholeLength) return text;
  return `${text.slice(0, 44).replace(/ \S*$/, '')} … ${text.slice(-44).replace(/^\S* /, '')}`;
}
