import type { Engine } from '../../engines/engine.ts';

/** A command that was run in a lab. */
export interface ShellHistoryEntry {
  /** Milliseconds since 1970. Shell commands are only known to the second. */
  readonly at: number;
  /** The node in whose shell it was typed. Null for Quorate's own commands. */
  readonly node: string | null;
  readonly text: string;
}

/** Where root's shells store their history in Quorate's images. */
const historyFile = '/root/.bash_history';

/** Empty lines, and commands that are only about the shell itself. */
const ignoredCommands = /^(?:exit|logout|clear|history)?$/;

/**
 * Parses a bash history file, in which each command follows a timestamp line, e.g. `#1766277600`, then
 * `microovn status`. Lines before the first timestamp are skipped.
 */
export function parseBashHistory(text: string, node: string): readonly ShellHistoryEntry[] {
  const entries: { at: number; node: string; text: string }[] = [];
  for (const line of text.split('\n')) {
    const seconds = /^#(\d{9,11})$/.exec(line)?.[1];
    const current = entries.at(-1);
    if (seconds !== undefined) entries.push({ at: Number(seconds) * 1000, node, text: '' });
    // A command can have several lines.
    else if (current !== undefined) current.text += current.text === '' ? line : `\n${line}`;
  }
  return entries
    .map((entry) => ({ ...entry, text: entry.text.trim() }))
    .filter(({ text: typed }) => !ignoredCommands.test(typed));
}

/**
 * Reads the commands typed on all nodes of a lab, including stopped ones, from their history files.
 * @param since in milliseconds since 1970
 */
export async function readCommandsTypedSince(
  engine: Pick<Engine, 'list' | 'copyTailFrom'>,
  lab: string,
  since: number,
): Promise<readonly ShellHistoryEntry[]> {
  const { nodes } = await engine.list(lab);
  const reads = nodes.map(async ({ id, node }) => {
    const tail = await engine.copyTailFrom(id, historyFile, 4 * 2 ** 20);
    return tail === null ? [] : parseBashHistory(Buffer.from(tail.bytes).toString(), node);
  });
  // Round down, because times in the history have no fraction of a second.
  const sinceWholeSecondAt = Math.floor(since / 1000) * 1000;
  return (await Promise.all(reads)).flat().filter(({ at }) => at >= sinceWholeSecondAt);
}
