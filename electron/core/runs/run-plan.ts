import type { LoadResult } from '../../../shared/model/data.ts';
import type { DrillView } from '../../../shared/model/drill.ts';
import type { LabError } from '../../../shared/errors.ts';
import type { ExperimentView } from '../../../shared/model/experiment.ts';
import type { ProofView } from '../../../shared/model/proof.ts';
import type { RunKind } from '../../../shared/model/run.ts';
import type { Found } from '../../engines/found.ts';
import type { Step } from '../steps/step.ts';
import type { FollowUps } from './follow-ups.ts';
import type { Inventory } from './lab-inventory.ts';
import type { Remedy } from '../../../shared/verdict/remedy.ts';
import type { OpenChange } from './recovery/open-changes.ts';

/** Adds steps to a run and runs them. Their ids must be new. */
export interface Conductor {
  /** @throws LabError of the failed step, or 'cancelled' */
  run(steps: readonly Step[]): Promise<void>;
  /** Also runs them to their end if the run is cancelled. @throws LabError of the failed step */
  finish(steps: readonly Step[]): Promise<void>;
}

/**
 * A run whose steps depend on the results of earlier ones. It is never retried or undone: it puts the lab back itself
 * before it throws.
 */
export interface Conducted {
  conduct(conductor: Conductor): Promise<void>;
  /** False if putting the lab back has failed. */
  isBack(): boolean;
  /** The advice for that case, unless it is `quorate finish`. */
  readonly wayBack?: string;
}

/** Everything a run needs to start. */
export interface RunPlan {
  readonly kind: RunKind;
  readonly lab: string;
  /** E.g. `Deploy microovn-1`. */
  readonly title: string;
  /** The same change as a warning would offer it. */
  readonly asRemedy?: Remedy;
  /** The name of the snapshot that it takes or restores. */
  readonly snapshot?: string;
  readonly steps: readonly Step[];
  /**
   * Plans the remaining steps again, from what exists now.
   * @param failed the error because of which the plan must change, e.g. a subnet that is in use; null for a retry by
   *   the user
   * @returns null if the steps stay the same
   */
  readonly replan: (failed: LabError | null) => Promise<readonly Step[] | null>;
  /** What `finish` has to do if it is interrupted. Stored before its first step. */
  readonly open?: OpenChange;
  /** After a failure: what is kept and how to go on, in whole sentences. Null if there is nothing to say. */
  readonly advice?: () => Promise<string | null>;
  /** The plan after these steps, if it can only be made then. Its undo leaves these steps as they are. */
  readonly becomes?: () => Promise<RunPlan>;
  /** Takes the place of `steps`. */
  readonly conducted?: Conducted;
  /** The actions of a lab file after the deploy. Each is planned when the previous one is done. */
  readonly next?: FollowUps;
  /** Called as soon as the nodes of this plan are running, to store data on them. */
  readonly nodesMade?: () => Promise<void>;
  /** Called when all steps are done. */
  readonly ended?: () => Promise<void>;
  /** What the engine had of the lab when the plan was made, if that is known. */
  readonly found?: Found;
  /** For a destroy: what it has to remove. */
  readonly before?: Inventory;
  /** A destroy that keeps the snapshots of its lab. */
  readonly keepsSnapshots?: true;
  /** For a drill: its measurements so far. */
  readonly drill?: () => DrillView;
  /** For a drill: a run that repairs the broken node; null if nothing is broken. */
  readonly after?: () => RunPlan | null;
  /** For an experiment: its report so far. */
  readonly experiment?: () => ExperimentView;
  /** For a proof: its results so far. */
  readonly proof?: () => ProofView;
  /** For a load: its result, once it has succeeded. */
  readonly loaded?: () => LoadResult | null;
  /** Closes the terminals that cannot be used after this run. @returns their number */
  readonly closeTerminals: () => number;
}
