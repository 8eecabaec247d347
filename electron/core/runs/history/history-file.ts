import { uptime } from 'node:os';
import * as v from 'valibot';
import { historyEntry, maxHistoryEntries, type HistoryEntry } from '../../../../shared/model/history.ts';
import { linesOf, parsed } from '../../../lib/state/state-file.ts';

/** A line of a lab's file. `pid` is the process that made the change. */
const storedEntry = v.object({ ...historyEntry.entries, version: v.literal(1), pid: v.number() });
type StoredEntry = v.InferOutput<typeof storedEntry>;

/** The entries of a file, oldest first. Skips lines that cannot be read. */
export function entriesOf(text: string | null): readonly HistoryEntry[] {
  return linesOf(text)
    .map(parsed)
    .filter((line) => v.is(storedEntry, line))
    .map((stored) => v.parse(historyEntry, isAbandoned(stored) ? interrupted(stored) : stored))
    .toSorted((a, b) => a.startedAt - b.startedAt);
}

/**
 * The text of a file with an entry of this process added or replaced. A deploy drops what is older, which belongs to an
 * earlier lab of this name. Lines of later versions stay.
 */
export function withEntry(text: string | null, entry: HistoryEntry): { text: string; isDamaged: boolean } {
  const lines = linesOf(text).map((line) => ({ line, value: parsed(line) }));
  const whole = lines.filter(({ value }) => value !== undefined);
  const others = whole.filter(({ value }) => {
    if (!v.is(storedEntry, value)) return true;
    return value.id === entry.id || entry.kind !== 'deploy' || value.startedAt >= entry.startedAt;
  });
  const before = others.find(({ value }) => v.is(storedEntry, value) && value.id === entry.id);
  const changes = others.filter((one) => one !== before && v.is(storedEntry, one.value) && one.value.kind !== 'deploy');
  const old = new Set(changes.slice(0, 1 - maxHistoryEntries));
  const own = JSON.stringify({ version: 1, pid: process.pid, ...entry } satisfies StoredEntry);
  // An entry keeps its line, which orders those that started in the same millisecond.
  const kept = others.filter((one) => !old.has(one)).map((one) => (one === before ? own : one.line));
  return {
    text: `${[...kept, ...(before === undefined ? [own] : [])].join('\n')}\n`,
    isDamaged: whole.length < lines.length,
  };
}

function isAbandoned({ state, pid, startedAt }: StoredEntry): boolean {
  if (state !== 'running' || pid === process.pid) return false;
  // After a restart of the machine, the number belongs to another process.
  if (startedAt < Date.now() - uptime() * 1000) return true;
  try {
    process.kill(pid, 0);
    return false;
  } catch {
    return true;
  }
}

const interrupted = (entry: StoredEntry): StoredEntry => ({
  ...entry,
  state: 'interrupted',
  rows: entry.rows.map((row) => (row.state === 'running' ? { ...row, state: 'interrupted' } : row)),
});
