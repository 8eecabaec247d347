import type { LabView } from '../../../shared/model/lab.ts';
import type { FollowUp } from '../../../shared/model/request.ts';
import { headlineOf, type Headline } from './headline.ts';
import type { RecipeInfo } from '../../../shared/model/recipe.ts';

/** What `inspect --json` prints. Its comments, and those of its parts, are the text of `docs/reference/inspect.md`. */
export interface Inspection extends LabView, Headline {
  /** The actions in `then:` of the lab file, and whether they have run. Missing if there are none. */
  readonly followUps?: readonly FollowUp[];
}

/** Adds to a view what the app shows around it. */
export function inspectionOf(view: LabView, followUps: readonly FollowUp[] = [], recipe?: RecipeInfo): Inspection {
  return { ...view, ...headlineOf(view, recipe), ...(followUps.length === 0 ? {} : { followUps }) };
}
