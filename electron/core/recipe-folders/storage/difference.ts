/** The number of unchanged lines shown before and after a change. */
const contextLines = 2;
/**
 * The maximum number of line pairs to compare. Beyond it, all lines between the first and the last change count as
 * changed.
 */
const maxLinePairs = 4_000_000;

/**
 * Computes a line diff of two texts with context, in the form of `ReviewedFile.difference`, for the review of a changed
 * recipe.
 */
export function diffLines(before: string, after: string): readonly string[] {
  const marked = markLines(before.split('\n'), after.split('\n'));
  const isShown = (index: number) =>
    marked.slice(Math.max(0, index - contextLines), index + contextLines + 1).some((line) => !line.startsWith(' '));
  const shown: string[] = [];
  let lineNumber = 1;
  for (const [index, line] of marked.entries()) {
    if (isShown(index)) shown.push(...(index > 0 && isShown(index - 1) ? [] : [`@ line ${lineNumber}`]), line);
    if (!line.startsWith('-')) lineNumber++;
  }
  return shown;
}

/**
 * Returns all lines of both texts, prefixed with `-` if removed, `+` if added, and a space if they are in the longest
 * common subsequence.
 */
function markLines(old: readonly string[], next: readonly string[]): readonly string[] {
  const shorter = Math.min(old.length, next.length);
  let [head, tail] = [0, 0];
  while (head < shorter && old[head] === next[head]) head++;
  while (head + tail < shorter && old.at(-1 - tail) === next.at(-1 - tail)) tail++;
  const [a, b] = [old.slice(head, old.length - tail), next.slice(head, next.length - tail)];
  const mark = (sign: string, lines: readonly string[]) => lines.map((line) => sign + line);
  const middle = a.length * b.length > maxLinePairs ? [...mark('-', a), ...mark('+', b)] : align(a, b);
  return [...mark(' ', old.slice(0, head)), ...middle, ...mark(' ', old.slice(old.length - tail))];
}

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
      lines.push(` ${a[i++]}`);
      j++;
    } else if (j === b.length || (i < a.length && common(i + 1, j) >= common(i, j + 1))) lines.push(`-${a[i++]}`);
    else lines.push(`+${b[j++]}`);
  }
  return lines;
}
