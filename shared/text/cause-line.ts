/**
 * What the runtimes of Go, Rust, Java and Node print before the frames of a stack. Python prints its error after them.
 */
const beforeFrames = /^(?:panic: |fatal error: |thread '.*' panicked|Exception in thread |Caused by: |\w*Error: )/;

/** A line of a stack. */
const frame = /^\s|^goroutine \d|^created by |^[\w./*()-]+\(.*\)$|^Node\.js v|^note: run with /;

/** What psql prints after its error: a place in the statement, or a hint. */
const pointer = /^LINE \d+: |^\s*\^$|^password retrieved from file |^\s+Is the server running /;

/**
 * The index of the line that says why a program has ended: its last one, or the one before a stack at its end. -1
 * without any.
 */
export function causeIndex(lines: readonly string[]): number {
  const last = lines.length - 1;
  if (!frame.test(lines[last] ?? '')) return last;
  const cause = lines.findLastIndex((line) => beforeFrames.test(line));
  return cause < 0 ? last : cause;
}

/** That line of an output. Empty if there is none. */
export function causeLine(output: string): string {
  const lines = output.split('\n').filter((line) => line.trim() !== '' && !pointer.test(line));
  return lines[causeIndex(lines)]?.trim() ?? '';
}
