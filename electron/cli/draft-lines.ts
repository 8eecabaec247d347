import { printable } from '../../shared/text/printable.ts';

/** Goes up by a row, and erases it. Some terminals keep a screen that is erased at once in their history. */
const eraseRow = '\x1b[A\x1b[2K';

/**
 * Lines that a terminal shows until the result is complete.
 * @returns a function that replaces them, and with no lines removes them. It does nothing if the output is no terminal
 */
export function draftLines(stdout: NodeJS.WriteStream): (lines: readonly string[]) => void {
  let shown = 0;
  return (lines) => {
    if (!stdout.isTTY || process.env['TERM'] === 'dumb') return;
    // A terminal without a size reports 0.
    const [height, width] = [stdout.rows || 24, stdout.columns || 80];
    const row = new RegExp(`.{1,${width}}`, 'gu');
    // Rows that scroll away could not be replaced.
    const rows = lines.flatMap((line) => printable(line).match(row) ?? ['']).slice(0, height - 1);
    const erase = shown === 0 ? '' : `\r${eraseRow.repeat(shown)}`;
    stdout.write(Buffer.from(`${erase}${rows.map((one) => `${one}\n`).join('')}`));
    shown = rows.length;
  };
}
