/** A header and rows with the same number of cells. */
export interface TextTable {
  readonly header: readonly string[];
  readonly rows: readonly (readonly string[])[];
}

/**
 * Formats a table with a frame of `+`, `-` and `|`, a centred header (an extra space goes to the right),
 * left-aligned cells, and a line after every row.
 */
export function formatFramedTable(table: TextTable): string {
  const widths = columnWidths(table);
  const horizontalRule = `+${widths.map((width) => '-'.repeat(width + 2)).join('+')}+\n`;
  const line = (cells: readonly string[]) => `| ${cells.join(' | ')} |\n`;
  const rows = table.rows.map(
    (row) => line(row.map((cell, column) => alignLeft(cell, widths[column] ?? 0))) + horizontalRule,
  );
  return (
    horizontalRule +
    line(table.header.map((cell, column) => centre(cell, widths[column] ?? 0))) +
    horizontalRule +
    rows.join('')
  );
}

/** Formats a table without lines, with two spaces before, between and after the columns. */
export function formatCompactTable(table: TextTable): string {
  const widths = columnWidths(table);
  const line = (cells: readonly string[]) => `  ${cells.join('  ')}  \n`;
  return (
    line(table.header.map((cell, column) => centre(cell, widths[column] ?? 0))) +
    table.rows.map((row) => line(row.map((cell, column) => alignLeft(cell, widths[column] ?? 0)))).join('')
  );
}

/** Formats the rows as CSV (RFC 4180) without header, with `\n` as in Go. */
export function formatCsvTable(table: TextTable): string {
  // Like Go, this also quotes leading white space and `\.`, which is PostgreSQL's end-of-data marker.
  const formatField = (text: string) =>
    /[",\r\n]|^[ \t]/.test(text) || text === '\\.' ? `"${text.replaceAll('"', '""')}"` : text;
  return table.rows.map((row) => `${row.map(formatField).join(',')}\n`).join('');
}

function columnWidths(table: TextTable): number[] {
  return table.header.map((title, column) =>
    Math.max(countCharacters(title), ...table.rows.map((row) => countCharacters(row[column] ?? ''))),
  );
}

function countCharacters(text: string): number {
  return [...text].length;
}

function alignLeft(text: string, columnWidth: number): string {
  return text + ' '.repeat(columnWidth - countCharacters(text));
}

function centre(text: string, columnWidth: number): string {
  const gap = columnWidth - countCharacters(text);
  return ' '.repeat(Math.floor(gap / 2)) + text + ' '.repeat(Math.ceil(gap / 2));
}
