import { LabError } from '../../../shared/errors.ts';
import { thisProcess } from '../../lib/is-alive.ts';
import type { RunsDeps } from '../../core/runs/deps.ts';
import type { Plans } from '../../core/runs/plans.ts';
import type { RunPlan } from '../../core/runs/run-plan.ts';
import { Actions } from './faults/actions.ts';
import { Takeover } from './faults/takeover.ts';
import { busyError, type OpenTrials } from './open-trials.ts';
import { runTrial, trialRun } from './run-trial.ts';
import { readTrialLab } from './trial-lab.ts';
import { leftWords, Trial } from './trial.ts';
import { whenSafeToReturn } from './faults/guard.ts';
import { isOfProof, mustRestore } from '../../core/runs/snapshots/of-proofs.ts';
import { removeStep } from '../../core/runs/snapshots/restore.ts';
import { recreateMissing } from '../../core/runs/recovery/finish.ts';
import { planReplace } from '../../core/runs/replace-member.ts';
import { Disks } from './faults/disks.ts';

/**
 * What `finish` does after an interrupted trial: it is a trial without a schedule, which never erases the user's data.
 * Null if there was none.
 * @throws LabError 'lab/busy' if the trial still runs
 */
export async function planEnd(deps: RunsDeps, plans: Plans, open: OpenTrials, name: string): Promise<RunPlan | null> {
  const found = await open.of(name, () => deps.labs.find(name));
  if (found === null) return null;
  // A recipe test follows the advice of its own lab, which can be to finish it.
  if (found.runs && found.record.kind === 'recipe-test' && found.record.process?.pid === process.pid) return null;
  if (found.runs) throw busyError(name, found);
  const { record } = found;
  const snapshots = await deps.engine.snapshots.list(name);
  // Going back to a snapshot ends the trial, too.
  if (snapshots.some(mustRestore)) return null;
  const ofProof = snapshots.find(isOfProof);
  // An upgrade may have ended between two containers of a node.
  await recreateMissing(deps, name);
  const lab = await readTrialLab(deps, name);
  const clients = record.clients.filter((node) => lab.found.nodes.some((one) => one.node === node));
  const trial = new Trial(deps, lab, { ...record, clients, process: thisProcess() }, open);
  return trialRun(
    deps,
    { kind: 'finish', lab: name, title: `End the ${record.kind} in ${name}` },
    {
      isBack: () => trial.isBack,
      conduct: async (stage) => {
        const actions = new Actions(stage, trial, (asked) => plans.actionSteps(name, asked), false);
        const disks = new Disks(stage, trial, (node) => planReplace(deps, plans, name, { node, force: false }));
        const takeover = new Takeover(stage, trial, actions, disks);
        await runTrial(stage, trial, {
          schedule: () => Promise.resolve(),
          undo: async (attempt) =>
            (await attempt('A node cannot come back', () => whenSafeToReturn(trial))) && takeover.undo(attempt),
        });
        if (trial.left.length > 0) {
          const fix = `Restoring the snapshot ${ofProof?.name} goes back to before the proof, and discards all later changes.`;
          throw new LabError('engine/refused', trial.left.map(leftWords).join(' '), ofProof && { fix });
        }
        if (ofProof !== undefined) await stage.run([removeStep(deps.engine, ofProof)], { whole: true });
      },
    },
  );
}
