import { LabError } from '../../../../shared/errors.ts';
import type { Engine } from '../../../engines/engine.ts';
import type { FoundResources } from '../../../engines/found-resources.ts';
import { getAuxiliaryRole } from '../../../engines/labels.ts';
import { resolveArguments, type StepOf } from '../../steps/step.ts';
import { readRequestOrGuess } from '../../labs/lab-view.ts';
import type { Recipe } from '../../recipes/recipe.ts';
import type { RunPlan } from '../run-plan.ts';
import type { RunsDeps } from '../deps.ts';
import { findLabRecipe } from '../../recipes/catalogue.ts';
import { commandsStep, nodeCommand } from '../../recipes/commands.ts';
import { dataTimeoutMs, withLoadLock } from '../../recipes/data/data.ts';

/**
 * How long an idle node may take to confirm that it is idle, even on a busy machine. A node that takes longer counts as
 * busy.
 */
const idleTimeoutMs = 1500;

/** The timeout of the step that waits for busy nodes. The command in that step has its own, shorter timeout. */
const stepTimeoutMs = 190_000;

/**
 * Calls `makePlan` once the lab's nodes are idle. Commands keep running in the nodes after the backend that started
 * them was killed. A plan made in the meantime could repeat those commands, or be refused because of them.
 *
 * If such commands are running, this returns a preliminary plan that only waits for them. The run then continues with
 * the actual plan.
 */
export async function planWhenIdle(
  { engine, labs, recipes, openChanges }: Pick<RunsDeps, 'engine' | 'labs' | 'recipes' | 'openChanges'>,
  runIdentity: Pick<RunPlan, 'kind' | 'lab' | 'title' | 'snapshot'>,
  makePlan: () => Promise<RunPlan>,
): Promise<RunPlan> {
  const resources = await labs.requireResources(runIdentity.lab);
  const waitStep = await planWaitForCommands(
    engine,
    findLabRecipe(recipes, readRequestOrGuess(runIdentity.lab, resources), resources),
    resources,
  );
  // An open change is the record of an interrupted run. Its `rest` is the work that remains.
  const openChange = await openChanges?.findApplicable(runIdentity.lab, () => Promise.resolve(resources));
  const wasLoadInterrupted = openChange?.rest.do === 'load-data';
  const steps = [
    ...(wasLoadInterrupted ? [buildWaitForLoadStep(resources)] : []),
    ...(waitStep === null ? [] : [waitStep]),
  ];
  if (steps.length === 0) return makePlan();
  return {
    ...runIdentity,
    steps,
    // A retry waits with the same steps.
    replan: () => Promise.resolve(steps),
    planNext: makePlan,
    // Waiting makes no terminal unusable, so the number of closed terminals is 0.
    closeTerminals: () => 0,
  };
}

/**
 * Builds the step that waits for an interrupted `quorate data load`. A load holds a lock in its node, so running `true`
 * under that lock waits for its end.
 */
function buildWaitForLoadStep({ nodes }: Pick<FoundResources, 'nodes'>): StepOf<'commands'> {
  const chains = nodes
    .filter(({ state }) => state === 'running')
    .map(({ node }) => [withLoadLock(nodeCommand(node, 'true'))]);
  return commandsStep('rest-of-load', 'Wait for the end of the interrupted load', chains, {
    timeout: dataTimeoutMs,
    note: 'It replaces everything or nothing. Look at the data to see which.',
  });
}

/**
 * Builds the step that waits for commands still running in the nodes, or returns null if there are none. The recipe
 * provides a command that blocks until a node is idle. It runs twice: now with a short timeout, to find the busy nodes,
 * and then in the step, on those nodes. Nodes that cannot be queried are ignored: the actual plan deals with them.
 */
async function planWaitForCommands(
  engine: Pick<Engine, 'exec'>,
  recipe: Pick<Recipe, 'buildIdleWaitCommand'> | undefined,
  { nodes }: Pick<FoundResources, 'nodes'>,
): Promise<StepOf<'commands'> | null> {
  if (recipe?.buildIdleWaitCommand === undefined) return null;
  const { buildIdleWaitCommand } = recipe;
  const members = nodes.filter(({ state, labels }) => state === 'running' && getAuxiliaryRole(labels) === null);
  const busyNodeChecks = members.map(async ({ id, node }) => {
    try {
      const argv = resolveArguments(buildIdleWaitCommand(node).words, new Map());
      return (await engine.exec(id, argv, { timeoutMs: idleTimeoutMs })).timedOut ? [node] : [];
    } catch (error) {
      if (!(error instanceof LabError)) throw error;
      return [];
    }
  });
  const busyNodes = (await Promise.all(busyNodeChecks)).flat().toSorted();
  if (busyNodes.length === 0) return null;
  return {
    kind: 'commands',
    id: 'rest',
    title: 'Wait for running commands',
    note: 'They were started before this run. Its steps are planned when they have ended.',
    timeout: stepTimeoutMs,
    chains: busyNodes.map((node) => [buildIdleWaitCommand(node)]),
    explainFailure: (output, { node }) => {
      const lastLine = output.trim().split('\n').at(-1) ?? '';
      return {
        message: lastLine === '' ? `${node} does not respond.` : `A command is still running on ${node}: ${lastLine}`,
        fix: `Wait until it has ended, or end it in a terminal of ${node}. Then try again.`,
      };
    },
  };
}
