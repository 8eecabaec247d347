import { LabError } from '../../../../shared/errors.ts';
import { stringMap } from '../../../../shared/ovsdb/rows.ts';
import type { Json } from '../../../../shared/ovsdb/session.ts';

/**
 * The canary's rows are in table `DNS` of OVN_Northbound (ovn-nb(5)), and are found by their `external_ids`.
 * - Why this table: it is a root table, so its rows stay even if nothing refers to them. northd only passes on
 * rows that a logical
 * switch refers to, so nothing reaches the Southbound database or a chassis. Rows of `Address_Set` would. Also,
 * none of the
 * product's lists shows this table.
 * - Why one row per write and not a counter: so that we can say which writes were lost.
 * - A write is only accepted if another row, the mark, exists. The drill removes the mark at its end, so that a
 * paused server which resumes
 * later refuses the writes that are still in its input.
 */
const table = 'DNS';
const key = 'quorate-canary';

const ids = (drill: string, n: string): Json => [
  'map',
  [
    [key, drill],
    ['n', n],
  ],
];
const mark = 'mark';
const having = (...entries: readonly (readonly [string, string])[]): Json => [
  ['external_ids', 'includes', ['map', entries]],
];

export const insertMark = (drill: string): Json => ({ op: 'insert', table, row: { external_ids: ids(drill, mark) } });

/** One write. Refused with `timed out` if the mark does not exist. */
export const writeRow = (drill: string, n: number): readonly Json[] => [
  {
    op: 'wait',
    table,
    timeout: 0,
    where: having([key, drill], ['n', mark]),
    columns: ['external_ids'],
    until: '!=',
    rows: [],
  },
  { op: 'insert', table, row: { external_ids: ids(drill, String(n)) } },
];

/** Finds the row of a write. */
export const seekRow = (drill: string, n: number): Json => ({
  op: 'select',
  table,
  where: having([key, drill], ['n', String(n)]),
  columns: ['_uuid'],
});

export const selectAll = (): Json => ({ op: 'select', table, where: [], columns: ['external_ids'] });

export const deleteRows = (drill: string): Json => ({ op: 'delete', table, where: having([key, drill]) });

/** The numbers of the writes found, by drill. @param rows of {@link selectAll} */
export function readRows(rows: Json): ReadonlyMap<string, ReadonlySet<number>> {
  const found = new Map<string, Set<number>>();
  for (const row of Array.isArray(rows) ? (rows as readonly Json[]) : []) {
    const entries = stringMap((row as { external_ids?: Json }).external_ids);
    const drill = entries.get(key);
    if (drill === undefined) continue;
    const numbers = found.get(drill) ?? new Set();
    found.set(drill, numbers);
    const n = Number(entries.get('n'));
    if (Number.isInteger(n)) numbers.add(n);
  }
  return found;
}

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
