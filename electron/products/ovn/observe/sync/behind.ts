import type { Millis } from '../../../../../shared/model/observed.ts';
import type { KnownRow, Rows } from './rows.ts';

/**
 * Milliseconds that a row must differ before it counts, because two servers do not send their changes at the same time.
 */
const settle = 300;
/** Milliseconds after which a row that still differs means that the copy does not keep up. */
const catchUp = 3000;

/** How a copy differs from its source. */
export interface RowDifference {
  readonly missing: readonly KnownRow[];
  readonly changed: readonly KnownRow[];
  readonly surplus: readonly KnownRow[];
}

/** @param exclude tables that are not replicated, e.g. `OVN_Northbound:Address_Set` */
export function difference(source: Rows, copy: Rows, exclude: readonly string[] = []): RowDifference {
  const excluded = tableNames(exclude);
  const select = (rows: Rows, matches: (uuid: string, row: KnownRow) => boolean) =>
    [...rows].filter(([uuid, row]) => !excluded.has(row.table) && matches(uuid, row)).map(([, row]) => row);
  return {
    missing: select(source, (uuid) => !copy.has(uuid)),
    changed: select(source, (uuid, row) => copy.has(uuid) && copy.get(uuid)?.digest !== row.digest),
    surplus: select(copy, (uuid) => !source.has(uuid)),
  };
}

/**
 * Measures how many rows a backup is behind. A row counts after it has been missing or different for {@link settle} ms.
 */
export class Behind {
  #since = new Map<string, Millis>();

  /**
   * @param exclude tables that are not replicated
   * @returns the number of rows, and whether other rows differ that do not count yet: then call this again soon
   */
  of(
    source: Rows,
    copy: Rows,
    exclude: readonly string[],
    now: Millis,
  ): { readonly rows: number; readonly lagging: number; readonly young: boolean } {
    const excluded = tableNames(exclude);
    const since = new Map<string, Millis>();
    const note = (key: string) => since.set(key, this.#since.get(key) ?? now);
    for (const [uuid, row] of source)
      if (!excluded.has(row.table) && copy.get(uuid)?.digest !== row.digest) note(`${uuid} ${row.digest}`);
    for (const [uuid, row] of copy) if (!excluded.has(row.table) && !source.has(uuid)) note(uuid);
    this.#since = since;
    const older = (than: number) => [...since.values()].filter((at) => now - at >= than).length;
    const lagging = older(catchUp);
    return { rows: older(settle), lagging, young: lagging < since.size };
  }
}

/**
 * Rows in words, e.g. `2 rows: Logical_Switch sw-a, Port_Group pg`. Rows with a name come first.
 * @param most how many are listed
 */
export function rowWords(rows: readonly KnownRow[], most = 3): string {
  const named = rows.toSorted((a, b) => Number(b.name !== '') - Number(a.name !== '')).slice(0, most);
  const words = named.map(({ table, name }) => (name === '' ? table : `${table} ${name}`));
  const more = rows.length - named.length;
  return `${rows.length} ${rows.length === 1 ? 'row' : 'rows'}: ${words.join(', ')}${more > 0 ? ` and ${more} more` : ''}`;
}

/** `Address_Set` for `OVN_Northbound:Address_Set`. */
function tableNames(exclude: readonly string[]): ReadonlySet<string | undefined> {
  return new Set(exclude.map((table) => table.split(':').at(-1)));
}
