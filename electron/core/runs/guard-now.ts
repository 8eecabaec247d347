import { hasVotes } from '../../../shared/model/database.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { Found } from '../../engines/found.ts';
import { subnetsOf } from '../../engines/subnets.ts';
import { labelledRequest } from '../labs/lab-view.ts';
import { knownRecipeOf } from '../recipes/catalogue.ts';
import type { Change } from '../recipes/guard/changes.ts';
import type { Copies } from '../recipes/guard/copies.ts';
import { guard } from '../recipes/guard/guard.ts';
import { plainOperator } from '../steps/plain-operator.ts';
import type { RunsDeps } from './deps.ts';
import { imageTags, networkRoles } from './read-lab.ts';

/**
 * The services that the data-loss guard needs to check a direct change: one that has no plan, such as starting a node.
 */
export type GuardDeps = Pick<RunsDeps, 'engine' | 'labs' | 'images' | 'recipes' | 'openChanges'>;

/**
 * How long the guard waits for the nodes to respond. It is short, so that a hung node does not delay a repair for long.
 */
const inspectTimeoutMs = 10_000;

/**
 * Returns the recipe's means of comparing the lab's replicas, without querying any node. Returns null if the recipe has
 * none, or if all its databases decide by vote, so that no single node could overwrite the others.
 */
export async function copiesOf(deps: GuardDeps, lab: string, found: Found): Promise<Copies | null> {
  const request = labelledRequest(lab, found);
  const recipe = knownRecipeOf(deps.recipes, request, found);
  if (recipe?.copies === undefined || recipe.info.databases.every(hasVotes)) return null;
  const subnets = subnetsOf(found, networkRoles(recipe, request));
  if (subnets === null) return null;
  return recipe.copies({ request, subnets, found, view: null, ...(await imageTags(deps.images, recipe, request)) });
}

/**
 * Inspects the lab, then runs the data-loss guard on a direct change (one that has no plan).
 * @param listChanges describes the change to the guard, given the current view of the lab
 * @throws LabError 'input/invalid' if the change would lose writes
 */
export async function guardNow(
  deps: GuardDeps,
  { lab, found, copies }: { readonly lab: string; readonly found: Found; readonly copies: Copies },
  howToForce: string,
  listChanges: (view: LabView) => readonly Change[],
): Promise<void> {
  const changes = listChanges(await deps.labs.inspect(lab, { timeout: inspectTimeoutMs }));
  await guard(plainOperator(deps.engine, found), { changes, copies, consent: { force: false, howToForce } });
}
