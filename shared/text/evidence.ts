import type { FileChange, NewLogLine } from '../model/evidence.ts';
import { formatRoughDuration } from './duration.ts';

/** The titles of the two kinds of evidence, in the app and on the command line. */
export const evidenceTitles = { newLogLines: 'New in the logs', changes: 'Changed since the deploy' } as const;

/** Says how often and when a kind of line was logged, e.g. `once at 14:02:11`, `12 times in 2 min until 14:02:11`. */
export function describeRepetition({ count, firstAt, lastAt }: NewLogLine): string {
  const time = new Date(lastAt).toLocaleTimeString('en-GB');
  if (count === 1) return `once at ${time}`;
  // Some logs only have whole seconds.
  return lastAt - firstAt < 1000
    ? `${count} times at ${time}`
    : `${count} times in ${formatRoughDuration(lastAt - firstAt)} until ${time}`;
}

/** Describes a change in a few words, e.g. `mode 0700 → 0770`, `folder removed`. Null for a change of lines. */
export function summariseChange({ what, before, after }: FileChange): string | null {
  if (what === 'lines') return null;
  if (what !== 'presence') return `${what} ${before ?? 'unknown'} → ${after ?? 'unknown'}`;
  if (after === null) return `${before ?? 'file'} removed`;
  return before === null ? `${after} added` : `${before} → ${after}`;
}

/** One line of a file that was removed (`-`) or added (`+`). */
export interface ChangedLine {
  readonly sign: '-' | '+';
  readonly text: string;
}

/** Lists the old and then the new lines of a change, as `diff` does. Empty for any other change than of lines. */
export function listChangedLines({ what, before, after }: FileChange): readonly ChangedLine[] {
  const toLines = (sign: ChangedLine['sign'], text: string | null) =>
    text?.split('\n').map((line) => ({ sign, text: line })) ?? [];
  return what === 'lines' ? [...toLines('-', before), ...toLines('+', after)] : [];
}
