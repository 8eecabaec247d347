import type { LoadResult } from '../../../shared/model/data.ts';
import type { DrillView } from '../../../shared/model/drill.ts';
import type { LabError } from '../../../shared/errors.ts';
import type { ExperimentView } from '../../../shared/model/experiment.ts';
import type { HistoryAct } from '../../../shared/model/history.ts';
import type { NodeWork } from '../../../shared/model/node-work.ts';
import type { ProofView } from '../../../shared/model/proof.ts';
import type { RunKind } from '../../../shared/model/run.ts';
import type { FoundResources } from '../../engines/found-resources.ts';
import type { Step } from '../steps/step.ts';
import type { FollowUps } from './follow-ups.ts';
import type { LabInventory } from './lab-inventory.ts';
import type { Remedy } from '../../../shared/verdict/remedy.ts';
import type { OpenChange } from './recovery/open-changes.ts';

/**
 * Lets a {@link ConductedRun} add steps to its run and execute them. The ids of the steps must be new within the run.
 */
export interface StepConductor {
  /** Executes the steps, and stops if the run is cancelled. @throws LabError of the failed step, or 'cancelled' */
  run(steps: readonly Step[]): Promise<void>;
  /** Executes the steps to their end even if the run is cancelled. @throws LabError of the failed step */
  runUncancellable(steps: readonly Step[]): Promise<void>;
}

/**
 * The logic of a run whose steps depend on the results of earlier ones, so that they cannot be planned in advance. Such
 * a run is never retried or undone: `conduct` restores the lab itself before it throws.
 */
export interface ConductedRun {
  conduct(conductor: StepConductor): Promise<void>;
  /** Whether the lab is in its original state. False if restoring it has failed. */
  isRolledBack(): boolean;
  /** The advice to give if restoring the lab has failed. By default the user is told to run `quorate finish`. */
  readonly recoveryAdvice?: string | undefined;
}

/** Everything a run needs in order to start: its steps, and the hooks that `LiveRun` calls around them. */
export interface RunPlan {
  readonly kind: RunKind;
  readonly lab: string;
  /** The title shown to the user, e.g. `Deploy microovn-1`. */
  readonly title: string;
  /** This change expressed as a remedy, i.e. in the form in which a warning would offer it. */
  readonly equivalentRemedy?: Remedy;
  /** The fault that the run injects, for the command history. */
  readonly act?: HistoryAct;
  /** The nodes that the whole run works on, so that their state is not shown as a fault meanwhile. */
  readonly work?: NodeWork | undefined;
  /** The name of the snapshot that the run takes or restores. */
  readonly snapshot?: string;
  readonly steps: readonly Step[];
  /**
   * Plans the remaining steps again from the lab's current state.
   * @param cause the error that forces the plan to change, e.g. a subnet that is in use; null for a retry by the user
   * @returns null if the steps stay the same
   */
  readonly replan: (cause: LabError | null) => Promise<readonly Step[] | null>;
  /** Returns a better error for a failed step if its cause lies outside the lab, or else null. */
  readonly findOuterCause?: (error: LabError) => Promise<LabError | null>;
  /** What `quorate finish` must do if the run is interrupted. It is stored before the first step. */
  readonly resumeRecord?: OpenChange;
  /**
   * Returns advice after a failure, in full sentences: what was retained and how to continue. Null if there is none.
   */
  readonly getFailureAdvice?: () => Promise<string | null>;
  /**
   * Returns a second plan with which the run continues after `steps`, for work that can only be planned then. Undoing
   * the second plan does not undo `steps`.
   */
  readonly planNext?: () => Promise<RunPlan>;
  /** For a run that decides its steps as it goes. It is used instead of `steps`. */
  readonly conductedRun?: ConductedRun;
  /** The follow-up actions of a lab file, which run after the deploy. Each is planned when the previous one is done. */
  readonly followUps?: FollowUps;
  /** Called as soon as the nodes of this plan are running, to store data on them. */
  readonly onNodesRunning?: () => Promise<void>;
  /** Called when all steps are done. */
  readonly onDone?: () => Promise<void>;
  /** Called when all steps are undone. */
  readonly onUndone?: () => Promise<void>;
  /** The lab's nodes and networks at the time the plan was made, if known. */
  readonly found?: FoundResources;
  /** For a destroy: the objects that it has to remove. */
  readonly objectsToRemove?: LabInventory;
  /** For a destroy: set if the lab's snapshots are retained. */
  readonly keepsSnapshots?: true;
  /** For a drill: its measurements so far. */
  readonly getDrillView?: () => DrillView;
  /** For a drill: returns the plan that repairs the broken node, or null if nothing is broken. */
  readonly planRepair?: () => RunPlan | null;
  /** For an experiment: its report so far. */
  readonly getExperimentView?: () => ExperimentView;
  /** For a proof: its results so far. */
  readonly getProofView?: () => ProofView;
  /** For `quorate data load`: its result, once it has succeeded. */
  readonly getLoadResult?: () => LoadResult | null;
  /** Closes the terminals that cannot be used after this run. @returns the number of closed terminals */
  readonly closeTerminals: () => number;
}
