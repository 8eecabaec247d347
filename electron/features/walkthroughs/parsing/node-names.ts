import { offeredWords, roleOf } from '../../../../shared/model/role-words.ts';
import { didYouMean } from '../../../lib/did-you-mean.ts';
import type { Add, Why } from './problems.ts';
import type { Reading } from './reading.ts';

/** Says that the lab has no such node. Null if it has, or if its recipe and so its nodes are unknown. */
export function whyNoNode(node: string, { nodes, recipe }: Pick<Reading, 'nodes' | 'recipe'>): Why | null {
  if (recipe === null || nodes.includes(node)) return null;
  const near = node === 'quorate' ? null : didYouMean(node, [...nodes, 'quorate']);
  const all = `This lab has ${nodes.join(', ')}.`;
  return [`There is no node "${node}".`, near === null || /\d/.test(node) ? all : `Did you mean "${near}"? ${all}`];
}

/**
 * Reports a node that the lab does not have. A role is none: the terminal of a command has to be known before it runs.
 */
export function refuseUnknownNode(node: string, reading: Reading, add: Add): void {
  const why = whyNoNode(node, reading);
  if (why === null) return;
  const find = 'Give its node a name with `find:` in the front matter, and write that name here, e.g. `$leader`.';
  if (isRole(node, reading)) add(`A block needs the name of a node, and "${node}" is a role.`, find);
  else add(...why);
}

/** Whether a word stands for a role in the lab of a walkthrough, e.g. `primary`. */
export const isRole = (word: string, { recipe }: Pick<Reading, 'recipe'>): boolean =>
  roleOf(word, recipe?.databases) !== undefined;

/** The same as {@link whyNoNode} where a role can stand for the node. */
export function whyNoNodeOrRole(word: string, reading: Pick<Reading, 'nodes' | 'recipe'>): Why | null {
  const why = isRole(word, reading) ? null : whyNoNode(word, reading);
  return why && [why[0], `${why[1] ?? ''} Its roles are ${offeredWords(reading.recipe?.databases ?? []).join(', ')}.`];
}

/** Reports a word that is neither a node nor a role. */
export function refuseUnknownWord(word: string, reading: Reading, add: Add): void {
  const why = whyNoNodeOrRole(word, reading);
  if (why !== null) add(...why);
}

/** Nodes that are not members, e.g. a load balancer, are named after their role. */
export const isAuxiliary = (node: string, { recipe }: Pick<Reading, 'recipe'>): boolean =>
  Object.hasOwn(recipe?.auxiliaryConsole ?? {}, node);

/** `node-1` up to this number. */
export const nodeNames = (count: number): string[] => Array.from({ length: count }, (_, index) => `node-${index + 1}`);
