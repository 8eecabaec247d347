import { LabError } from '../../../../shared/errors.ts';

/** A row of an SQL result, by column name. */
export type SqlResultRow = Readonly<Record<string, string | number | null>>;

/**
 * Parses the response to `POST /internal/sql` (what `lxd sql` sends) into the rows of each statement, in the order of
 * the statements.
 * @param responseMetadata the payload of the response, which LXD calls `metadata`, e.g. `{"Results": [{"type":
 *   "select", "columns": ["id", "name"], "rows": [[1, "node-1"]], "rows_affected": 0}]}`. `rows` is null if there are
 *   none.
 * @throws LabError 'source/unreadable'
 */
export function parseSqlResults(responseMetadata: unknown): readonly (readonly SqlResultRow[])[] {
  const results =
    typeof responseMetadata === 'object' && responseMetadata !== null && 'Results' in responseMetadata
      ? responseMetadata.Results
      : null;
  if (!Array.isArray(results)) throw createFormatError(responseMetadata);
  return results.map((result: unknown) => {
    if (typeof result !== 'object' || result === null) throw createFormatError(responseMetadata);
    const { columns, rows } = result as { columns?: unknown; rows?: unknown };
    if (!Array.isArray(columns) || (rows !== null && !Array.isArray(rows))) throw createFormatError(responseMetadata);
    return (rows ?? []).map((row: unknown) => {
      if (!Array.isArray(row)) throw createFormatError(responseMetadata);
      return Object.fromEntries(columns.map((column, index) => [String(column), toCellValue(row[index])]));
    });
  });
}

/** Returns a cell as text, or an empty string for NULL. */
export function getCellText(row: SqlResultRow, column: string): string {
  return String(row[column] ?? '');
}

function toCellValue(cell: unknown): string | number | null {
  return typeof cell === 'string' || typeof cell === 'number' ? cell : null;
}

function createFormatError(responseMetadata: unknown): LabError {
  return new LabError('source/unreadable', 'The response to an SQL query has an unknown format.', {
    detail: JSON.stringify(responseMetadata),
  });
}
