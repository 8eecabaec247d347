/**
 * Matches the error line that the runtimes of Go, Rust, Java and Node print before a stack trace. Python prints its
 * error after it.
 */
const errorLinePattern = /^(?:panic: |fatal error: |thread '.*' panicked|Exception in thread |Caused by: |\w*Error: )/;

/** Matches a line of a stack trace. */
const stackFramePattern = /^\s|^goroutine \d|^created by |^[\w./*()-]+\(.*\)$|^Node\.js v|^note: run with /;

/** Matches what psql prints after its error: a position in the statement, or a hint. */
const clientHintPattern = /^LINE \d+: |^\s*\^$|^password retrieved from file |^\s+Is the server running /;

/**
 * Returns the index of the line that says why a program has failed. That is the last line, unless the output ends in a
 * stack trace: then it is the error line before the trace. -1 if there are no lines.
 */
export function findCauseLineIndex(lines: readonly string[]): number {
  const last = lines.length - 1;
  if (!stackFramePattern.test(lines[last] ?? '')) return last;
  const cause = lines.findLastIndex((line) => errorLinePattern.test(line));
  return cause < 0 ? last : cause;
}

/** Extracts from a program's output the line that says why it has failed. Empty if there is none. */
export function findCauseLine(output: string): string {
  const lines = output.split('\n').filter((line) => line.trim() !== '' && !clientHintPattern.test(line));
  return lines[findCauseLineIndex(lines)]?.trim() ?? '';
}
