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
  { mark, ground, healthy }: Verdict,
  recipe: Pick<RecipeInfo, 'actions' | 'canResize'> | undefined,
): readonly Remedy[] {
  // Nothing to repair if the lab is fine (`ok`), is starting (`run`), or is paused for a snapshot (`saving`).
  if (mark === 'ok' || mark === 'run' || lab.saving !== undefined) return [];
  const repairs = listRepairs(lab, recipe?.actions ?? []);
  // `ground` is the headline's background colour. Amber on a healthy lab means that it cannot lose a node.
  const isTooSmall = ground === 'warn' && healthy && recipe?.canResize === true;
  return repairs.length === 0 && isTooSmall && lab.state !== 'forming' ? [{ do: 'add-member' }] : repairs;
}
