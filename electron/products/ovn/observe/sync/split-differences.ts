import { describeOvsdbRows, type RowDifference } from './row-lag.ts';
import type { OvsdbRowDigest } from './rows.ts';

/** Compares the replicas of a database on two nodes. */
interface PairwiseComparer {
  getRowDifference(source: string, replica: string): RowDifference | null;
}

/**
 * Describes how the active servers of a split brain differ: rows that exist on only one node, rows that are missing on
 * one, and rows with different contents, e.g. `Only on node-1: 1 row: Logical_Switch a.` Returns null while the rows of
 * a node are unknown.
 */
export function describeSplitDifferences(comparer: PairwiseComparer, nodes: readonly string[]): string | null {
  const pairs = nodes.flatMap((a, index) =>
    nodes.slice(index + 1).map((b) => ({ a, b, diff: comparer.getRowDifference(a, b) })),
  );
  if (pairs.length === 0 || pairs.some(({ diff }) => diff === null)) return null;
  /**
   * Returns the rows that `holdingNode` has and `lackingNode` lacks. A row is the same object in all comparisons, so
   * rows can be compared by identity.
   */
  const listMissingRows = (lackingNode: string, holdingNode: string): readonly OvsdbRowDigest[] =>
    pairs.flatMap(({ a, b, diff }) => {
      const { missing: onlyOnA = [], surplus: onlyOnB = [] } = diff ?? {};
      if (a === holdingNode && b === lackingNode) return onlyOnA;
      if (a === lackingNode && b === holdingNode) return onlyOnB;
      return [];
    });
  // The rows of each node that all other nodes lack.
  const uniqueRowsByNode = new Map(
    nodes.map((node) => {
      const [missingOnFirst = [], ...missingOnRest] = nodes
        .filter((other) => other !== node)
        .map((other) => listMissingRows(other, node));
      return [node, missingOnFirst.filter((row) => missingOnRest.every((rows) => rows.includes(row)))];
    }),
  );
  // The rows that this node lacks although several others have them.
  const listSharedRowsMissingOn = (node: string) =>
    deduplicateRows(
      nodes.flatMap((other) =>
        listMissingRows(node, other).filter((row) => uniqueRowsByNode.get(other)?.includes(row) === false),
      ),
    );
  const changedRows = deduplicateRows(pairs.flatMap(({ diff }) => diff?.changed ?? []));
  const formatSection = (label: string, rows: readonly OvsdbRowDigest[]) =>
    rows.length === 0 ? [] : [`${label}: ${describeOvsdbRows(rows)}.`];
  const sections = [
    ...nodes.flatMap((node) => formatSection(`Only on ${node}`, uniqueRowsByNode.get(node) ?? [])),
    ...nodes.flatMap((node) => formatSection(`Missing on ${node}`, listSharedRowsMissingOn(node))),
    ...formatSection('Different', changedRows),
  ];
  return sections.length === 0 ? 'They still have the same rows.' : sections.join(' ');
}

/** Removes duplicates of a row that several replicas have, identifying it by its name or else its contents. */
function deduplicateRows(rows: readonly OvsdbRowDigest[]): readonly OvsdbRowDigest[] {
  return [...new Map(rows.map((row) => [`${row.table} ${row.name === '' ? row.hash : row.name}`, row])).values()];
}
