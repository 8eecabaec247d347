import { LabError } from '../../../../shared/errors.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import type { Engines } from '../../../engines/engine.ts';
import { deriveLabSubnets } from '../../../engines/subnets.ts';
import type { RecipeFile } from '../../../core/recipe-folders/format/recipe-file.ts';
import { getStepMembers } from '../../../core/recipe-folders/plans/members.ts';
import { planRecipeLeaveSteps } from '../../../core/recipe-folders/plans/remove.ts';
import { buildMemberVariables, folderLabNetwork, buildScriptArgv } from '../../../core/recipe-folders/run-script.ts';
import { executeSteps } from '../../../core/steps/execute.ts';
import { ExecutionRecord } from '../../../core/steps/execution-record.ts';
import { withFailedStep, type RecipeTestBackend, type ScriptCall } from './backend.ts';
import { buildPortVariables } from '../../../core/recipe-folders/port-variables.ts';

/**
 * Creates the backend with which a recipe test runs the recipe's scripts on real engines.
 * @param file the parsed `recipe.yaml` of a recipe folder; null for a built-in recipe
 */
export function createRecipeTestBackend(
  file: RecipeFile | null,
  services: Pick<RecipeTestBackend, 'client' | 'openTrials'> & {
    readonly engine: Pick<Engines, 'list' | 'exec' | 'getForLab'>;
  },
): RecipeTestBackend {
  const { client, engine, openTrials } = services;
  return {
    client,
    engine,
    openTrials,
    runScript: (view, node, script, execOptions) => {
      const containerId = view.nodes.find(({ name }) => name === node)?.id;
      if (containerId === undefined) return Promise.reject(new LabError('node/not-running', `${node} does not exist.`));
      const environment = { ...getScriptVariables(file, view, node, script), ...script.extraVariables };
      return engine.exec(containerId, buildScriptArgv(script.text, script.user, execOptions.timeoutMs), {
        ...execOptions,
        environment,
      });
    },
    runLeaveSteps: async (view, node, signal) => {
      if (file === null) throw new LabError('internal', 'Only a folder has the steps of leave.');
      await runLeaveSteps(file, await engine.getForLab(view.name), { view, node }, signal);
    },
  };
}

/**
 * Returns the variables that a script gets in addition to its node's environment. In a recipe folder, they depend on
 * the kind of script (`variableScope`):
 * - `node`, e.g. a status script, gets none.
 * - `client`, a script of a test client, gets `$members` and `$addresses`.
 * - `step` also gets `$leader`, `$leaderAddress` and the ports.
 *
 * The scripts of a built-in recipe always get `$node`, `$address` and the members.
 */
function getScriptVariables(
  file: RecipeFile | null,
  view: LabView,
  node: string,
  { variableScope }: ScriptCall,
): Record<string, string> {
  const getAddress = (nodeName: string | null) =>
    view.nodes.find(({ name }) => name === nodeName)?.addresses[0]?.address ?? '';
  const buildVariablesOfMembers = (names: readonly string[]) =>
    buildMemberVariables(names.map((name) => [name, getAddress(name)]));
  const isBuiltInRecipe = file === null;
  if (isBuiltInRecipe) {
    // Only the nodes of a recipe folder have `node` and `address` in their environment.
    const memberNames = view.nodes.filter(({ auxiliary }) => auxiliary === undefined).map(({ name }) => name);
    return { node, address: getAddress(node), ...buildVariablesOfMembers(memberNames) };
  }
  if (variableScope === 'node') return {};
  const { allNodes, leader } = getStepMembers(file, view);
  const memberVariables = buildVariablesOfMembers(allNodes);
  return variableScope === 'client'
    ? memberVariables
    : {
        ...memberVariables,
        ...buildPortVariables(file, view.databases),
        leader: leader ?? '',
        leaderAddress: getAddress(leader),
      };
}

/**
 * Runs the recipe's `leave` steps, which take a node out of the cluster, but does not remove the node. No RPC call does
 * only that, so the steps are executed here. They are all commands, so they need no images and no waits.
 */
async function runLeaveSteps(
  file: RecipeFile,
  engine: Awaited<ReturnType<Engines['getForLab']>>,
  { view, node }: { readonly view: LabView; readonly node: string },
  signal: AbortSignal,
): Promise<void> {
  const resources = await engine.list(view.name);
  const subnets = deriveLabSubnets(resources, [folderLabNetwork.role]);
  if (subnets === null) throw new LabError('engine/not-found', `The network of ${view.name} is missing.`);
  // `image` can be empty, because these steps create no node.
  const steps = planRecipeLeaveSteps(file, {
    request: view.request,
    subnets,
    resources,
    view,
    image: '',
    node,
    force: false,
  });
  const record = new ExecutionRecord(steps, engine.traits.commandLines, view.name);
  const rejectAsUnneeded = () =>
    Promise.reject(new LabError('internal', 'The steps of leave need no image and no wait.'));
  const deps = { engine, images: { ensure: rejectAsUnneeded }, labs: { waitFor: rejectAsUnneeded } };
  try {
    await executeSteps(record, deps, { signal, knownResources: resources, onChange: () => undefined });
  } catch (error) {
    throw withFailedStep(error, record.buildStepViews());
  }
}
