import { LabError } from '../../../../shared/errors.ts';
import type { Engine } from '../../../engines/engine.ts';
import type { Found } from '../../../engines/found.ts';
import { auxiliaryRole } from '../../../engines/labels.ts';
import { known, type StepOf } from '../../steps/step.ts';
import { labelledRequest } from '../../labs/lab-view.ts';
import type { Recipe } from '../../recipes/recipe.ts';
import type { RunPlan } from '../run-plan.ts';
import type { RunsDeps } from '../deps.ts';
import { knownRecipeOf } from '../../recipes/catalogue.ts';
import { commandsStep, on } from '../../recipes/commands.ts';
import { dataTimeoutMs, oneLoadAtATime } from '../../recipes/data/data.ts';

/** Milliseconds for an idle node to say so, also on a busy machine. */
const idleTimeout = 1500;

/** Milliseconds for the step. The command has its own, shorter limit. */
const stepTimeout = 190_000;

/**
 * Plans a change of a lab. Commands keep running in the nodes after their backend was killed. A plan that is made
 * meanwhile could repeat them, or be refused because of them. So if there are any, the run starts with a step that
 * waits for them, and makes the actual plan afterwards.
 * @param run the run's kind, lab and title until then
 */
export async function planWhenIdle(
  { engine, labs, recipes, openChanges }: Pick<RunsDeps, 'engine' | 'labs' | 'recipes' | 'openChanges'>,
  run: Pick<RunPlan, 'kind' | 'lab' | 'title' | 'snapshot'>,
  plan: () => Promise<RunPlan>,
): Promise<RunPlan> {
  const found = await labs.find(run.lab);
  const step = await waitStep(engine, knownRecipeOf(recipes, labelledRequest(run.lab, found), found), found);
  const open = await openChanges?.of(run.lab, () => Promise.resolve(found));
  const steps = [...(open?.rest.do === 'load-data' ? [loadStep(found)] : []), ...(step === null ? [] : [step])];
  if (steps.length === 0) return plan();
  return { ...run, steps, replan: () => Promise.resolve(steps), becomes: plan, closeTerminals: () => 0 };
}

function loadStep({ nodes }: Pick<Found, 'nodes'>): StepOf<'commands'> {
  const chains = nodes.filter(({ state }) => state === 'running').map(({ node }) => [oneLoadAtATime(on(node, 'true'))]);
  return commandsStep('rest-of-load', 'Wait for the end of the interrupted load', chains, {
    timeout: dataTimeoutMs,
    note: 'It replaces everything or nothing. Look at the data to see which.',
  });
}

/** Null if no commands are running. Ignores nodes that cannot be asked: the actual plan deals with them. */
async function waitStep(
  engine: Pick<Engine, 'exec'>,
  recipe: Pick<Recipe, 'waitUntilIdle'> | undefined,
  { nodes }: Pick<Found, 'nodes'>,
): Promise<StepOf<'commands'> | null> {
  if (recipe?.waitUntilIdle === undefined) return null;
  const { waitUntilIdle } = recipe;
  const members = nodes.filter(({ state, labels }) => state === 'running' && auxiliaryRole(labels) === null);
  const asked = members.map(async ({ id, node }) => {
    try {
      const words = known(waitUntilIdle(node).words, new Map());
      return (await engine.exec(id, words, { timeout: idleTimeout })).timedOut ? [node] : [];
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      return [];
    }
  });
  const busy = (await Promise.all(asked)).flat().toSorted();
  if (busy.length === 0) return null;
  return {
    kind: 'commands',
    id: 'rest',
    title: 'Wait for running commands',
    note: 'They were started before this run. Its steps are planned when they have ended.',
    timeout: stepTimeout,
    chains: busy.map((node) => [waitUntilIdle(node)]),
    explain: (output, { node }) => {
      const last = output.trim().split('\n').at(-1) ?? '';
      return {
        message: last === '' ? `${node} does not respond.` : `A command is still running on ${node}: ${last}`,
        fix: `Wait until it has ended, or end it in a terminal of ${node}. Then try again.`,
      };
    },
  };
}
