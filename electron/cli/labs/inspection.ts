import type { LabView } from '../../../shared/model/lab.ts';
import type { FollowUp } from '../../../shared/model/request.ts';
import { headlineOf, type Headline } from './headline.ts';
import type { LabRecipe } from '../../../shared/model/recipe-card.ts';
import { inspectedRecipe, type InspectedRecipe } from './recipe-lines.ts';

/** What `inspect` knows of a lab. `json/labs.ts` says what of it is published. */
export interface Inspection extends LabView, Headline {
  /** The actions in `then:` of the lab file, and whether they have run. Missing if there are none. */
  readonly followUps?: readonly FollowUp[];
  /** Missing if its recipe is built in. */
  readonly recipe?: InspectedRecipe;
}

/** Adds to a view what the app shows around it. */
export function inspectionOf(view: LabView, followUps: readonly FollowUp[] = [], ofLab?: LabRecipe): Inspection {
  const recipe = ofLab && inspectedRecipe(ofLab);
  return {
    ...view,
    ...headlineOf(view, ofLab?.card ?? undefined),
    ...(followUps.length === 0 ? {} : { followUps }),
    ...(recipe && { recipe }),
  };
}
