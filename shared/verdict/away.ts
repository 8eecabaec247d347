import { listed, plural } from '../text/sentences.ts';
import type { Judged } from './judged.ts';

type Node = Judged['nodes'][number];

function stateOf({ state, cut, outside }: Node): string | null {
  if (outside === true) return null;
  if (state === 'running') return cut === true ? 'disconnected' : null;
  return state === 'paused' ? 'paused' : state === 'stopped' ? 'not running' : null;
}

/**
 * The members that are stopped, paused or disconnected, by their state. `words` has no full stop, e.g.
 * `node-1 and node-2 are paused`.
 */
export function awayWords(
  all: readonly Node[],
): readonly { readonly nodes: readonly string[]; readonly words: string }[] {
  return [...new Set(all.flatMap((node) => stateOf(node) ?? []))].map((state) => {
    const nodes = all.filter((node) => stateOf(node) === state).map(({ name }) => name);
    const few = nodes.length <= 4 ? nodes : [...nodes.slice(0, 3), `${nodes.length - 3} others`];
    return { nodes, words: `${listed(few)} ${plural(nodes.length, 'is', 'are')} ${state}` };
  });
}
