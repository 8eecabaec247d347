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

/** What the guard needs for a change that has no plan. */
export type GuardDeps = Pick<RunsDeps, 'engine' | 'labs' | 'images' | 'recipes' | 'openChanges'>;

/** Milliseconds for the nodes to respond. One that hangs must not keep a repair waiting for long. */
const lookTimeout = 10_000;

/** How the recipe of a lab reads its copies. Null if it has none that a single node could overrule. Asks no node. */
export async function copiesOf(deps: GuardDeps, lab: string, found: Found): Promise<Copies | null> {
  const request = labelledRequest(lab, found);
  const recipe = knownRecipeOf(deps.recipes, request, found);
  if (recipe?.copies === undefined || recipe.info.databases.every(hasVotes)) return null;
  const subnets = subnetsOf(found, networkRoles(recipe, request));
  if (subnets === null) return null;
  return recipe.copies({ request, subnets, found, view: null, ...(await imageTags(deps.images, recipe, request)) });
}

/**
 * Looks at a lab, and asks the guard about a change that has no plan.
 * @throws LabError 'input/invalid' if it would lose writes
 */
export async function guardNow(
  deps: GuardDeps,
  { lab, found, copies }: { readonly lab: string; readonly found: Found; readonly copies: Copies },
  howToForce: string,
  changesOf: (view: LabView) => readonly Change[],
): Promise<void> {
  const changes = changesOf(await deps.labs.inspect(lab, { timeout: lookTimeout }));
  await guard(plainOperator(deps.engine, found), { changes, copies, consent: { force: false, howToForce } });
}
