import { mayBeActive } from '../../../../shared/verdict/activity.ts';
import type { Replica } from '../../../../shared/model/database.ts';
import { LabError } from '../../../../shared/errors.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { quorumOf } from '../../../../shared/verdict/quorum.ts';
import type { Subnets } from '../../../engines/subnets.ts';
import type { LabNow } from '../../../recipes/recipe.ts';
import { placeOf } from '../../../recipes/lab-objects.ts';
import { databases, type OvnDatabase, type Server } from './commands.ts';

/** @throws LabError 'source/silent' if the lab was not observed */
export function viewOf({ view }: LabNow): LabView {
  if (view !== null) return view;
  throw new LabError('source/silent', 'The lab was not observed, so it is unknown which server is active.');
}

export function replicaOn(view: LabView | null, { id }: OvnDatabase, node: string): Replica | undefined {
  return view?.databases.find((database) => database.id === id)?.replicas.find((replica) => replica.node === node);
}

/** Nodes with an active copy, as they report it. There are several in a split. */
export function activeNodes(view: LabView | null, { id }: OvnDatabase): readonly string[] {
  const database = view?.databases.find((one) => one.id === id);
  return database === undefined ? [] : quorumOf(database).leaders;
}

/**
 * The node on which a database is active.
 * @throws LabError 'input/invalid' with field `node` if there is none, or more than one; 'source/silent' if it may be a node that does not respond
 */
export function activeOf(view: LabView, database: OvnDatabase): string {
  const [node, other] = activeNodes(view, database);
  if (node !== undefined && other === undefined) return node;
  const hung = view.databases.find(({ id }) => id === database.id)?.replicas.find(mayBeActive);
  if (node === undefined && hung !== undefined)
    throw new LabError('source/silent', `${hung.node} was active for ${database.short}, but does not respond now.`, {
      fix: 'Try again, because a busy machine responds late. If that does not help, promote another node.',
    });
  throw new LabError(
    'input/invalid',
    node === undefined ? `${database.short} has no active copy now.` : `${database.short} is split now.`,
    { field: 'node', fix: node === undefined ? 'Promote one first.' : 'Repair the split first.' },
  );
}

/** Running nodes, sorted. */
export function runningNodes({ found }: LabNow): readonly string[] {
  return found.nodes
    .filter(({ state }) => state === 'running')
    .map(({ node }) => node)
    .toSorted();
}

/** Whether the servers of a node respond and can reach the others. */
export function reaches(view: LabView, node: string): boolean {
  return databases.every((database) => {
    const replica = replicaOn(view, database, node);
    return replica?.answers === true && replica.leads !== null && replica.cut !== true;
  });
}

export const places = (nodes: readonly string[], subnets: Subnets): readonly Server[] =>
  nodes.map((node) => placeOf<'mgmt'>(node, subnets as Subnets<'mgmt'>));
