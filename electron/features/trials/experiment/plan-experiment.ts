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

/** @throws LabError 'input/*' with all mistakes | 'lab/busy', before anything is changed */
export async function planExperiment(
  deps: RunsDeps,
  name: string,
  named: NamedExperiment,
  parts: ExperimentParts & { readonly open: OpenTrials },
): Promise<RunPlan> {
  const lab = await readTrialLab(deps, name);
  await parts.open.refuseOthers(name, lab.found);
  const fitted = fit(deps, lab, named, parts.force);
  const { isUpgrade } = named;
  const [first] = fitted.mistakes;
  // The user has written no file that a position could point into.
  if (isUpgrade && first !== undefined)
    throw new LabError(first.code, first.message, first.fix === undefined ? {} : { fix: first.fix });
  if (first !== undefined) throw errorOf(fitted.mistakes, fitted.file);
  const record = newRecord('experiment', lab.found, { clients: servingIn(lab), leaders: firstLeader(lab) });
  const run = new ExperimentRun(
    new Trial(deps, lab, { ...record, ...(isUpgrade && { isUpgrade }) }, parts.open),
    fitted,
    parts,
  );
  const title = `Experiment: ${fitted.experiment.title}`;
  return { ...trialRun(deps, { kind: 'experiment', lab: name, title }, run), experiment: () => run.view };
}

/** None if the members elect no leader. @throws LabError 'input/invalid' unless the database takes writes */
function firstLeader(lab: TrialLab): readonly string[] {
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
