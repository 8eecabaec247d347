import { LabError } from '../../../../shared/errors.ts';
import { hasElections } from '../../../../shared/model/replication.ts';
import { formatList, plural } from '../../../../shared/text/sentences.ts';
import { getTally } from '../../../../shared/verdict/quorum.ts';
import { thisProcess } from '../../../lib/process-liveness.ts';
import { wasPrimary } from '../../../core/recipes/guard/promotion.ts';
import type { RunsDeps } from '../../../core/runs/deps.ts';
import type { Step } from '../../../core/steps/step.ts';
import { neverCancelled } from '../condition-waiter.ts';
import { createTrialClients } from '../clients/trial-clients.ts';
import { TrialRows } from '../clients/trial-rows.ts';
import type { OpenTrials } from '../open-trials.ts';
import { runTrial, type TrialPlan } from '../run-trial.ts';
import { TrialStage, workStep } from '../trial-stage.ts';
import { listReplicaNodes, readTrialLab, findWrittenDatabase, type TrialLab } from '../trial-lab.ts';
import { describeRollbackFailure, Trial } from '../trial.ts';

// A *session* is one use of Keep writing. It is implemented as a trial without faults, whose test clients write rows
// that carry the session's id. The trial's record stays in `OpenTrials` until these rows are removed. They are
// *leftover* if the session has ended before that, e.g. because its process was killed.

/** The time for the removal to reach all replicas. */
const removalTimeoutMs = 5000;

/**
 * Removes the rows of a session. In a database with elections, one server does that for all replicas. In one without,
 * several servers may have accepted writes, so each responding replica is cleaned.
 * @throws LabError if some rows may remain
 */
export async function removeWritingRows(
  { engine }: Pick<RunsDeps, 'engine'>,
  lab: TrialLab,
  sessionId: string,
): Promise<void> {
  const database = findWrittenDatabase(lab, lab.view);
  const replicas = database?.replicas.filter(({ node }) => listReplicaNodes(lab).includes(node)) ?? [];
  const respondingNodes = replicas.filter(({ answers }) => answers).map(({ node }) => node);
  if (database === undefined || respondingNodes.length === 0)
    throw new LabError('source/silent', 'No server responds.');
  const { leader, voting: workingVoters } = getTally(database);
  const preferredNode = leader ?? workingVoters[0] ?? respondingNodes[0] ?? '';
  const nodesToClean = hasElections(database) ? [preferredNode] : respondingNodes;
  const clients = createTrialClients(engine, lab, { id: sessionId, nodes: nodesToClean });
  const failure = await new TrialRows(clients)
    .removeFromNodes(neverCancelled, nodesToClean, removalTimeoutMs)
    .finally(() => clients.close());
  if (failure !== null) throw new LabError('source/silent', failure);
  // A primary that has stopped responding was not cleaned, and would bring its rows back when it returns.
  const unreachablePrimaries = replicas.filter(
    (replica) => !hasElections(database) && !replica.answers && wasPrimary(database, replica),
  );
  const names = formatList(unreachablePrimaries.map(({ node }) => node));
  if (unreachablePrimaries.length > 0)
    throw new LabError('source/silent', `${names} ${plural(unreachablePrimaries.length, 'does', 'do')} not respond.`);
}

/**
 * Runs a session's trial, and removes its rows afterwards. Other trials are runs, but a run would lock the lab, and
 * users go on changing the lab during Keep writing. So this one runs in the background.
 * @param plan `runSchedule` does the session's writing, and `shouldRemoveRows` can skip the removal
 * @returns why rows remain, or null
 * @throws LabError
 */
export async function runBackgroundTrial(
  trial: Trial,
  plan: Pick<TrialPlan, 'runSchedule' | 'shouldRemoveRows'>,
): Promise<string | null> {
  const { deps, name: labName, record } = trial;
  const task = { ...neverCancelled, note: () => undefined, notifyChange: () => undefined };
  // There is no run to show the steps in, so they are executed directly.
  const executeSteps = async (steps: readonly Step[]) => {
    for (const step of steps) if (step.kind === 'work') await step.run(task, () => undefined);
  };
  await runTrial(new TrialStage(deps, labName, { run: executeSteps, runUncancellable: executeSteps }), trial, {
    ...plan,
    // There are no faults to undo, since Keep writing injects none. `true` reports success.
    endFaults: () => Promise.resolve(true),
    removeRows: async () => removeWritingRows(deps, await readTrialLab(deps, labName), record.id),
  });
  const failureText = trial.rollbackFailures.map(describeRollbackFailure).join(' ');
  return failureText === '' ? null : failureText;
}

/** Whether a lab has the record of a session that no longer runs, and that therefore has not removed its rows. */
export const hasLeftoverRows = async ({ labs }: RunsDeps, openTrials: OpenTrials, lab: string): Promise<boolean> =>
  (await openTrials.find(lab, () => labs.requireResources(lab)))?.isRunning === false;

/**
 * Removes the rows that an earlier Keep writing session left, if any.
 * @returns why rows still remain, or null
 * @throws LabError if the lab cannot be read
 */
export async function removeLeftoverRows(
  deps: RunsDeps,
  openTrials: OpenTrials,
  labName: string,
): Promise<string | null> {
  const lab = await readTrialLab(deps, labName);
  const openTrial = await openTrials.find(labName, () => Promise.resolve(lab.resources));
  if (openTrial === null || openTrial.isRunning) return null;
  // This process takes over the session's record, and resumes the trial without writing. All that is left of it is the
  // removal of the rows.
  const trial = new Trial(deps, lab, { ...openTrial.record, process: thisProcess() }, openTrials);
  return runBackgroundTrial(trial, { runSchedule: () => Promise.resolve() });
}

/** The step with which `quorate finish` removes the leftover rows of Keep writing. */
export const leftoverRowsStep = (deps: RunsDeps, openTrials: OpenTrials, lab: string): Step =>
  workStep('writing', 'Remove the rows of Keep writing', async () => {
    const failure = await removeLeftoverRows(deps, openTrials, lab);
    if (failure !== null)
      throw new LabError('engine/refused', failure, { fix: 'Repair the lab, and finish it again.' });
  });
