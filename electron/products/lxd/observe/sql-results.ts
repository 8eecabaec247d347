import { LabError } from '../../../../shared/errors.ts';

/** A row of an SQL result, by column name. Columns that the database does not have are missing. */
export type SqlResultRow = Readonly<Record<string, string | number | null>>;

/**
 * Parses the response to `POST /internal/sql` (what `lxd sql` sends) into the rows of each statement, in the order of
 * the statements.
 * @param metadata e.g. `{"Results": [{"type": "select", "columns": ["id", "name"], "rows": [[1, "node-1"]],
 *   "rows_affected": 0}]}`; `rows` is null if there are none
 * @throws LabError 'source/unreadable'
 */
export function parseSqlResults(metadata: unknown): readonly (readonly SqlResultRow[])[] {
  const results = typeof metadata === 'object' && metadata !== null && 'Results' in metadata ? metadata.Results : null;
  if (!Array.isArray(results)) throw createFormatError(metadata);
  return results.map((result: unknown) => {
    if (typeof result !== 'object' || result === null) throw createFormatError(metadata);
    const { columns, rows } = result as { columns?: unknown; rows?: unknown };
    if (!Array.isArray(columns) || (rows !== null && !Array.isArray(rows))) throw createFormatError(metadata);
    return (rows ?? []).map((row: unknown) => {
      if (!Array.isArray(row)) throw createFormatError(metadata);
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

function createFormatError(metadata: unknown): LabError {
  return new LabError('source/unreadable', 'The response to an SQL query has an unknown format.', {
    detail: JSON.stringify(metadata),
  });
}
