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

/** @throws LabError 'source/silent' if the lab was not observed */
export function viewOf({ view }: LabNow): LabView {
  if (view !== null) return view;
  throw new LabError('source/silent', 'The lab was not observed, so it is unknown which server is active.');
}

export const databaseIn = (view: LabView | null, { id }: OvnDatabase): DatabaseView | undefined =>
  view?.databases.find((database) => database.id === id);

/** Nodes with an active copy, as they report it. There are several in a split. */
export function activeNodes(view: LabView | null, database: OvnDatabase): readonly string[] {
  const seen = databaseIn(view, database);
  return seen === undefined ? [] : quorumOf(seen).leaders;
}

export const roleWords = ({ short }: { readonly short: string }): RoleWords => ({
  active: `active server of ${short}`,
  several: `active for ${short}`,
  follower: 'backup',
  endSplit: 'Repair the split first.',
});

/** The node on which a database is active. @throws LabError as {@link onlyActive} */
export const activeOf = (view: LabView, database: OvnDatabase): string =>
  onlyActive(databaseIn(view, database), roleWords(database));

/** A node starts its servers if it has saved options, and each is active unless these name a source. */
export const startsActive: NonNullable<Recipe['startsActive']> = async (file) => {
  const options = [...((await file(optionsFile)) ?? '').matchAll(/^OVN_CTL_OPTS=["']?([^"']*)/gm)].at(-1)?.[1] ?? '';
  return options.trim() === ''
    ? []
    : databases.map(({ id }) => id).filter((id) => !options.includes(`--db-${id}-sync-from-addr=`));
};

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
    const seen = databaseIn(view, database);
    return responds(seen, node) && replicaOn(seen, node)?.cut !== true;
  });
}

export const places = (nodes: readonly string[], subnets: Subnets): readonly Server[] =>
  nodes.map((node) => placeOf<'mgmt'>(node, subnets as Subnets<'mgmt'>));
