/**
 * Splits a sentence into plain text and the code spans between backticks. If the number of backticks is odd, the whole
 * sentence is plain text.
 */
export function splitCodeSpans(text: string): readonly { readonly text: string; readonly isCode: boolean }[] {
  const parts = text.split('`');
  const hasUnpairedBacktick = parts.length % 2 === 0;
  if (hasUnpairedBacktick) return [{ text, isCode: false }];
  return parts.map((part, index) => ({ text: part, isCode: index % 2 === 1 })).filter((part) => part.text !== '');
}
