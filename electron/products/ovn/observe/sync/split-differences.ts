import { describeOvsdbRows, type RowDifference } from './row-lag.ts';
import type { OvsdbRowDigest } from './rows.ts';

/** Compares the replicas of a database on two nodes. */
interface PairwiseComparer {
  difference(source: string, replica: string): RowDifference | null;
}

/**
 * Describes how the active servers of a split brain differ: rows that exist on only one node, rows that are missing on
 * one, and rows with different contents, e.g. `Only on node-1: 1 row: Logical_Switch a.` Returns null while the rows of
 * a node are unknown.
 */
export function describeSplitDifferences(comparer: PairwiseComparer, nodes: readonly string[]): string | null {
  const pairs = nodes.flatMap((a, index) =>
    nodes.slice(index + 1).map((b) => ({ a, b, diff: comparer.difference(a, b) })),
  );
  if (pairs.length === 0 || pairs.some(({ diff }) => diff === null)) return null;
  /**
   * Returns the rows of `node` that are missing on `other`. A row is the same object in all comparisons, so rows can be
   * compared by identity.
   */
  const listMissingRows = (other: string, node: string): readonly OvsdbRowDigest[] =>
    pairs.flatMap(({ a, b, diff }) => {
      // `missing` has the rows that only `a` has, and `surplus` those that only `b` has.
      if (a === node && b === other) return diff?.missing ?? [];
      if (a === other && b === node) return diff?.surplus ?? [];
      return [];
    });
  // The rows of each node that all other nodes lack.
  const uniqueRowsByNode = new Map(
    nodes.map((node) => {
      const [first = [], ...remaining] = nodes
        .filter((other) => other !== node)
        .map((other) => listMissingRows(other, node));
      return [node, first.filter((row) => remaining.every((rows) => rows.includes(row)))];
    }),
  );
  // The rows that this node lacks although several others have them.
  const listSharedRowsMissingOn = (node: string) =>
    distinct(
      nodes.flatMap((other) =>
        listMissingRows(node, other).filter((row) => uniqueRowsByNode.get(other)?.includes(row) === false),
      ),
    );
  const changed = distinct(pairs.flatMap(({ diff }) => diff?.changed ?? []));
  const formatSection = (label: string, rows: readonly OvsdbRowDigest[]) =>
    rows.length === 0 ? [] : [`${label}: ${describeOvsdbRows(rows)}.`];
  const parts = [
    ...nodes.flatMap((node) => formatSection(`Only on ${node}`, uniqueRowsByNode.get(node) ?? [])),
    ...nodes.flatMap((node) => formatSection(`Missing on ${node}`, listSharedRowsMissingOn(node))),
    ...formatSection('Different', changed),
  ];
  return parts.length === 0 ? 'They still have the same rows.' : parts.join(' ');
}

/** Removes duplicates of a row that several replicas have, identifying it by its name or else its contents. */
function distinct(rows: readonly OvsdbRowDigest[]): readonly OvsdbRowDigest[] {
  return [...new Map(rows.map((row) => [`${row.table} ${row.name === '' ? row.digest : row.name}`, row])).values()];
}
