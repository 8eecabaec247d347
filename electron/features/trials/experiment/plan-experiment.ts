import { LabError } from '../../../../shared/errors.ts';
import { getQuorum } from '../../../../shared/verdict/quorum.ts';
import { listLinkAbilities } from '../../../engines/link-program.ts';
import { requireEngineAbilities } from '../../../engines/unsupported-features.ts';
import { combineValidationErrors } from '../../../lib/files/validation-errors.ts';
import type { RunsDeps } from '../../../core/runs/deps.ts';
import type { RunPlan } from '../../../core/runs/run-plan.ts';
import { createTrialRecord, type OpenTrials } from '../open-trials.ts';
import { buildTrialRunPlan } from '../run-trial.ts';
import { readTrialLab, listServingNodes, requireUnsplitDatabase, type TrialLab } from '../trial-lab.ts';
import { Trial } from '../trial.ts';
import { ExperimentRun, type ExperimentRunDependencies } from './experiment-run.ts';
import type { ScheduleStep } from './file/schedule.ts';
import type { NamedExperiment } from './file/sources.ts';
import { resolveExperiment, withPlannedClient } from './preview.ts';

/**
 * Validates an experiment against a lab, creates the trial's record, and plans the run.
 * @throws LabError before anything is changed: 'lab/busy', 'input/*' with all validation errors, or
 *   'engine/refused' if the engine cannot apply its link faults
 */
export async function planExperiment(
  deps: RunsDeps,
  labName: string,
  namedExperiment: NamedExperiment,
  experimentOptions: ExperimentRunDependencies & { readonly openTrials: OpenTrials },
): Promise<RunPlan> {
  const lab = await readTrialLab(deps, labName);
  await experimentOptions.openTrials.assertNoOtherTrial(labName, lab.resources);
  const { application, force } = experimentOptions;
  const resolved = resolveExperiment(deps, withPlannedClient(lab, application?.client), namedExperiment, force);
  application?.assertNamedBy(resolved.steps.flatMap(({ nodes }) => nodes));
  const { isUpgrade } = namedExperiment;
  const [firstError] = resolved.errors;
  // An upgrade's schedule is generated, so report the error without a position in a file.
  if (isUpgrade && firstError !== undefined)
    throw new LabError(
      firstError.code,
      firstError.message,
      firstError.fix === undefined ? {} : { fix: firstError.fix },
    );
  if (firstError !== undefined) throw combineValidationErrors(resolved.errors, resolved.fileName);
  await requireEngineAbilities(deps.engine, listLinkAbilities(listLinkFaultKinds(resolved.steps, lab)));
  const record = createTrialRecord('experiment', lab.resources, {
    clients: listServingNodes(lab),
    leaders: listInitialLeaders(lab),
  });
  const experimentRun = new ExperimentRun(
    new Trial(
      deps,
      lab,
      { ...record, ...(isUpgrade ? { isUpgrade } : {}), ...(application && { hasApplication: true }) },
      experimentOptions.openTrials,
    ),
    resolved,
    experimentOptions,
  );
  const title = `Experiment: ${resolved.experiment.title}`;
  return {
    ...buildTrialRunPlan(deps, { kind: 'experiment', lab: labName, title }, experimentRun),
    getExperimentView: () => experimentRun.view,
  };
}

/** Lists the link faults of the steps, each once for every network that it would affect. */
function listLinkFaultKinds(steps: readonly ScheduleStep[], { view }: TrialLab) {
  return steps.flatMap((step) => {
    if (step.kind !== 'link' && step.kind !== 'partition') return [];
    const fault = step.kind === 'link' ? step.fault : { network: step.network, delayMs: 0 };
    const networks = fault.network === undefined ? view.networks.map(({ role }) => role) : [fault.network];
    return networks.map((network) => ({ ...fault, network }));
  });
}

/**
 * Returns the current leader as a list, which is empty for a leaderless database.
 * @throws LabError 'input/invalid' unless the database accepts writes
 */
function listInitialLeaders(lab: TrialLab): readonly string[] {
  const database = requireUnsplitDatabase(lab);
  const { leader, state } = getQuorum(database);
  const isLeaderless = database.traits.leaderless === true;
  if (leader !== null) return [leader];
  if (isLeaderless && state === 'quorum') return [];
  throw new LabError('input/invalid', `${database.title} has no ${isLeaderless ? 'quorum' : 'leader'} at the moment.`, {
    field: 'lab',
    fix: 'Repair the lab first.',
  });
}
