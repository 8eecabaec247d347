import { mayBeActive } from '../../../shared/verdict/activity.ts';
import type { DatabaseView, Replica } from '../../../shared/model/database.ts';
import { LabError } from '../../../shared/errors.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import { quorumOf } from '../../../shared/verdict/quorum.ts';
import { listed } from '../../../shared/text/sentences.ts';
import { placeOf } from '../../recipes/lab-objects.ts';
import type { Subnets } from '../../engines/subnets.ts';
import type { Lab, LabNow } from '../../recipes/recipe.ts';
import type { Server } from './commands.ts';

/** The database of a lab with PostgreSQL. @throws LabError 'source/silent' if the lab was not observed */
export function databaseOf({ view }: Pick<LabNow, 'view'>): DatabaseView {
  const database = view?.databases.find(({ protocol }) => protocol === 'postgres-stream');
  if (database !== undefined) return database;
  throw new LabError('source/silent', 'The lab was not observed, so it is unknown which server is the primary.');
}

export function replicaOn(database: DatabaseView, node: string): Replica | undefined {
  return database.replicas.find((replica) => replica.node === node);
}

/** Whether the server of a node responds. */
export function responds(database: DatabaseView, node: string): boolean {
  const replica = replicaOn(database, node);
  return replica?.answers === true && replica.leads !== null;
}

/**
 * The node with the primary.
 * @throws LabError 'input/invalid' with field `node` if there is none, or more than one; 'source/silent' if it may be a node that does not respond
 */
export function primaryOf(database: DatabaseView): string {
  const { leaders } = quorumOf(database);
  const [node, other] = leaders;
  if (node !== undefined && other === undefined) return node;
  const hung = database.replicas.find(mayBeActive);
  if (node === undefined && hung !== undefined)
    throw new LabError('source/silent', `${hung.node} was the primary, but does not respond now.`, {
      fix: 'Try again, because a busy machine responds late. If that does not help, promote a standby.',
    });
  if (node === undefined)
    throw new LabError('input/invalid', 'There is no primary now.', { field: 'node', fix: 'Promote a standby first.' });
  throw new LabError('input/invalid', `${listed(leaders)} are primaries now.`, {
    field: 'node',
    fix: 'Make one of them a standby first.',
  });
}

export const placeAt = ({ subnets }: Pick<Lab, 'subnets'>, node: string): Server =>
  placeOf<'mgmt'>(node, subnets as Subnets<'mgmt'>);

/** The address at which other nodes reach the server of a node. */
export const hostOf = (lab: Pick<Lab, 'subnets'>, node: string): string => placeAt(lab, node).address.mgmt;

/** Names of the roles or databases that the server has. */
export function namesOf(view: LabView | null, kind: 'role' | 'database'): readonly string[] {
  return (view?.entities?.entities ?? []).filter((one) => one.kind === kind).map(({ name }) => name);
}
