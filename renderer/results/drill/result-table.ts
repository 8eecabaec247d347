import type { StoredDrill } from '../../../shared/model/drill.ts';
import { formatPreciseDuration } from '../../lib/format.ts';
import { resultWords } from '../words.ts';

const words = resultWords.drill.gap;

/** Formats a duration of a drill's result, or a dash if it is missing, as some are in results from earlier versions. */
export const formatDrillTime = (ms: number | null | undefined): string =>
  ms == null ? resultWords.noValue : formatPreciseDuration(ms);

/** Formats how long writes stopped, which is the number on the drill's stopwatch. */
export function formatWriteGap({ outcome, gap: gapMs, write: firstWriteAfterFaultMs }: StoredDrill): string {
  if (outcome === 'uninterrupted') return words.noneFailed;
  return firstWriteAfterFaultMs === null ? words.neverResumed : formatDrillTime(gapMs);
}

/** The columns of the CSV file: each column's heading, and the function that reads its value from a drill. */
const columns: readonly (readonly [string, (drill: StoredDrill) => string | number | boolean | null | undefined])[] = [
  ['time', ({ at }) => new Date(at).toISOString()],
  ['lab', ({ lab }) => lab],
  ['recipe', ({ recipe }) => recipe],
  ['way', ({ way }) => way],
  ['fault', ({ fault }) => fault],
  ['node', ({ node }) => node],
  ['was_leader', ({ led }) => led],
  ['outcome', ({ outcome }) => outcome],
  ['new_leader_ms', ({ leader }) => leader],
  ['first_write_ms', ({ write }) => write],
  ['no_writes_ms', ({ gap }) => gap],
  ['lost_writes', ({ lost }) => lost],
];

/** Formats drills as CSV (RFC 4180). Unknown values are empty. */
export function formatDrillsCsv(drills: readonly StoredDrill[]): string {
  const quoteField = (text: string) => (/[",\r\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text);
  const rows = drills.map((drill) => columns.map(([, getValue]) => quoteField(String(getValue(drill) ?? ''))));
  return [columns.map(([name]) => name), ...rows].map((row) => `${row.join(',')}\r\n`).join('');
}
