import { formatList, plural } from '../text/sentences.ts';
import type { VerdictInput } from './verdict-types.ts';
import { quoteRemedy } from './remedy.ts';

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

/**
 * Advises bringing back those of the named nodes that are stopped, paused or disconnected, with a command for each,
 * e.g. "Start node-2 first: `quorate start lab node-2`." Null if none of them is in such a state.
 * @param purpose follows the names, and begins with a space
 * @param maxCount the number of nodes that is enough
 */
export function adviseBringingBack(
  lab: string,
  labNodes: readonly Node[],
  names: readonly string[],
  purpose: string,
  maxCount = Infinity,
): string | null {
  const remedies = labNodes
    .filter((node) => names.includes(node.name) && describeUnavailableState(node) !== null)
    .slice(0, maxCount)
    .map(({ name, state }) => {
      const verbIfNotRunning = state === 'paused' ? 'resume' : 'start';
      return { do: state === 'running' ? 'reconnect' : verbIfNotRunning, nodes: [name] } as const;
    });
  if (remedies.length === 0) return null;
  const verbs = [...new Set(remedies.map((remedy) => remedy.do))];
  const listNodes = (verb: string) => remedies.filter((remedy) => remedy.do === verb).flatMap(({ nodes }) => nodes);
  const request = formatList(verbs.map((verb) => `${verb} ${formatList(listNodes(verb))}`));
  const commands = formatList(remedies.map((remedy) => quoteRemedy(lab, remedy)));
  return `${request.charAt(0).toUpperCase()}${request.slice(1)}${purpose}: ${commands}.`;
}
