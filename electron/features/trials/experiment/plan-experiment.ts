import { LabError } from '../../../../shared/errors.ts';
import { quorumOf } from '../../../../shared/verdict/quorum.ts';
import { errorOf } from '../../../lib/files/mistakes.ts';
import type { RunsDeps } from '../../../core/runs/deps.ts';
import type { RunPlan } from '../../../core/runs/run-plan.ts';
import { newRecord, type OpenTrials } from '../open-trials.ts';
import { trialRun } from '../run-trial.ts';
import { readTrialLab, servingIn, wholeDatabase, type TrialLab } from '../trial-lab.ts';
import { Trial } from '../trial.ts';
import { ExperimentRun, type ExperimentParts } from './experiment-run.ts';
import type { NamedExperiment } from './file/sources.ts';
import { fit } from './preview.ts';

/**
 * Validates an experiment against a lab, and plans its run.
 * @throws LabError 'input/*' with all validation errors | 'lab/busy', before anything is changed
 */
export async function planExperiment(
  deps: RunsDeps,
  name: string,
  named: NamedExperiment,
  dependencies: ExperimentParts & { readonly open: OpenTrials },
): Promise<RunPlan> {
  const lab = await readTrialLab(deps, name);
  await dependencies.open.refuseOthers(name, lab.found);
  const fitted = fit(deps, lab, named, dependencies.force);
  const { isUpgrade } = named;
  const [firstError] = fitted.mistakes;
  // An upgrade's schedule is generated, so report the error without a position in a file.
  if (isUpgrade && firstError !== undefined)
    throw new LabError(
      firstError.code,
      firstError.message,
      firstError.fix === undefined ? {} : { fix: firstError.fix },
    );
  if (firstError !== undefined) throw errorOf(fitted.mistakes, fitted.file);
  const record = newRecord('experiment', lab.found, { clients: servingIn(lab), leaders: listInitialLeaders(lab) });
  const run = new ExperimentRun(
    new Trial(deps, lab, { ...record, ...(isUpgrade && { isUpgrade }) }, dependencies.open),
    fitted,
    dependencies,
  );
  const title = `Experiment: ${fitted.experiment.title}`;
  return { ...trialRun(deps, { kind: 'experiment', lab: name, title }, run), experiment: () => run.view };
}

/**
 * Returns the current leader as a list, which is empty for a leaderless database.
 * @throws LabError 'input/invalid' unless the database accepts writes
 */
function listInitialLeaders(lab: TrialLab): readonly string[] {
  const database = wholeDatabase(lab);
  const { leader, state } = quorumOf(database);
  const isLeaderless = database.traits.leaderless === true;
  if (leader !== null) return [leader];
  if (isLeaderless && state === 'quorum') return [];
  throw new LabError('input/invalid', `${database.title} has no ${isLeaderless ? 'quorum' : 'leader'} at the moment.`, {
    field: 'lab',
    fix: 'Repair the lab first.',
  });
}
