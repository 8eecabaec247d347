import { describeOvsdbRows, type RowDifference } from './row-lag.ts';
import type { OvsdbRowDigest } from './rows.ts';

/** Compares the replicas of a database on two nodes. */
interface PairwiseComparer {
  /** In the result, `missing` rows are only on `source`, and `surplus` rows only on `replica`. Null while unknown. */
  getRowDifference(source: string, replica: string): RowDifference | null;
}

/** The result of comparing two nodes, with `a` as the source. */
interface ComparedPair {
  readonly a: string;
  readonly b: string;
  readonly diff: RowDifference | null;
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
  const changedRows = deduplicateRows(pairs.flatMap(({ diff }) => diff?.changed ?? []));
  const formatSection = (label: string, rows: readonly OvsdbRowDigest[]) =>
    rows.length === 0 ? [] : [`${label}: ${describeOvsdbRows(rows)}.`];
  const uniqueRowsByNode = new Map(nodes.map((node) => [node, listUniqueRows(pairs, nodes, node)]));
  const sections = [
    ...nodes.flatMap((node) => formatSection(`Only on ${node}`, uniqueRowsByNode.get(node) ?? [])),
    ...nodes.flatMap((node) =>
      formatSection(`Missing on ${node}`, listSharedRowsMissingOn(pairs, uniqueRowsByNode, node)),
    ),
    ...formatSection('Different', changedRows),
  ];
  return sections.length === 0 ? 'They still have the same rows.' : sections.join(' ');
}

/** Lists the rows of `node` that all other nodes lack. */
function listUniqueRows(
  pairs: readonly ComparedPair[],
  nodes: readonly string[],
  node: string,
): readonly OvsdbRowDigest[] {
  const [missingOnFirst = [], ...missingOnRest] = nodes
    .filter((other) => other !== node)
    .map((other) => listMissingRows(pairs, { lackingNode: other, holdingNode: node }));
  // A node's row is the same object in all comparisons, so rows can be compared by identity.
  return missingOnFirst.filter((row) => missingOnRest.every((rows) => rows.includes(row)));
}

/**
 * Lists the rows that `node` lacks although several others have them. A row that only one other node has is left out,
 * because it is reported for that node.
 */
function listSharedRowsMissingOn(
  pairs: readonly ComparedPair[],
  uniqueRowsByNode: ReadonlyMap<string, readonly OvsdbRowDigest[]>,
  node: string,
): readonly OvsdbRowDigest[] {
  const sharedRows = [...uniqueRowsByNode].flatMap(([other, uniqueRows]) =>
    listMissingRows(pairs, { lackingNode: node, holdingNode: other }).filter((row) => !uniqueRows.includes(row)),
  );
  return deduplicateRows(sharedRows);
}

/** Lists the rows that `holdingNode` has and `lackingNode` lacks. Each pair was compared once, in either order. */
function listMissingRows(
  pairs: readonly ComparedPair[],
  { lackingNode, holdingNode }: { readonly lackingNode: string; readonly holdingNode: string },
): readonly OvsdbRowDigest[] {
  return pairs.flatMap(({ a, b, diff }) => {
    if (a === holdingNode && b === lackingNode) return diff?.missing ?? [];
    if (a === lackingNode && b === holdingNode) return diff?.surplus ?? [];
    return [];
  });
}

/** Removes duplicates of a row that several replicas have, identifying it by its name or else its contents. */
function deduplicateRows(rows: readonly OvsdbRowDigest[]): readonly OvsdbRowDigest[] {
  return [...new Map(rows.map((row) => [`${row.table} ${row.name === '' ? row.hash : row.name}`, row])).values()];
}
