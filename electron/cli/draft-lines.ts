import { printable } from '../../shared/text/printable.ts';

/**
 * Lines that a terminal shows until the result is complete.
 * @returns a function that replaces them, and with no lines removes them. It does nothing if the output is no terminal
 */
export function draftLines(stdout: NodeJS.WriteStream): (lines: readonly string[]) => void {
  let shown = 0;
  return (lines) => {
    if (!stdout.isTTY || process.env['TERM'] === 'dumb') return;
    // A line that wraps or scrolls away could not be replaced. A terminal without a size reports 0.
    const [rows, columns] = [stdout.rows || 24, stdout.columns || 80];
    const fitting = lines.slice(0, rows - 1).map((line) => `${printable(line).slice(0, columns - 1)}\n`);
    const erase = shown === 0 ? '' : `\r\x1b[${shown}A\x1b[J`;
    stdout.write(Buffer.from(`${erase}${fitting.join('')}`));
    shown = fitting.length;
  };
}
