import type { WithChangedTimers } from '../../../shared/model/timer.ts';
import { listChangedTimers } from '../../core/recipes/timers.ts';
import type { RunsDeps } from '../../core/runs/deps.ts';
import { createUnrecordedOperator } from '../../core/steps/unrecorded-operator.ts';
import { listServingNodes, type TrialLab } from './trial-lab.ts';

const readTimeoutMs = 10_000;

/** Reads the key `timers` of a trial's report. Call it before the first fault, so that it delays no failover. */
export async function readChangedTimers(
  { engine }: Pick<RunsDeps, 'engine'>,
  lab: TrialLab,
): Promise<WithChangedTimers> {
  const { recipe, request, resources, view } = lab;
  const timers = recipe.listTimers?.(request);
  if (timers === undefined) return {};
  return {
    timers: await listChangedTimers(timers, {
      operator: createUnrecordedOperator(engine, resources, /* signal */ undefined, readTimeoutMs),
      view,
      nodes: listServingNodes(lab),
      parameters: recipe.info.parameters,
      settings: request.settings,
    }),
  };
}
