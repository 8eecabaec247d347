import type { LabView } from '../../../../shared/model/lab.ts';
import type { ActionInfo } from '../../../../shared/model/recipe.ts';
import type { Warning } from '../../../../shared/model/warning.ts';
import type { Observations } from '../../observers/observer.ts';
import type { HasPersisted } from '../../observers/problem-debouncer.ts';
import type { LabObservers } from '../lab-observers.ts';
import type { LabResources } from '../lab-resources.ts';
import type { NodeExitTracker } from '../node-exit-tracker.ts';
import type { Excuse } from './excuses/excuse.ts';

/** What the passes know about a lab, beside its view. */
export interface PassContext {
  readonly resources: Pick<LabResources, 'listing' | 'links' | 'recipe' | 'request'>;
  readonly actions: readonly ActionInfo[];
  /** Null while the lab is not observed. The same goes for `observations`. */
  readonly observers: LabObservers | null;
  readonly observations: Observations | null;
  readonly exitTracker: NodeExitTracker;
  /** Whether the run of this backend is a deploy. */
  readonly isDeploy: boolean;
  /** The nodes that have been members while the lab was observed. */
  readonly currentAndFormerMembers: ReadonlySet<string>;
  readonly hasPersisted: HasPersisted;
  /** Lists what disturbs the lab without being its fault. Call it once for each view. */
  readonly listExcuses: (view: LabView) => readonly Excuse[];
}

/** One step on the way from a lab's observations to the view that users see. */
export type Pass = (view: LabView, context: PassContext) => LabView;

/** Makes a pass that adds warnings after those that the view has. */
export const adding =
  (listWarnings: (view: LabView, context: PassContext) => readonly Warning[]): Pass =>
  (view, context) => ({ ...view, warnings: [...view.warnings, ...listWarnings(view, context)] });
