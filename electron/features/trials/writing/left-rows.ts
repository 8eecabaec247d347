import { LabError } from '../../../../shared/errors.ts';
import { hasVotes } from '../../../../shared/model/database.ts';
import { listed, plural } from '../../../../shared/text/sentences.ts';
import { tallyOf } from '../../../../shared/verdict/quorum.ts';
import { thisProcess } from '../../../lib/is-alive.ts';
import { wasPrimary } from '../../../core/recipes/guard/promotion.ts';
import type { RunsDeps } from '../../../core/runs/deps.ts';
import type { Step } from '../../../core/steps/step.ts';
import { toTheEnd } from '../changes.ts';
import { openClients } from '../clients/clients.ts';
import { Rows } from '../clients/rows.ts';
import type { OpenTrials } from '../open-trials.ts';
import { runTrial, type TrialPlan } from '../run-trial.ts';
import { Stage, workStep } from '../stage.ts';
import { holdersIn, readTrialLab, writtenIn, type TrialLab } from '../trial-lab.ts';
import { leftWords, Trial } from '../trial.ts';

/** In ms, for the removal to reach all copies. */
const removalLimit = 5000;

/**
 * Removes the rows of Keep writing from every copy that would not lose them by itself.
 * @throws LabError if some may be left
 */
export async function removeRows({ engine }: Pick<RunsDeps, 'engine'>, lab: TrialLab, id: string): Promise<void> {
  const database = writtenIn(lab, lab.view);
  const copies = database?.replicas.filter(({ node }) => holdersIn(lab).includes(node)) ?? [];
  const serving = copies.filter(({ answers }) => answers).map(({ node }) => node);
  if (database === undefined || serving.length === 0) throw new LabError('source/silent', 'No server responds.');
  const { leader, voting } = tallyOf(database);
  const nodes = hasVotes(database) ? [leader ?? voting[0] ?? serving[0] ?? ''] : serving;
  const clients = openClients(engine, lab, { id, nodes });
  const why = await new Rows(clients).removeOn(toTheEnd, nodes, removalLimit).finally(() => clients.close());
  if (why !== null) throw new LabError('source/silent', why);
  const away = copies.filter((one) => !hasVotes(database) && !one.answers && wasPrimary(database, one));
  const names = listed(away.map(({ node }) => node));
  if (away.length > 0)
    throw new LabError('source/silent', `${names} ${plural(away.length, 'does', 'do')} not respond.`);
}

/**
 * Runs a trial of Keep writing. It is no run, since users go on changing the lab.
 * @returns why rows are left, or null
 * @throws LabError
 */
export async function runUnseen(trial: Trial, plan: Pick<TrialPlan, 'schedule' | 'hasRows'>): Promise<string | null> {
  const { deps, name, record } = trial;
  const task = { ...toTheEnd, note: () => undefined, changed: () => undefined };
  const run = async (steps: readonly Step[]) => {
    for (const step of steps) if (step.kind === 'work') await step.run(task, () => undefined);
  };
  await runTrial(new Stage(deps, name, { run, finish: run }), trial, {
    ...plan,
    undo: () => Promise.resolve(true),
    removeRows: async () => removeRows(deps, await readTrialLab(deps, name), record.id),
  });
  return trial.left.map(leftWords).join(' ') || null;
}

/** Whether Keep writing has ended in a lab, or was killed, without removing its rows. */
export const hasLeftRows = async ({ labs }: RunsDeps, open: OpenTrials, lab: string): Promise<boolean> =>
  (await open.of(lab, () => labs.find(lab)))?.runs === false;

/** @returns why rows are still left, or null @throws LabError if the lab cannot be read */
export async function removeLeftRows(deps: RunsDeps, open: OpenTrials, name: string): Promise<string | null> {
  const lab = await readTrialLab(deps, name);
  const found = await open.of(name, () => Promise.resolve(lab.found));
  if (found?.runs !== false) return null;
  const trial = new Trial(deps, lab, { ...found.record, process: thisProcess() }, open);
  return runUnseen(trial, { schedule: () => Promise.resolve() });
}

/** The step with which `finish` does that. */
export const leftRowsStep = (deps: RunsDeps, open: OpenTrials, lab: string): Step =>
  workStep('writing', 'Remove the rows of Keep writing', async () => {
    const why = await removeLeftRows(deps, open, lab);
    if (why !== null) throw new LabError('engine/refused', why, { fix: 'Repair the lab, and finish it again.' });
  });
