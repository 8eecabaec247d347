import type { RecipeInfo } from '../model/recipe.ts';
import type { Remedy } from './remedy.ts';
import { listRepairs } from './repairs.ts';
import type { VerdictInput, Verdict } from './verdict-types.ts';

/**
 * Lists the remedies that are offered beside a lab's headline, the best first. A healthy lab that is too small to lose
 * a node is offered another node.
 */
export function listHeadlineRepairs(
  lab: VerdictInput,
  { mark, background: headlineColour, healthy: isHealthy }: Verdict,
  recipe: Pick<RecipeInfo, 'actions' | 'canResize'> | undefined,
): readonly Remedy[] {
  const isWorkInProgress = mark === 'run';
  const isTakingSnapshot = lab.saving !== undefined;
  if (mark === 'ok' || isWorkInProgress || isTakingSnapshot) return [];
  const repairs = listRepairs(lab, recipe?.actions ?? []);
  // An amber headline on a healthy lab means that it cannot lose a node.
  const isTooSmall = headlineColour === 'warn' && isHealthy && recipe?.canResize === true;
  return repairs.length === 0 && isTooSmall && lab.state !== 'forming' && lab.forming === undefined
    ? [{ do: 'add-member' }]
    : repairs;
}
