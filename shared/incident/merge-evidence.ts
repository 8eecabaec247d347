import type { FileChange, NewLogLine, NodeEvidence } from '../model/evidence.ts';

/** A finding together with all nodes that have it. Its values are those of the first node. */
export type OnNodes<Finding> = Finding & { readonly nodes: readonly [string, ...string[]] };

/** The evidence of a whole lab, in which nothing appears twice. */
export interface MergedEvidence {
  /** Each node's most telling line comes before any node's second one. */
  readonly newLogLines: readonly OnNodes<NewLogLine>[];
  /** The newest first. */
  readonly changes: readonly OnNodes<FileChange>[];
  readonly gaps: readonly string[];
}

/** Merges the evidence of several nodes, so that a change or a line that they all have is one finding. */
export function mergeEvidence(evidence: readonly NodeEvidence[]): MergedEvidence {
  const lines = evidence
    .flatMap(({ node, newLogLines }) => newLogLines.map((finding, rank) => ({ node, finding, rank })))
    .toSorted((a, b) => a.rank - b.rank);
  // A node lists the files that programs rewrite last. So no change may count as newer than those above it.
  const changes = evidence
    .flatMap(({ node, changes: nodeChanges }) =>
      nodeChanges.map((finding, index) => {
        const sortTime = Math.min(...nodeChanges.slice(0, index + 1).map(({ at }) => at ?? 0));
        return { node, finding, sortTime };
      }),
    )
    .toSorted((a, b) => b.sortTime - a.sortTime);
  return {
    newLogLines: mergeEqual(lines, ({ file, text }) => [file, text]),
    changes: mergeEqual(changes, ({ path, what, before, after }) => [path, what, before, after]),
    gaps: [...new Set(evidence.flatMap(({ gaps = [] }) => gaps))],
  };
}

function mergeEqual<Finding extends object>(
  entries: readonly { readonly node: string; readonly finding: Finding }[],
  getIdentity: (finding: Finding) => unknown,
): readonly OnNodes<Finding>[] {
  const findingsByKey = new Map<string, OnNodes<Finding>>();
  for (const { node, finding } of entries) {
    const key = JSON.stringify(getIdentity(finding));
    const known = findingsByKey.get(key);
    if (known === undefined) findingsByKey.set(key, { ...finding, nodes: [node] });
    else if (!known.nodes.includes(node)) findingsByKey.set(key, { ...known, nodes: [...known.nodes, node] });
  }
  return [...findingsByKey.values()];
}
