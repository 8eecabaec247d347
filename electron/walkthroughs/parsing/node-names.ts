import { didYouMean } from '../../lib/did-you-mean.ts';
import type { Add, Why } from './problems.ts';
import type { Reading } from './reading.ts';

/** Says that the lab has no such node. Null if it has, or if its recipe and so its nodes are unknown. */
export function whyNoNode(node: string, { nodes, recipe }: Pick<Reading, 'nodes' | 'recipe'>): Why | null {
  if (recipe === null || nodes.includes(node)) return null;
  const near = node === 'quorate' ? null : didYouMean(node, [...nodes, 'quorate']);
  const all = `This lab has ${nodes.join(', ')}.`;
  return [`There is no node "${node}".`, near === null || /\d/.test(node) ? all : `Did you mean "${near}"? ${all}`];
}

/** Reports a node that the lab does not have. */
export function refuseUnknownNode(node: string, reading: Reading, add: Add): void {
  const why = whyNoNode(node, reading);
  if (why !== null) add(...why);
}

/** Nodes that are not members, e.g. a load balancer, are named after their role. */
export const isAside = (node: string, { recipe }: Pick<Reading, 'recipe'>): boolean =>
  Object.hasOwn(recipe?.asideConsole ?? {}, node);

/** `node-1` up to this number. */
export const nodeNames = (count: number): string[] => Array.from({ length: count }, (_, index) => `node-${index + 1}`);
