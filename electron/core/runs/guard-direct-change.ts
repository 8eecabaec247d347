import { hasElections } from '../../../shared/model/replication.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { FoundResources } from '../../engines/found-resources.ts';
import { deriveLabSubnets } from '../../engines/subnets.ts';
import { readRequestOrGuess } from '../labs/lab-view.ts';
import { findLabRecipe } from '../recipes/catalogue.ts';
import type { GuardedChange } from '../recipes/guard/changes.ts';
import type { ReplicaComparer } from '../recipes/guard/replica-comparer.ts';
import { runGuard } from '../recipes/guard/guard.ts';
import { createUnrecordedOperator } from '../steps/unrecorded-operator.ts';
import type { RunsDeps } from './deps.ts';
import { resolveImageTags, listNetworkRoles } from './read-lab.ts';

/**
 * The services that the data-loss guard needs to check a direct change: one that has no plan, such as starting a node.
 */
export type GuardDeps = Pick<RunsDeps, 'engine' | 'labs' | 'images' | 'recipes' | 'openChanges'>;

/**
 * How long the guard waits for the nodes to respond. It is short, so that a hung node does not delay a repair for long.
 */
export const inspectTimeoutMs = 10_000;

/**
 * Returns the recipe's means of comparing the lab's replicas, without querying any node. Returns null if the recipe has
 * none, or if all its databases decide by vote, so that no single node could overwrite the others.
 */
export async function findReplicaComparer(
  deps: GuardDeps,
  lab: string,
  resources: FoundResources,
): Promise<ReplicaComparer | null> {
  const request = readRequestOrGuess(lab, resources);
  const recipe = findLabRecipe(deps.recipes, request, resources);
  if (recipe?.createComparer === undefined || recipe.info.databases.every(hasElections)) return null;
  const subnets = deriveLabSubnets(resources, listNetworkRoles(recipe, request));
  if (subnets === null) return null;
  return recipe.createComparer({
    request,
    subnets,
    resources,
    view: null,
    ...(await resolveImageTags(deps.images, recipe, request)),
  });
}

/**
 * Inspects the lab, then runs the data-loss guard on a direct change (one that has no plan).
 * @param listChanges describes the change to the guard, given the current view of the lab
 * @throws LabError 'input/invalid' if the change would lose writes
 */
export async function guardDirectChange(
  deps: GuardDeps,
  {
    lab,
    found,
    comparer,
  }: { readonly lab: string; readonly found: FoundResources; readonly comparer: ReplicaComparer },
  howToForce: string,
  listChanges: (view: LabView) => readonly GuardedChange[],
): Promise<void> {
  const changes = listChanges(await deps.labs.inspect(lab, { timeoutMs: inspectTimeoutMs }));
  await runGuard(createUnrecordedOperator(deps.engine, found), {
    changes,
    comparer,
    consent: { force: false, howToForce },
  });
}
