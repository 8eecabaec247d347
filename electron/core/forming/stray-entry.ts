import type { LabView } from '../../../shared/model/lab.ts';
import type { KnownServer } from '../../../shared/model/replica.ts';
import type { LabContext } from '../recipes/lab.ts';
import type { Recipe } from '../recipes/recipe.ts';
import type { NodeCommand } from '../steps/step.ts';

/** A server that a user has added to a database's list under an address that no node has, as after a typo. */
export interface StrayEntry {
  /** The database's short name. */
  readonly database: string;
  readonly server: KnownServer;
  /** The commands that take it off the list, all for one node. Not empty. */
  readonly removal: readonly NodeCommand[];
}

/** Finds a stray entry in a leader's list. Returns null if there is none, or if the recipe cannot remove it. */
export function findStrayEntry(recipe: Recipe, lab: LabContext & { readonly view: LabView }): StrayEntry | null {
  const { nodes, databases, request } = lab.view;
  // A node of the deploy whose container is gone has an address that was right.
  const names = [
    ...nodes.map(({ name }) => name),
    ...Array.from({ length: request.nodes }, (_, index) => `node-${index + 1}`),
  ];
  for (const { short, replicas } of databases) {
    const server = replicas
      .filter(({ answers, kind, foreign }) => answers && kind === 'leader' && foreign !== true)
      .flatMap(({ servers }) => servers)
      .find(({ id, node }) => !names.includes(node ?? '') && replicas.every(({ serverId }) => serverId !== id));
    const host = server?.address.replace(/^\w+:\/\/|:\d+\/?$/g, '') ?? '';
    const removal = host === '' ? [] : (recipe.planEntryRemoval?.(lab, host) ?? []);
    if (server !== undefined && removal.length > 0) return { database: short, server, removal };
  }
  return null;
}
