import { escapeControlCharacters } from '../../shared/text/printable.ts';
import { readProcessStat } from '../lib/process-stat.ts';

/**
 * The xterm control sequences DECSC and DECRC, which mark the start of a draft and return to it. A draft is a block of
 * provisional lines that a terminal shows until a command's result is complete. Moving the cursor up by the draft's
 * height would not work, because the user can add rows by pressing Enter.
 */
const [saveCursor, restoreCursor] = ['\x1b7', '\x1b8'];

/**
 * Erases the cursor's row, and then the rest of the screen. Erasing both at once would make some terminals copy the
 * screen to their scrollback.
 */
const eraseBelow = '\r\x1b[2K\x1b[C\x1b[J\r';

/**
 * The number of free rows below the draft, so that pressing Enter does not scroll the screen. Scrolling would move the
 * draft away from the saved cursor.
 */
const spareRows = 3;

/**
 * The width in columns of the draft that each terminal shows. A terminal has one saved cursor, and so at most one
 * draft.
 */
const draftWidths = new Map<NodeJS.WriteStream, number>();

/**
 * The terminals whose draft must not be erased: the shell has written below it, or its rows have moved away from the
 * saved cursor.
 */
const abandonedTerminals = new WeakSet<NodeJS.WriteStream>();

/** Whether this stream is a terminal on which a draft (see {@link createDraftWriter}) can be drawn and erased. */
export const canShowDrafts = (stdout: NodeJS.WriteStream): boolean =>
  stdout.isTTY &&
  process.env['TERM'] !== 'dumb' &&
  !abandonedTerminals.has(stdout) &&
  !(stdout === process.stdout && isInBackground());

/** Whether another process group is in the terminal's foreground, as after `quorate list &`. */
function isInBackground(): boolean {
  const stat = readProcessStat('self');
  // A foreground group of -1 means that the process has no controlling terminal.
  return stat !== null && stat.foregroundGroup !== -1 && stat.foregroundGroup !== stat.processGroup;
}

/**
 * Handles Ctrl+Z: leaves all drafts on screen, then removes this listener and sends SIGTSTP again, which suspends the
 * process.
 */
function onSuspend(): void {
  for (const stdout of draftWidths.keys()) abandonedTerminals.add(stdout);
  draftWidths.clear();
  process.off('SIGTSTP', onSuspend).kill(process.pid, 'SIGTSTP');
}

/**
 * Creates a writer for a draft: provisional lines that a terminal shows until a command's result is complete. Each
 * write erases the previous draft, reserves rows for the new draft, saves the cursor at its start, and prints it.
 * @returns a function that replaces the draft, or erases it if given no lines. The function does nothing if stdout is
 *   not a terminal, or if the shell has taken the terminal back
 */
export function createDraftWriter(stdout: NodeJS.WriteStream): (lines: readonly string[]) => void {
  return (lines) => {
    // A terminal without a size reports 0.
    const [height, width] = [stdout.rows || 24, stdout.columns || 80];
    // A window that has become narrower than the draft rewraps its rows, so the saved cursor is no longer at its start.
    if (width < (draftWidths.get(stdout) ?? 0)) abandonedTerminals.add(stdout);
    if (!canShowDrafts(stdout)) return;
    // Splits a line into rows as wide as the terminal.
    const rowPattern = new RegExp(`.{1,${width}}`, 'gu');
    // Keep only the rows that fit on the screen, since rows that scroll away could not be replaced. An empty line is
    // one empty row.
    const rows = lines.flatMap((line) => escapeControlCharacters(line).match(rowPattern) ?? ['']).slice(0, height - 1);
    const reservedRows = Math.min(rows.length + spareRows, height - 1);
    const hadDraft = draftWidths.delete(stdout);
    const eraseSequence = hadDraft ? `${restoreCursor}${eraseBelow}` : '';
    if (rows.length > 0) draftWidths.set(stdout, Math.max(...rows.map(({ length }) => length)));
    if (!process.listeners('SIGTSTP').includes(onSuspend)) process.on('SIGTSTP', onSuspend);
    // Scroll to make space, and move the cursor back up (`ESC [ n A`).
    const reserveSequence = `${'\n'.repeat(reservedRows)}\x1b[${reservedRows}A`;
    const drawSequence = rows.length > 0 ? `${reserveSequence}${saveCursor}${rows.join('\n')}\n` : '';
    stdout.write(Buffer.from(`${eraseSequence}${drawSequence}`));
  };
}
