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
  const [a, b] = [oldLines.slice(head, oldLines.length - tail), newLines.slice(head, newLines.length - tail)];
  const mark = (sign: string, lines: readonly string[]) => lines.map((line) => sign + line);
  const middle = a.length * b.length > maxLinePairs ? [...mark('-', a), ...mark('+', b)] : align(a, b);
  return [...mark(' ', oldLines.slice(0, head)), ...middle, ...mark(' ', oldLines.slice(oldLines.length - tail))];
}

/**
 * Marks the lines of the old text `a` and the new text `b`, with the usual table for the longest common subsequence.
 */
function align(a: readonly string[], b: readonly string[]): readonly string[] {
  const table = new Uint16Array((a.length + 1) * (b.length + 1));
  /** The length of the longest common subsequence of `a` from line `i` and `b` from line `j`. */
  const common = (i: number, j: number) => table[i * (b.length + 1) + j] ?? 0;
  for (let i = a.length - 1; i >= 0; i--)
    for (let j = b.length - 1; j >= 0; j--)
      table[i * (b.length + 1) + j] =
        a[i] === b[j] ? common(i + 1, j + 1) + 1 : Math.max(common(i + 1, j), common(i, j + 1));
  const lines: string[] = [];
  for (let [i, j] = [0, 0]; i < a.length || j < b.length;) {
    if (i < a.length && a[i] === b[j]) {
      lines.push(` ${a[i]}`);
      i++;
      j++;
    } else if (j === b.length || (i < a.length && common(i + 1, j) >= common(i, j + 1))) {
      lines.push(`-${a[i]}`);
      i++;
    } else {
      lines.push(`+${b[j]}`);
      j++;
    }
  }
  return lines;
}
