import { printable } from '../../shared/text/printable.ts';
import { statOf } from '../lib/process-stat.ts';

/** DECSC and DECRC of xterm's control sequences. Counting rows would miss those that the user adds with Enter. */
const [saveCursor, restoreCursor] = ['\x1b7', '\x1b8'];

/**
 * Erases from the cursor's row down, in two parts: some terminals keep a screen that is erased at once in their
 * history.
 */
const eraseBelow = '\r\x1b[2K\x1b[C\x1b[J\r';

/** Free rows below the lines. The saved cursor does not move when the screen scrolls, so Enter must not scroll it. */
const spareRows = 3;

/** The terminals that show a draft, with its width. Each has one saved cursor, and so one draft. */
const withDraft = new Map<NodeJS.WriteStream, number>();

/**
 * The terminals whose draft has to stay: the shell has written below it, or its rows have moved away from the saved
 * cursor.
 */
const givenBack = new WeakSet<NodeJS.WriteStream>();

export const showsDrafts = (stdout: NodeJS.WriteStream): boolean =>
  stdout.isTTY &&
  process.env['TERM'] !== 'dumb' &&
  !givenBack.has(stdout) &&
  !(stdout === process.stdout && isInBackground());

/** Whether the terminal belongs to another group of processes, as after `quorate list &`. */
function isInBackground(): boolean {
  const stat = statOf('self');
  return stat !== null && stat.foregroundGroup !== -1 && stat.foregroundGroup !== stat.group;
}

/** Ctrl+Z. Without a listener, the second signal suspends the process. */
function onSuspend(): void {
  for (const stdout of withDraft.keys()) givenBack.add(stdout);
  withDraft.clear();
  process.off('SIGTSTP', onSuspend).kill(process.pid, 'SIGTSTP');
}

/**
 * Lines that a terminal shows until the result is complete.
 * @returns a function that replaces them, and with no lines removes them. It does nothing if the output is no terminal,
 *   or the shell has it
 */
export function draftLines(stdout: NodeJS.WriteStream): (lines: readonly string[]) => void {
  return (lines) => {
    // A terminal without a size reports 0.
    const [height, width] = [stdout.rows || 24, stdout.columns || 80];
    // A window that gets narrower wraps the rows again.
    if (width < (withDraft.get(stdout) ?? 0)) givenBack.add(stdout);
    if (!showsDrafts(stdout)) return;
    const row = new RegExp(`.{1,${width}}`, 'gu');
    // Rows that scroll away could not be replaced.
    const rows = lines.flatMap((line) => printable(line).match(row) ?? ['']).slice(0, height - 1);
    const room = Math.min(rows.length + spareRows, height - 1);
    const erase = withDraft.delete(stdout) ? `${restoreCursor}${eraseBelow}` : '';
    if (rows.length > 0) withDraft.set(stdout, Math.max(...rows.map(({ length }) => length)));
    if (!process.listeners('SIGTSTP').includes(onSuspend)) process.on('SIGTSTP', onSuspend);
    const draw = rows.length > 0 ? `${'\n'.repeat(room)}\x1b[${room}A${saveCursor}${rows.join('\n')}\n` : '';
    stdout.write(Buffer.from(`${erase}${draw}`));
  };
}
