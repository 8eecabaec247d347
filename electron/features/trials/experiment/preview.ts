import type { ExperimentCard, ExperimentPreview, ExperimentSource } from '../../../../shared/model/experiment.ts';
import { lackOf } from '../../../engines/lacks.ts';
import { checkWithLab, type StepsLab } from './file/check-steps.ts';
import { drawSteps } from './file/draw-steps.ts';
import { stepWords, waitsOf, type ScheduleStep } from './file/schedule.ts';
import { cardOf, readShipped, readSource, type NamedExperiment } from './file/sources.ts';
import { firstFault } from './first-fault.ts';
import { problemsOf, type Mistake } from '../../../lib/files/mistakes.ts';
import { hasForce } from '../../../core/recipes/losses.ts';
import type { Recipe } from '../../../core/recipes/recipe.ts';
import type { RunsDeps } from '../../../core/runs/deps.ts';
import { readTrialLab, servingIn, usableNodes, type TrialLab } from '../trial-lab.ts';

/** An experiment resolved for one lab: its concrete steps, and all validation errors (`mistakes`). */
export interface FittedExperiment extends NamedExperiment {
  readonly steps: readonly ScheduleStep[];
  readonly mistakes: readonly Mistake[];
}

/**
 * Resolves an experiment for a lab: generates the steps if it only has a seed, and adds the validation errors that
 * depend on the lab.
 */
export function fit(deps: RunsDeps, lab: TrialLab, named: NamedExperiment, force: boolean): FittedExperiment {
  const { engine } = deps;
  const unsupported: StepsLab['lacks'] = {
    pause: lackOf(engine, ['pause'])?.message ?? null,
  };
  const nodes = usableNodes({ nodes: lab.view.nodes.filter(({ auxiliary }) => auxiliary === undefined) });
  const { schedule } = named.experiment;
  const faultTargets = { nodes, canPause: unsupported.pause === null };
  const steps = 'steps' in schedule ? schedule.steps : drawSteps(schedule.seed, schedule.faults, faultTargets);
  return {
    ...named,
    steps,
    mistakes: [...named.mistakes, ...checkWithLab(steps, { ...lab, lacks: unsupported, force })],
  };
}

/**
 * Whether the steps can overwrite one node's data with another's, through a destructive action or a manual failover.
 */
export function mayErase({ canary, info }: Recipe, steps: readonly ScheduleStep[]): boolean {
  const erases = (id: string) =>
    info.actions.some((one) => one.id === id && (hasForce(one) || one.loses !== undefined));
  return steps.some((step) =>
    step.kind === 'action' ? erases(step.action) : step.kind === 'failover' && canary?.byHand !== undefined,
  );
}

/**
 * Returns what an experiment would do in a lab, without changing it. Steps that need `--force` are not reported as
 * errors, because the user can still give it.
 * @throws LabError 'input/*'
 */
export async function previewExperiment(
  deps: RunsDeps,
  name: string,
  source: ExperimentSource,
): Promise<ExperimentPreview> {
  const named = await readSource(source);
  const lab = await readTrialLab(deps, name);
  const { steps, mistakes } = fit(deps, lab, named, true);
  return {
    ...cardOf(named),
    steps: steps.map(
      (step) => `${stepWords(step, lab.recipe.info.actions)}${step.as === undefined ? '' : ` (${step.as})`}`,
    ),
    waits: waitsOf(steps),
    firstFault:
      mistakes.length > 0
        ? null
        : firstFault(lab.view, steps, { database: lab.canary.database, clients: servingIn(lab) }),
    mayErase: mayErase(lab.recipe, steps),
    problems: problemsOf(mistakes),
  };
}

/** Lists the built-in experiments that can run in a lab. */
export async function fittingExperiments(deps: RunsDeps, name: string): Promise<readonly ExperimentCard[]> {
  const lab = await readTrialLab(deps, name);
  return (await readShipped()).filter((named) => fit(deps, lab, named, false).mistakes.length === 0).map(cardOf);
}
