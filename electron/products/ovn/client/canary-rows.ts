import { LabError } from '../../../../shared/errors.ts';
import { readMapColumn } from '../../../../shared/ovsdb/rows.ts';
import type { Json } from '../../../../shared/ovsdb/session.ts';

/**
 * The table of the Northbound (ovn-nb(5)) in which the canary writes. Its `external_ids` identify each row. The table
 * is chosen so that the rows disturb nothing:
 * - `DNS` is a root table, so its rows stay even if nothing refers to them.
 * - northd only passes on rows that a logical switch refers to, so nothing reaches the Southbound or a chassis.
 * - None of the product's lists shows this table.
 */
const canaryTable = 'DNS';
// The two keys in a row's `external_ids`.
const seriesKey = 'quorate-canary';
const writeNumberKey = 'n';

const buildExternalIds = (series: string, writeNumber: string): Json => [
  'map',
  [
    [seriesKey, series],
    [writeNumberKey, writeNumber],
  ],
];
/** What the marker row of a series has in place of a write number. */
const markerLabel = 'mark';
const whereExternalIdsInclude = (...entries: readonly (readonly [string, string])[]): Json => [
  ['external_ids', 'includes', ['map', entries]],
];

/**
 * Builds the operation that inserts the marker row of a series. Writes of the series only succeed while that row
 * exists.
 */
export const insertSeriesMarker = (series: string): Json => ({
  op: 'insert',
  table: canaryTable,
  row: { external_ids: buildExternalIds(series, markerLabel) },
});

/**
 * Builds the operations of one write of a series. The server refuses them with `timed out` if the series' marker row
 * does not exist.
 */
export const insertCanaryRow = (series: string, writeNumber: number): readonly Json[] => [
  // A `wait` with the timeout 0 is an assertion. This one fails if no row matches the marker.
  {
    op: 'wait',
    table: canaryTable,
    timeout: 0,
    where: whereExternalIdsInclude([seriesKey, series], [writeNumberKey, markerLabel]),
    columns: ['external_ids'],
    until: '!=',
    rows: [],
  },
  { op: 'insert', table: canaryTable, row: { external_ids: buildExternalIds(series, String(writeNumber)) } },
];

/** Builds the operation that selects the row of one write. */
export const selectCanaryRow = (series: string, writeNumber: number): Json => ({
  op: 'select',
  table: canaryTable,
  where: whereExternalIdsInclude([seriesKey, series], [writeNumberKey, String(writeNumber)]),
  columns: ['_uuid'],
});

export const selectCanaryTable = (): Json => ({
  op: 'select',
  table: canaryTable,
  where: [],
  columns: ['external_ids'],
});

/** Builds the operation that deletes all rows of a series, including its marker. */
export const deleteSeriesRows = (series: string): Json => ({
  op: 'delete',
  table: canaryTable,
  where: whereExternalIdsInclude([seriesKey, series]),
});

/** Returns the rows in the result of a `select`. */
export function getSelectedRows(result: Json | undefined): readonly { readonly external_ids?: Json }[] {
  return (result as { rows?: readonly { external_ids?: Json }[] } | undefined)?.rows ?? [];
}

/** Returns the series and write number of each canary row. @param result the result of {@link selectCanaryTable} */
export const parseCanaryRecords = (result: Json | undefined) =>
  getSelectedRows(result).flatMap((row) => {
    const entries = readMapColumn(row.external_ids);
    const series = entries.get(seriesKey);
    return series === undefined ? [] : [[series, entries.get(writeNumberKey)] as const];
  });

/** Whether a row of any table is one of the canary's. */
export const isCanaryRow = (tableName: string, row: { readonly external_ids?: unknown }): boolean =>
  tableName === canaryTable && readMapColumn(row.external_ids as Json | undefined).has(seriesKey);

/**
 * Returns the results of a transaction's operations (RFC 7047 section 4.1.3).
 * @throws LabError 'source/unreadable' with the server's message if it refused an operation
 */
export function parseTransactResults(response: Json): readonly Json[] {
  const results = Array.isArray(response) ? (response as readonly Json[]) : [];
  for (const result of results) {
    const { error, details } = (result ?? {}) as { error?: Json; details?: Json };
    if (typeof error !== 'string') continue;
    throw new LabError('source/unreadable', typeof details === 'string' ? `${error}: ${details}` : error, {
      detail: error,
    });
  }
  return results;
}

/** Whether a write failed because the server does not have the series' marker row. */
export function isSeriesMarkerMissing(error: unknown): boolean {
  return error instanceof LabError && error.detail === 'timed out';
}
