import { formatList, plural } from '../text/sentences.ts';
import type { VerdictInput } from './verdict-types.ts';

type Node = VerdictInput['nodes'][number];

/** A list of more nodes than this is shortened to its first names and a count. */
const maxNamesInFull = 4;
const namesInShortList = 3;

/**
 * Returns the word for the state of an unavailable member. Null for an available one, and for a node that is no member.
 */
function describeUnavailableState({ state, cut: isCut, outside: isOutsideCluster }: Node): string | null {
  if (isOutsideCluster === true) return null;
  if (state === 'running') return isCut === true ? 'disconnected' : null;
  if (state === 'paused') return 'paused';
  return state === 'stopped' ? 'not running' : null;
}

/**
 * Groups the members that are stopped, paused or disconnected by their state. Each group has a sentence without a full
 * stop, e.g. `node-1 and node-2 are paused`.
 */
export function describeUnavailableNodes(
  labNodes: readonly Node[],
): readonly { readonly nodes: readonly string[]; readonly sentence: string }[] {
  const states = new Set(labNodes.flatMap((node) => describeUnavailableState(node) ?? []));
  return [...states].map((state) => {
    const nodes = labNodes.filter((node) => describeUnavailableState(node) === state).map(({ name }) => name);
    const shownNames =
      nodes.length <= maxNamesInFull
        ? nodes
        : [...nodes.slice(0, namesInShortList), `${nodes.length - namesInShortList} others`];
    return { nodes, sentence: `${formatList(shownNames)} ${plural(nodes.length, 'is', 'are')} ${state}` };
  });
}
