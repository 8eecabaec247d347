import type { Engine } from '../../engines/engine.ts';

/** Something that was done in a lab. */
export interface Deed {
  /** Milliseconds since 1970. Commands are known to the second. */
  readonly at: number;
  /** Null for Quorate's own commands. */
  readonly node: string | null;
  readonly text: string;
}

/** Where root's shells in our images keep their history. */
const historyFile = '/root/.bash_history';

/** Empty lines, and commands that are only about the shell itself. */
const ownCommands = /^(?:exit|logout|clear|history)?$/;

/**
 * Commands in a history file of bash, e.g. `#1766277600`, then `microovn status`. Lines without a time before them are
 * older.
 */
export function readHistory(text: string, node: string): readonly Deed[] {
  const deeds: { at: number; node: string; text: string }[] = [];
  for (const line of text.split('\n')) {
    const seconds = /^#(\d{9,11})$/.exec(line)?.[1];
    const current = deeds.at(-1);
    if (seconds !== undefined) deeds.push({ at: Number(seconds) * 1000, node, text: '' });
    // A command can have several lines.
    else if (current !== undefined) current.text += current.text === '' ? line : `\n${line}`;
  }
  return deeds
    .map((deed) => ({ ...deed, text: deed.text.trim() }))
    .filter(({ text: typed }) => !ownCommands.test(typed));
}

/** What was typed on all nodes of a lab, also on those that are stopped. @param since in milliseconds since 1970 */
export async function typedSince(
  engine: Pick<Engine, 'list' | 'copyEndFrom'>,
  lab: string,
  since: number,
): Promise<readonly Deed[]> {
  const { nodes } = await engine.list(lab);
  const read = nodes.map(async ({ id, node }) => {
    const end = await engine.copyEndFrom(id, historyFile, 4 * 2 ** 20);
    return end === null ? [] : readHistory(Buffer.from(end.bytes).toString(), node);
  });
  // Times in the history have no fraction of a second.
  const began = Math.floor(since / 1000) * 1000;
  return (await Promise.all(read)).flat().filter(({ at }) => at >= began);
}
