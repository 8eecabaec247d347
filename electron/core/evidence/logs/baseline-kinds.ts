import type { LogLine } from '../../../../shared/model/logs.ts';
import type { Millis } from '../../../../shared/model/observed.ts';
import { parseLogLines } from '../../recipes/log-file.ts';
import { getKindKey } from './kind-tally.ts';
import type { NodeLogFile } from './node-files.ts';

/** How much of a log is read at once, and in all, to find the end of the deploy. */
const budgetBytes = { perRead: 256 * 2 ** 10, perFile: 2 * 2 ** 20 };

/**
 * Gives each line without a timestamp the time of the next line that has one, or else that of the file's last change.
 * A program prints such lines when it crashes, which can be long after the line before them.
 * @param lines of one log, in their order
 */
export function dateUntimedLines(lines: readonly LogLine[], changedAt: Millis): readonly LogLine[] {
  let nextAt = changedAt;
  return lines
    .toReversed()
    .map((line) => {
      if (line.untimed !== true) nextAt = line.at;
      return line.untimed === true ? { ...line, at: Math.max(line.at, nextAt) } : line;
    })
    .toReversed();
}

/** Reads the keys of the kinds of line that a log has from its beginning until `until`. */
export async function readKindsUntil({ log, size, changedAt, read }: NodeLogFile, until: Millis): Promise<Set<string>> {
  const keys = new Set<string>();
  let partialLine = '';
  for (let offset = 0; offset < Math.min(size, budgetBytes.perFile); offset += budgetBytes.perRead) {
    const text = partialLine + (await read(offset, Math.min(size, offset + budgetBytes.perRead)));
    const end = text.lastIndexOf('\n') + 1;
    partialLine = text.slice(end);
    const parsed = parseLogLines(text.slice(0, end), log, { node: '', previousLine: null, modifiedAt: changedAt });
    for (const line of dateUntimedLines(parsed, changedAt)) if (line.at <= until) keys.add(getKindKey(line));
    if ((parsed.at(-1)?.at ?? Infinity) > until) break;
  }
  return structuredClone(keys);
}
