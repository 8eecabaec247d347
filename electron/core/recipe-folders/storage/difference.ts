/** The number of unchanged lines shown before and after a change. */
const contextLines = 2;
/**
 * The maximum number of line pairs to compare. With more, all lines between the first and the last change count as
 * changed.
 */
const maxLinePairs = 4_000_000;

/**
 * Computes a line diff of two texts, for the review of a changed recipe. Each line is prefixed with `-`, `+` or a
 * space. Each hunk begins with a header such as `@ line 12`, which counts the lines of the new text.
 */
export function diffLines(before: string, after: string): readonly string[] {
  const markedLines = markLines(before.split('\n'), after.split('\n'));
  const isShown = (index: number) =>
    markedLines
      .slice(Math.max(0, index - contextLines), index + contextLines + 1)
      .some((line) => !line.startsWith(' '));
  const shownLines: string[] = [];
  let lineNumber = 1;
  for (const [index, line] of markedLines.entries()) {
    if (isShown(index)) {
      const continuesHunk = index > 0 && isShown(index - 1);
      if (!continuesHunk) shownLines.push(`@ line ${lineNumber}`);
      shownLines.push(line);
    }
    if (!line.startsWith('-')) lineNumber++;
  }
  return shownLines;
}

/**
 * Returns all lines of both texts, prefixed with `-` if removed, `+` if added, and a space if they are in the longest
 * common subsequence.
 */
function markLines(oldLines: readonly string[], newLines: readonly string[]): readonly string[] {
  const shorterLength = Math.min(oldLines.length, newLines.length);
  // Count the identical lines at the start and at the end. Only the lines between them need to be aligned.
  let [prefixLength, suffixLength] = [0, 0];
  while (prefixLength < shorterLength && oldLines[prefixLength] === newLines[prefixLength]) prefixLength++;
  while (
    prefixLength + suffixLength < shorterLength &&
    oldLines.at(-1 - suffixLength) === newLines.at(-1 - suffixLength)
  )
    suffixLength++;
  const [oldMiddle, newMiddle] = [
    oldLines.slice(prefixLength, oldLines.length - suffixLength),
    newLines.slice(prefixLength, newLines.length - suffixLength),
  ];
  const prefixEach = (sign: string, lines: readonly string[]) => lines.map((line) => sign + line);
  const middle =
    oldMiddle.length * newMiddle.length > maxLinePairs
      ? [...prefixEach('-', oldMiddle), ...prefixEach('+', newMiddle)]
      : markByCommonSubsequence(oldMiddle, newMiddle);
  return [
    ...prefixEach(' ', oldLines.slice(0, prefixLength)),
    ...middle,
    ...prefixEach(' ', oldLines.slice(oldLines.length - suffixLength)),
  ];
}

/** Does the same as `markLines`, by dynamic programming over all pairs of lines. */
function markByCommonSubsequence(oldLines: readonly string[], newLines: readonly string[]): readonly string[] {
  const table = new Uint16Array((oldLines.length + 1) * (newLines.length + 1));
  /** The length of the longest common subsequence of `oldLines` from line `i` and `newLines` from line `j`. */
  const commonLength = (i: number, j: number) => table[i * (newLines.length + 1) + j] ?? 0;
  for (let i = oldLines.length - 1; i >= 0; i--)
    for (let j = newLines.length - 1; j >= 0; j--)
      table[i * (newLines.length + 1) + j] =
        oldLines[i] === newLines[j]
          ? commonLength(i + 1, j + 1) + 1
          : Math.max(commonLength(i + 1, j), commonLength(i, j + 1));
  // Walk through both texts. A common line is unchanged. Otherwise remove or add a line, whichever leaves the longer
  // common subsequence.
  const lines: string[] = [];
  for (let [i, j] = [0, 0]; i < oldLines.length || j < newLines.length;) {
    const hasOldLine = i < oldLines.length;
    const hasNewLine = j < newLines.length;
    if (hasOldLine && oldLines[i] === newLines[j]) {
      lines.push(` ${oldLines[i]}`);
      i++;
      j++;
    } else if (!hasNewLine || (hasOldLine && commonLength(i + 1, j) >= commonLength(i, j + 1))) {
      lines.push(`-${oldLines[i]}`);
      i++;
    } else {
      lines.push(`+${newLines[j]}`);
      j++;
    }
  }
  return lines;
}
