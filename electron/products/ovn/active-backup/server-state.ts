import type { DatabaseView } from '../../../../shared/model/database.ts';
import { LabError } from '../../../../shared/errors.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { quorumOf } from '../../../../shared/verdict/quorum.ts';
import type { Subnets } from '../../../engines/subnets.ts';
import type { LabNow } from '../../../core/recipes/lab.ts';
import type { Recipe } from '../../../core/recipes/recipe.ts';
import { placeOf } from '../../../core/recipes/lab-objects.ts';
import { onlyActive, replicaOn, responds, type RoleWords } from '../../../core/recipes/promote-by-hand.ts';
import { databases, optionsFile, type OvnDatabase, type Server } from './commands.ts';

/**
 * Returns the lab's observed state, which plans need to know the servers' roles.
 * @throws LabError 'source/silent' if the lab was not observed
 */
export function viewOf({ view }: LabNow): LabView {
  if (view !== null) return view;
  throw new LabError('source/silent', 'The lab was not observed, so it is unknown which server is active.');
}

/** Finds the observed state of one of OVN's databases. */
export const databaseIn = (view: LabView | null, { id }: OvnDatabase): DatabaseView | undefined =>
  view?.databases.find((database) => database.id === id);

/** Lists the nodes whose server reports that it is active for a database. There are several in a split brain. */
export function activeNodes(view: LabView | null, database: OvnDatabase): readonly string[] {
  const databaseView = databaseIn(view, database);
  return databaseView === undefined ? [] : quorumOf(databaseView).leaders;
}

/** Returns the names of the active-backup roles of a database, for use in shared error messages. */
export const roleWords = ({ short }: { readonly short: string }): RoleWords => ({
  active: `active server of ${short}`,
  several: `active for ${short}`,
  follower: 'backup',
  endSplit: 'Repair the split first.',
});

/** Returns the node on which a database is active. @throws LabError as {@link onlyActive} */
export const activeOf = (view: LabView, database: OvnDatabase): string =>
  onlyActive(databaseIn(view, database), roleWords(database));

/**
 * Lists the ids of the databases that would start as active on a node, judging by its saved `ovn-ctl` options. A node
 * only starts its servers if it has saved options, and each server is active unless they name a source for it.
 */
export const startsActive: NonNullable<Recipe['startsActive']> = async (file) => {
  const options = [...((await file(optionsFile)) ?? '').matchAll(/^OVN_CTL_OPTS=["']?([^"']*)/gm)].at(-1)?.[1] ?? '';
  return options.trim() === ''
    ? []
    : databases.map(({ id }) => id).filter((id) => !options.includes(`--db-${id}-sync-from-addr=`));
};

/** Lists the names of the lab's running nodes, sorted. */
export function runningNodes({ found }: LabNow): readonly string[] {
  return found.nodes
    .filter(({ state }) => state === 'running')
    .map(({ node }) => node)
    .toSorted();
}

/** Whether both servers of a node respond, and the node is not cut off from the others. */
export function reaches(view: LabView, node: string): boolean {
  return databases.every((database) => {
    const databaseView = databaseIn(view, database);
    return responds(databaseView, node) && replicaOn(databaseView, node)?.cut !== true;
  });
}

/** Returns the addresses of the named nodes. */
export const places = (nodes: readonly string[], subnets: Subnets): readonly Server[] =>
  nodes.map((node) => placeOf<'mgmt'>(node, subnets as Subnets<'mgmt'>));
