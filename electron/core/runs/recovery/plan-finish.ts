import { withDueData } from '../data/initial-data.ts';
import type { RunsDeps } from '../deps.ts';
import { planRestOfForming } from '../form-rest.ts';
import type { TrialHooks } from '../live-runs.ts';
import type { RunPlanner } from '../plans.ts';
import { planRestOfMove } from '../rollout/finish-move.ts';
import type { RunPlan } from '../run-plan.ts';
import { planRestOfReplacement } from '../snapshots/set-aside.ts';
import { planRestOfChange } from './rest-of-change.ts';
import { planRestOfRestore } from './rest-of-restore.ts';
import { planWhenIdle } from './running-commands.ts';
import { planSnapshotRollback } from './snapshot-rollback.ts';

/** What the user asks of `quorate finish`. */
export interface FinishRequest {
  readonly lab: string;
  /** The follow-up action to continue with, counted from 1. By default the first one that has not run. */
  readonly firstFollowUpNumber: number | undefined;
  /** Whether to run the steps that the user has not typed yet, in place of the rest of the deploy. */
  readonly formsCluster: boolean;
}

/**
 * Plans whatever was left unfinished after a backend was killed or a run failed. It uses the first of these plans that
 * applies:
 * 1. Complete the move of a node to another image, and clean up after an interrupted trial.
 * 2. Complete the restore of a snapshot, or end a proof.
 * 3. Complete an interrupted change.
 * 4. Complete the deploy, and run its remaining follow-up actions.
 *
 * It then loads the `data` of the deploy, if that is still due. If the lab was being replaced, it removes the old lab
 * last, or brings that back if there is no new one.
 */
export function planFinish(
  deps: RunsDeps,
  planner: RunPlanner,
  trials: TrialHooks | undefined,
  { lab, firstFollowUpNumber, formsCluster }: FinishRequest,
): Promise<RunPlan> {
  const runIdentity = { kind: 'finish', lab, title: `Finish ${lab}` } as const;
  // If Keep writing has left rows behind, a plan that only removes them comes first, and the run continues with
  // `planNext`.
  const planRestOfDeploy = async (): Promise<RunPlan> => {
    const rowRemoval = (await trials?.planLeftoverRowRemoval(deps, lab)) ?? null;
    const planNext = () => planner.finish(lab, firstFollowUpNumber);
    if (rowRemoval === null) return planNext();
    return {
      ...runIdentity,
      steps: [rowRemoval],
      replan: () => Promise.resolve(null),
      planNext,
      closeTerminals: () => 0,
    };
  };
  const planTrialCleanup = () => trials?.planInterruptedTrialCleanup(deps, planner, lab);
  const choosePlan = async (): Promise<RunPlan> =>
    (await planRestOfMove(deps, lab, planTrialCleanup)) ??
    (await planTrialCleanup()) ??
    (await planRestOfRestore(deps, lab, choosePlan)) ??
    (await planSnapshotRollback(deps, lab)) ??
    (await planRestOfChange(deps, planner, lab, firstFollowUpNumber)) ??
    (formsCluster ? await planRestOfForming(deps, lab) : null) ??
    planRestOfDeploy();
  return planRestOfReplacement(deps, lab, async () =>
    withDueData(deps, await planWhenIdle(deps, runIdentity, choosePlan)),
  );
}
