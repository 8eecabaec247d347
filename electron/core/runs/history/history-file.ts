import { uptime } from 'node:os';
import * as v from 'valibot';
import {
  historyEntry,
  maxHistoryEntries,
  type HistoryEntry,
  type PowerChange,
} from '../../../../shared/model/history.ts';
import { splitNonEmptyLines, tryParseJson } from '../../../lib/state/state-file.ts';
import { labelKeys } from '../../../engines/labels.ts';
import { maskPasswords } from '../../../lib/secrets/mask-passwords.ts';

/** One line of a lab's history file (JSON Lines). `pid` is the process that made the change. */
const storedEntrySchema = v.object({ ...historyEntry.entries, version: v.literal(1), pid: v.number() });
type StoredEntry = v.InferOutput<typeof storedEntrySchema>;

/**
 * Parses a history file into its entries, oldest first. Unreadable lines are skipped, and a running entry whose process
 * has exited is reported as interrupted.
 */
export function parseHistoryFile(text: string | null): readonly HistoryEntry[] {
  return splitNonEmptyLines(text)
    .map(tryParseJson)
    .filter((line) => v.is(storedEntrySchema, line))
    .map((stored) => v.parse(historyEntry, isAbandoned(stored) ? markInterrupted(stored) : stored))
    .map((entry) => ({ ...entry, powerChanges: entry.powerChanges ?? derivePowerChanges(entry) }))
    .map((entry) => ({ ...entry, rows: entry.rows.map((row) => ({ ...row, lines: row.lines.map(maskLabels) })) }))
    .toSorted((a, b) => a.startedAt - b.startedAt);
}

/** Releases up to 0.6.0 stored the commands that create a lab with the passwords of its settings in a label. */
const maskLabels = (line: string): string => (line.includes(labelKeys.request) ? maskPasswords(line) : line);

/**
 * Returns the text of a history file with an entry of this process added or replaced.
 * - A deploy drops all older entries, since they belong to an earlier lab of the same name.
 * - The oldest entries beyond `maxHistoryEntries` are dropped.
 * - Lines written by later versions of Quorate are preserved.
 * - Lines that are not JSON are dropped, and `isDamaged` reports that.
 */
export function upsertHistoryEntry(text: string | null, entry: HistoryEntry): { text: string; isDamaged: boolean } {
  const lines = splitNonEmptyLines(text).map((line) => ({ line, value: tryParseJson(line) }));
  const readableLines = lines.filter(({ value }) => value !== undefined);
  const linesOfThisLab = readableLines.filter(({ value }) => {
    if (!v.is(storedEntrySchema, value)) return true; // Written by a later version.
    const isFromEarlierLab = entry.kind === 'deploy' && value.id !== entry.id && value.startedAt < entry.startedAt;
    return !isFromEarlierLab;
  });
  const lineToReplace = linesOfThisLab.find(({ value }) => v.is(storedEntrySchema, value) && value.id === entry.id);
  const droppableLines = linesOfThisLab.filter(
    (parsedLine) =>
      parsedLine !== lineToReplace && v.is(storedEntrySchema, parsedLine.value) && parsedLine.value.kind !== 'deploy',
  );
  // The deploy is never dropped. Of the other entries, the newest stay, with one place left for `entry`.
  const retainedCount = maxHistoryEntries - 1;
  const linesOverLimit = new Set(droppableLines.slice(0, -retainedCount));
  const newLine = JSON.stringify({ version: 1, pid: process.pid, ...entry } satisfies StoredEntry);
  // An updated entry keeps its position, which orders entries that started in the same millisecond.
  const keptLines = linesOfThisLab
    .filter((parsedLine) => !linesOverLimit.has(parsedLine))
    .map((parsedLine) => (parsedLine === lineToReplace ? newLine : parsedLine.line));
  const allLines = lineToReplace === undefined ? [...keptLines, newLine] : keptLines;
  return { text: `${allLines.join('\n')}\n`, isDamaged: readableLines.length < lines.length };
}

/**
 * Migrates an entry of a release that stored no `powerChanges`, by reading them from the commands that it showed, e.g.
 * `docker stop -t 10 a-node-1`.
 */
function derivePowerChanges({ rows }: HistoryEntry): PowerChange[] {
  return rows
    .filter(({ on, state }) => on === 'engine' && state === 'done')
    .flatMap(({ lines }) => lines)
    .flatMap((line) => {
      const [, verb, name] = / (start|restart|stop|kill) (?:.* )?(\S+)$/.exec(line) ?? [];
      return name === undefined ? [] : [{ name, isOn: verb === 'start' || verb === 'restart' }];
    });
}

/** Whether an entry is still marked as running although its process has exited. */
function isAbandoned({ state, pid, startedAt }: StoredEntry): boolean {
  if (state !== 'running' || pid === process.pid) return false;
  // If the machine has rebooted since, the pid may belong to another process.
  const bootedAt = Date.now() - uptime() * 1000;
  if (startedAt < bootedAt) return true;
  try {
    process.kill(pid, 0); // Signal 0 only tests whether the process exists.
    return false;
  } catch {
    return true;
  }
}

const markInterrupted = (entry: StoredEntry): StoredEntry => ({
  ...entry,
  state: 'interrupted',
  rows: entry.rows.map((row) => (row.state === 'running' ? { ...row, state: 'interrupted' } : row)),
});
