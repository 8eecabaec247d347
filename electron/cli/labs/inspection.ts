import type { LabView } from '../../../shared/model/lab.ts';
import type { FollowUp } from '../../../shared/model/request.ts';
import { headlineOf, type Headline } from './headline.ts';
import type { LabRecipe } from '../../../shared/model/recipe-card.ts';
import { inspectedRecipe, type InspectedRecipe } from './recipe-lines.ts';

/** Everything that `quorate inspect` reports about a lab. `json/labs.ts` defines which keys of it `--json` prints. */
export interface Inspection extends LabView, Headline {
  /** The actions in the lab file's `then:` list, and whether they have run. Missing if there are none. */
  readonly followUps?: readonly FollowUp[];
  /** The state of the lab's recipe folder. Missing if the recipe is built in. */
  readonly recipe?: InspectedRecipe;
}

/** Combines a lab's view with its headline, repairs, follow-up actions and the state of its recipe. */
export function inspectionOf(view: LabView, followUps: readonly FollowUp[] = [], labRecipe?: LabRecipe): Inspection {
  const recipe = labRecipe && inspectedRecipe(labRecipe);
  return {
    ...view,
    ...headlineOf(view, labRecipe?.card ?? undefined),
    ...(followUps.length === 0 ? {} : { followUps }),
    ...(recipe && { recipe }),
  };
}
