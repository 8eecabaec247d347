import { LabError } from '../../../../shared/errors.ts';
import { stringMap } from '../../../../shared/ovsdb/rows.ts';
import type { Json } from '../../../../shared/ovsdb/session.ts';

/**
 * The canary's rows are in table `DNS` of OVN_Northbound (ovn-nb(5)), and are found by their `external_ids`.
 * It is a root table, so its rows stay even if nothing refers to them. northd only passes on rows that a logical
 * switch refers to, so nothing reaches the Southbound database or a chassis. Also, none of the product's lists shows
 * this table.
 */
const table = 'DNS';
const key = 'quorate-canary';

const ids = (series: string, n: string): Json => [
  'map',
  [
    [key, series],
    ['n', n],
  ],
];
const mark = 'mark';
const having = (...entries: readonly (readonly [string, string])[]): Json => [
  ['external_ids', 'includes', ['map', entries]],
];

export const insertMark = (series: string): Json => ({ op: 'insert', table, row: { external_ids: ids(series, mark) } });

/** One write. Refused with `timed out` if the mark does not exist. */
export const writeRow = (series: string, n: number): readonly Json[] => [
  {
    op: 'wait',
    table,
    timeout: 0,
    where: having([key, series], ['n', mark]),
    columns: ['external_ids'],
    until: '!=',
    rows: [],
  },
  { op: 'insert', table, row: { external_ids: ids(series, String(n)) } },
];

/** Finds the row of a write. */
export const seekRow = (series: string, n: number): Json => ({
  op: 'select',
  table,
  where: having([key, series], ['n', String(n)]),
  columns: ['_uuid'],
});

export const selectAll = (): Json => ({ op: 'select', table, where: [], columns: ['external_ids'] });

export const deleteRows = (series: string): Json => ({ op: 'delete', table, where: having([key, series]) });

/** The rows of a `select`. */
export function rowsIn(result: Json | undefined): readonly { readonly external_ids?: Json }[] {
  return (result as { rows?: readonly { external_ids?: Json }[] } | undefined)?.rows ?? [];
}

/** The series and number of each of the canary's rows. @param result of {@link selectAll} */
export const recordsIn = (result: Json | undefined) =>
  rowsIn(result).flatMap((row) => {
    const entries = stringMap(row.external_ids);
    const series = entries.get(key);
    return series === undefined ? [] : [[series, entries.get('n')] as const];
  });

/** Whether a row of any table is one of the canary's. */
export const isCanaryRow = (inTable: string, row: { readonly external_ids?: unknown }): boolean =>
  inTable === table && stringMap(row.external_ids as Json | undefined).has(key);

/**
 * The results of a transaction (RFC 7047 section 4.1.3).
 * @throws LabError 'source/unreadable' with the server's message if it refused one
 */
export function resultsOf(answer: Json): readonly Json[] {
  const results = Array.isArray(answer) ? (answer as readonly Json[]) : [];
  for (const result of results) {
    const { error, details } = (result ?? {}) as { error?: Json; details?: Json };
    if (typeof error !== 'string') continue;
    throw new LabError('source/unreadable', typeof details === 'string' ? `${error}: ${details}` : error, {
      detail: error,
    });
  }
  return results;
}

/** Whether a write failed because the server does not have the mark. */
export function isMarkMissing(error: unknown): boolean {
  return error instanceof LabError && error.detail === 'timed out';
}
