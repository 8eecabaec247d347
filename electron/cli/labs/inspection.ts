import type { LabView } from '../../../shared/model/lab.ts';
import type { FollowUp } from '../../../shared/model/request.ts';
import { buildHeadlineWithRepairs, type HeadlineWithRepairs } from './headline.ts';
import type { LabRecipe } from '../../../shared/model/recipe-card.ts';
import { toInspectedRecipe, type InspectedRecipe } from './recipe-lines.ts';

/** Everything that `quorate inspect` reports about a lab. `--json` prints the keys of the public `Inspection`. */
export interface LabInspection extends LabView, HeadlineWithRepairs {
  /** The actions in the lab file's `then:` list, and whether they have run. Missing if there are none. */
  readonly followUps?: readonly FollowUp[];
  /** The state of the lab's recipe folder. Missing if the recipe is built in. */
  readonly recipe?: InspectedRecipe;
}

/** Combines a lab's view with its headline, repairs, follow-up actions and the state of its recipe. */
export function buildLabInspection(
  view: LabView,
  followUps: readonly FollowUp[] = [],
  labRecipe?: LabRecipe,
): LabInspection {
  const recipe = labRecipe && toInspectedRecipe(labRecipe);
  return {
    ...view,
    ...buildHeadlineWithRepairs(view, labRecipe?.card ?? undefined),
    ...(followUps.length === 0 ? {} : { followUps }),
    ...(recipe && { recipe }),
  };
}
