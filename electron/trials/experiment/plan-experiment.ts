import { LabError } from '../../../shared/errors.ts';
import type { ExperimentAsked } from '../../../shared/model/experiment.ts';
import { listed } from '../../../shared/text/sentences.ts';
import { quorumOf } from '../../../shared/verdict/quorum.ts';
import { usableNodes } from './file/check-steps.ts';
import { busyError, thisProcess } from './open-experiments.ts';
import { readSource } from './file/sources.ts';
import { errorOf } from '../../files/mistakes.ts';
import type { RunsDeps } from '../../runs/deps.ts';
import type { Conductor, RunPlan } from '../../runs/run-plan.ts';
import { Actions, type PlanAction } from './actions.ts';
import { experimentGuard } from './experiment-guard.ts';
import { ExperimentRun } from './experiment-run.ts';
import { fit, readExperimentLab, type ExperimentLab } from './preview.ts';
import { putBack } from './put-back.ts';
import { Stage } from './stage.ts';
import { Takeover } from './takeover.ts';
import { newSeries } from '../../recipes/series.ts';

// Terminals stay open, because the nodes come back.
const conducted = { steps: [], replan: () => Promise.resolve(null), closeTerminals: () => 0 };

/** @throws LabError 'input/*' with all mistakes | 'lab/busy', before anything is changed */
export async function planExperiment(
  deps: RunsDeps,
  name: string,
  { source, force }: ExperimentAsked,
  planAction: PlanAction,
): Promise<RunPlan> {
  const named = await readSource(source);
  const lab = await readExperimentLab(deps, name);
  const open = await deps.experiments?.open.of(name, lab.found);
  if (open) throw busyError(name, open.runs);
  const fitted = fit(deps, lab, named, force);
  if (fitted.mistakes.length > 0) throw errorOf(fitted.mistakes, fitted.file);
  const { clients, leader } = startOf(lab);
  const stage = new Stage(deps, lab, {
    id: newSeries(),
    process: thisProcess(),
    containers: lab.found.nodes.map(({ id }) => id),
    clients,
    hasBegun: false,
    links: null,
    broken: [],
    leaders: [leader],
    digest: null,
  });
  const run = new ExperimentRun(
    stage,
    new Actions(stage, planAction, force),
    fitted,
    experimentGuard(lab, fitted.steps, force),
  );
  const title = `Experiment: ${fitted.experiment.title}`;
  return { ...conducted, kind: 'experiment', lab: name, title, conducted: run, experiment: () => run.view };
}

/** What `finish` does after an interrupted experiment. Null if there was none. It never erases the user's data. */
export async function planExperimentEnd(deps: RunsDeps, name: string, planAction: PlanAction): Promise<RunPlan | null> {
  if (deps.experiments === undefined || !(await deps.experiments.open.has(name))) return null;
  const open = await deps.experiments.open.of(name, await deps.labs.find(name));
  if (!open) return null;
  const lab = await readExperimentLab(deps, name);
  const clients = open.record.clients.filter((node) => lab.found.nodes.some((one) => one.node === node));
  const stage = new Stage(deps, lab, { ...open.record, clients });
  const ending = {
    isBack: false,
    conduct: async (conductor: Conductor) => {
      stage.open(conductor);
      await stage.note({ process: thisProcess() });
      const takeover = new Takeover(stage, new Actions(stage, planAction, false));
      const { left, isOpen } = await putBack(stage, takeover).finally(() => stage.close());
      ending.isBack = !isOpen;
      if (left.length > 0) throw new LabError('engine/refused', left.join(' '));
    },
  };
  return { ...conducted, kind: 'finish', lab: name, title: `End the experiment in ${name}`, conducted: ending };
}

/** An experiment of another process would take a change for the effect of its faults. @throws LabError 'lab/busy' */
export async function refuseDuringExperiment(deps: RunsDeps, lab: string): Promise<void> {
  if (deps.experiments === undefined || !(await deps.experiments.open.has(lab))) return;
  if ((await deps.experiments.open.of(lab, await deps.labs.find(lab)))?.runs === true) throw busyError(lab, true);
}

/** @throws LabError 'input/invalid' unless the lab has exactly one leader */
function startOf({ view, canary }: ExperimentLab): { readonly clients: readonly string[]; readonly leader: string } {
  const refuse = (message: string, fix: string) => new LabError('input/invalid', message, { field: 'lab', fix });
  const database = view.databases.find(({ id }) => id === canary.database);
  if (view.state === 'incomplete' || database === undefined)
    throw refuse(`${view.name} is only partly deployed.`, `\`quorate finish ${view.name}\``);
  const { leader, leaders, state } = quorumOf(database);
  const repair = 'Repair the lab first.';
  if (state === 'split') throw refuse(`${database.title} is split: ${listed(leaders)} each accept writes.`, repair);
  if (leader === null) throw refuse(`${database.title} has no leader at the moment.`, repair);
  const serves = (node: string) =>
    database.replicas.some((one) => one.node === node && one.kind !== 'none' && one.answers);
  return { clients: usableNodes(view).filter(serves), leader };
}
