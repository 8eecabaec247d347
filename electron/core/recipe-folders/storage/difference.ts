/** The number of unchanged lines shown before and after a change. */
const contextLines = 2;
/**
 * The maximum number of line pairs to compare. Beyond it, all lines between the first and the last change count as
 * changed.
 */
const maxLinePairs = 4_000_000;

/**
 * Computes a line diff of two texts, for the review of a changed recipe. Each line is prefixed with `-`, `+` or a
 * space. Each run of shown lines begins with a header such as `@ line 12`, which counts the lines of the new text.
 */
export function diffLines(before: string, after: string): readonly string[] {
  const marked = markLines(before.split('\n'), after.split('\n'));
  const isShown = (index: number) =>
    marked.slice(Math.max(0, index - contextLines), index + contextLines + 1).some((line) => !line.startsWith(' '));
  const shown: string[] = [];
  let lineNumber = 1;
  for (const [index, line] of marked.entries()) {
    if (isShown(index)) {
      const continuesRun = index > 0 && isShown(index - 1);
      if (!continuesRun) shown.push(`@ line ${lineNumber}`);
      shown.push(line);
    }
    if (!line.startsWith('-')) lineNumber++;
  }
  return shown;
}

/**
 * Returns all lines of both texts, prefixed with `-` if removed, `+` if added, and a space if they are in the longest
 * common subsequence.
 */
function markLines(oldLines: readonly string[], newLines: readonly string[]): readonly string[] {
  const shorter = Math.min(oldLines.length, newLines.length);
  // Count the identical lines at the start and at the end. Only the lines between them need to be aligned.
  let [head, tail] = [0, 0];
  while (head < shorter && oldLines[head] === newLines[head]) head++;
  while (head + tail < shorter && oldLines.at(-1 - tail) === newLines.at(-1 - tail)) tail++;
  const [oldMiddle, newMiddle] = [
    oldLines.slice(head, oldLines.length - tail),
    newLines.slice(head, newLines.length - tail),
  ];
  const mark = (sign: string, lines: readonly string[]) => lines.map((line) => sign + line);
  const middle =
    oldMiddle.length * newMiddle.length > maxLinePairs
      ? [...mark('-', oldMiddle), ...mark('+', newMiddle)]
      : align(oldMiddle, newMiddle);
  return [...mark(' ', oldLines.slice(0, head)), ...middle, ...mark(' ', oldLines.slice(oldLines.length - tail))];
}

/** Marks the lines of the old and the new text, with the usual table for the longest common subsequence. */
function align(oldLines: readonly string[], newLines: readonly string[]): readonly string[] {
  const table = new Uint16Array((oldLines.length + 1) * (newLines.length + 1));
  /** The length of the longest common subsequence of `oldLines` from line `i` and `newLines` from line `j`. */
  const commonLength = (i: number, j: number) => table[i * (newLines.length + 1) + j] ?? 0;
  for (let i = oldLines.length - 1; i >= 0; i--)
    for (let j = newLines.length - 1; j >= 0; j--)
      table[i * (newLines.length + 1) + j] =
        oldLines[i] === newLines[j]
          ? commonLength(i + 1, j + 1) + 1
          : Math.max(commonLength(i + 1, j), commonLength(i, j + 1));
  // Walk through both texts. Keep a common line; otherwise remove or add a line, whichever leaves the longer common
  // subsequence.
  const lines: string[] = [];
  for (let [i, j] = [0, 0]; i < oldLines.length || j < newLines.length;) {
    if (i < oldLines.length && oldLines[i] === newLines[j]) {
      lines.push(` ${oldLines[i]}`);
      i++;
      j++;
    } else if (j === newLines.length || (i < oldLines.length && commonLength(i + 1, j) >= commonLength(i, j + 1))) {
      lines.push(`-${oldLines[i]}`);
      i++;
    } else {
      lines.push(`+${newLines[j]}`);
      j++;
    }
  }
  return lines;
}
