import { rowWords, type RowDifference } from './behind.ts';
import type { KnownRow } from './rows.ts';

/** Copies that can be compared in pairs. */
interface Copies {
  difference(source: string, copy: string): RowDifference | null;
}

/**
 * How several active copies of a database differ: rows that exist on only one node, rows that are missing on one, and
 * rows with different contents, e.g. `Only on node-1: 1 row: Logical_Switch a.` Null while a copy is unknown.
 */
export function splitWords(copies: Copies, nodes: readonly string[]): string | null {
  const pairs = nodes.flatMap((a, index) =>
    nodes.slice(index + 1).map((b) => ({ a, b, found: copies.difference(a, b) })),
  );
  if (pairs.length === 0 || pairs.some(({ found }) => found === null)) return null;
  /** Rows of one copy that are missing in another. A row is the same object in all comparisons. */
  const missingIn = (other: string, own: string): readonly KnownRow[] =>
    pairs.flatMap(({ a, b, found }) =>
      a === own && b === other ? (found?.missing ?? []) : a === other && b === own ? (found?.surplus ?? []) : [],
    );
  const unique = new Map(
    nodes.map((own) => {
      const [first = [], ...rest] = nodes.filter((other) => other !== own).map((other) => missingIn(other, own));
      return [own, first.filter((row) => rest.every((rows) => rows.includes(row)))];
    }),
  );
  const missingOn = (own: string) =>
    distinct(
      nodes.flatMap((other) => missingIn(own, other).filter((row) => unique.get(other)?.includes(row) === false)),
    );
  const changed = distinct(pairs.flatMap(({ found }) => found?.changed ?? []));
  const part = (words: string, rows: readonly KnownRow[]) =>
    rows.length === 0 ? [] : [`${words}: ${rowWords(rows)}.`];
  const parts = [
    ...nodes.flatMap((own) => part(`Only on ${own}`, unique.get(own) ?? [])),
    ...nodes.flatMap((own) => part(`Missing on ${own}`, missingOn(own))),
    ...part('Different', changed),
  ];
  return parts.length === 0 ? 'They still have the same rows.' : parts.join(' ');
}

/** Counts a row that several copies have once, by its name or its contents. */
function distinct(rows: readonly KnownRow[]): readonly KnownRow[] {
  return [...new Map(rows.map((row) => [`${row.table} ${row.name === '' ? row.digest : row.name}`, row])).values()];
}
