import { dirname, resolve } from 'node:path';
import { LabError } from '../../../shared/errors.ts';
import { listLabFileActions, memberActions } from '../../../shared/model/member-actions.ts';
import type { RecipeInfo } from '../../../shared/model/recipe.ts';
import type { NextAction, Setting, RequestInput } from '../../../shared/model/request.ts';
import { plural } from '../../../shared/text/sentences.ts';
import { formatShellLine } from '../../../shared/text/shell-line.ts';
import {
  formatActionLine,
  countNetAddedNodes,
  diffLabAgainstFile,
  type LabFileDiff,
} from '../../core/requests/lab-changes.ts';
import { truncateUserInput } from '../../core/requests/read-settings.ts';
import { readRequest, getRequestedRecipe, findRecipe, isRecipePath } from '../../core/requests/request.ts';
import { writeAppliedActions, type AppliedActions } from '../../core/runs/recovery/applied-actions.ts';
import { printNote, printResult, requireConsent, type CliContext } from '../cli.ts';
import { readDeployInput } from './deploy-input.ts';
import { followRun } from './follow-run.ts';
import { readDeployedLabState, type DeployedLabState } from './deployed-lab-state.ts';
import { withApproval, type ApprovalOptions } from '../recipes/approve.ts';
import { resolveNodeArgument } from '../nodes/find-node.ts';
import { ErrorCollector } from '../../lib/error-collector.ts';
import { withBaseDirectory, getLabRecipe } from '../../core/recipes/catalogue.ts';

/** The options of `quorate apply`. */
export interface ApplyOptions extends ApprovalOptions {
  readonly name?: string;
  readonly dryRun?: true;
  /** What to do with an action that an earlier apply started and did not finish. */
  readonly interrupted?: 'repeat' | 'skip';
}

/**
 * Runs `quorate apply`, which changes an existing lab to match its lab file. The steps are:
 * 1. Read the file, with the recipe version that the lab uses.
 * 2. Compare the lab with the file, and print the differences.
 * 3. Refuse if a difference needs a new lab, if the deploy is unfinished, or if an earlier apply was interrupted and
 *    `--interrupted` does not say what to do.
 * 4. Ask for confirmation if data would be lost.
 * 5. Add or remove nodes, and run the actions that are new in the file.
 * @throws LabError 'input/*' before anything is changed, including when the changes need a new lab; the error of a run;
 *   'cancelled'
 */
export async function runApplyCommand(cli: CliContext, path: string, options: ApplyOptions): Promise<void> {
  const nameArgs = options.name === undefined ? [] : ['--name', options.name];
  const formatCommand = (verb: string, ...extraArgs: readonly string[]) =>
    `\`${formatShellLine(['quorate', verb, path, ...nameArgs, ...extraArgs])}\``;
  const { input, otherVersion } = await readPinnedLabFile(cli, path, options);
  if (input.name === undefined)
    throw new LabError('input/invalid', `${path} does not say which lab it is for.`, {
      field: 'name',
      fix: '`--name LAB`',
    });
  const lab = input.name;
  const currentLab = await readDeployedLabState(cli, lab);
  if (currentLab === null)
    throw new LabError('input/unknown', `There is no lab ${lab}.`, { fix: formatCommand('deploy') });
  const { changes, info } = await compareLabWithFile(cli, currentLab, input);
  const versionCaveat = otherVersion === undefined ? '' : ', apart from the version of its recipe';
  printResult(cli, 'apply', { lab, ...changes, otherVersion }, () => formatChanges(lab, changes, versionCaveat));
  if (otherVersion !== undefined)
    printNote(
      cli,
      `${lab} keeps its version of the recipe. For the one that the file names now: ${formatCommand('deploy', '--replace')}`,
    );
  if (changes.needsReplace.length > 0)
    throw new LabError('input/invalid', `${lab} cannot be changed in this way. Nothing was changed.`, {
      fix: `To delete it with its data, and deploy it again: ${formatCommand('deploy', '--replace')}`,
    });
  const changeCount = changes.add + changes.remove.length + changes.actions.length;
  if (options.dryRun || changeCount === 0) return;
  await assertDeployFinished(cli, lab);
  // `changes.actions` omits the actions that earlier applies have completed, so an interrupted one comes first.
  const interruptedAction = currentLab.appliedActions.interrupted ? changes.actions[0] : undefined;
  const hasChosenRepeatOrSkip = options.interrupted !== undefined;
  if (interruptedAction !== undefined && !hasChosenRepeatOrSkip)
    throw new LabError(
      'input/invalid',
      `An earlier apply did not finish ${formatActionLine(interruptedAction)}. It may be partly done.`,
      {
        fix: `${formatCommand('apply', '--interrupted', 'repeat')} or ${formatCommand('apply', '--interrupted', 'skip')}`,
      },
    );
  const losses = listDataLosses(changes, info);
  if (losses.length > 0) await requireConsent(cli, options, `${losses.join(' ')} Go on?`, 'Nothing was changed.');
  await applyChanges(cli, currentLab, changes, options);
  printNote(cli, `${lab} is as ${path} describes it${versionCaveat}.`);
}

/** The contents of a lab file, with the recipe version that the existing lab uses. */
interface PinnedInput {
  readonly input: RequestInput;
  /** The hash of the recipe version that the file names now. Only set if the lab uses a different one. */
  readonly otherVersion?: string | undefined;
}

/** Reads a lab file, and validates it against the recipe version that the existing lab uses. */
async function readPinnedLabFile(cli: CliContext, path: string, options: ApplyOptions): Promise<PinnedInput> {
  let otherVersion: string | undefined;
  // `readDeployInput` calls this between parsing and validation.
  const pinVersion = async (unpinnedInput: RequestInput) => {
    const pinned = await pinLabRecipeVersion(cli, unpinnedInput, path);
    otherVersion = pinned.otherVersion;
    return pinned.input;
  };
  // `apply` has no options that override settings, so `set` and `setFile` are empty.
  const { input } = await readDeployInput(cli, path, { ...options, set: [], setFile: [] }, pinVersion);
  return { input, otherVersion };
}

/** Returns the changes that would make the lab match its file, and the description (`info`) of the file's recipe. */
async function compareLabWithFile(
  cli: CliContext,
  currentLab: DeployedLabState,
  input: RequestInput,
): Promise<{ readonly changes: LabFileDiff; readonly info: RecipeInfo }> {
  const { recipes } = cli;
  // If the file gives no node count, use the lab's count, without the nodes that its actions have added. The recipe's
  // default could be lower, and apply would then remove nodes.
  const nodeCount = input.nodes ?? currentLab.members.length - countNetAddedNodes(currentLab.actions);
  // `takenNames` is empty, because the lab's own name must not count as taken.
  const desiredRequest = readRequest({ ...input, nodes: nodeCount }, { recipes, takenNames: [] });
  const { info } = getRequestedRecipe(desiredRequest, { recipes });
  // The lab's engine target: the one that was requested, else the one that its nodes run on, else the default engine.
  const engineTarget =
    currentLab.request.on ??
    currentLab.resources.nodes[0]?.place?.name ??
    (await cli.client.call('engine.look', {})).engine ??
    '';
  const labWithTarget = { ...currentLab, request: { ...currentLab.request, on: engineTarget } };
  return { changes: diffLabAgainstFile(labWithTarget, desiredRequest, info), info };
}

/** Formats one line per difference: `!` for a setting that needs a new lab, `+` and `-` for the changes to apply. */
function formatChanges(
  lab: string,
  { needsReplace: settingsNeedingNewLab, add: addedNodeCount, remove: removedNodes, actions }: LabFileDiff,
  versionCaveat: string,
): readonly string[] {
  const formatValue = (value: Setting | null) =>
    value === null ? 'nothing' : truncateUserInput(JSON.stringify(value));
  const lines = [
    ...settingsNeedingNewLab.map(
      (setting) => `! ${setting.key}: ${formatValue(setting.lab)} in the lab, ${formatValue(setting.file)} in the file`,
    ),
    ...(addedNodeCount === 0 ? [] : [`+ add ${addedNodeCount} ${plural(addedNodeCount, 'node', 'nodes')}`]),
    ...removedNodes.map((node) => `- remove ${node}`),
    ...actions.map((action) => `+ run ${formatActionLine(action).replaceAll(/\s+/g, ' ')}`),
  ];
  return lines.length === 0 ? [`${lab} does not differ from the file${versionCaveat}.`] : lines;
}

/** Returns one sentence for each change that loses data. */
const listDataLosses = ({ remove: removedNodes, actions }: LabFileDiff, info: RecipeInfo): readonly string[] => [
  ...removedNodes.map((node) => `${node} is deleted with its data.`),
  ...actions.flatMap((action) => {
    const lossText = listLabFileActions(info).find(({ id }) => id === action.do)?.loses;
    return lossText === undefined ? [] : `${formatActionLine(action)}: ${lossText}`;
  }),
];

/** Throws if actions of the deploy's `then:` list have yet to run. */
async function assertDeployFinished(cli: CliContext, lab: string): Promise<void> {
  const followUps = await cli.client.call('lab.followUps', { lab });
  if (followUps.some(({ state }) => state === 'todo' || state === 'begun'))
    throw new LabError('input/invalid', `Not all actions after the deploy of ${lab} have run.`, {
      fix: `\`quorate finish ${lab}\``,
    });
}

/**
 * Adds and removes nodes, then runs the new actions. Before and after each action, the list of completed actions is
 * stored in the lab, so that a later apply can resume.
 */
async function applyChanges(
  cli: CliContext,
  { request, appliedActions: storedProgress }: DeployedLabState,
  changes: LabFileDiff,
  options: ApplyOptions,
): Promise<void> {
  const skipsInterruptedAction = storedProgress.interrupted === true && options.interrupted === 'skip';
  const lab = request.name;
  let { seq: sequenceNumber } = storedProgress;
  // Each stored record of the progress gets the next sequence number.
  const storeProgress = (progress: Omit<AppliedActions, 'seq'>) => {
    sequenceNumber++;
    return writeAppliedActions(cli.engine, lab, { ...progress, seq: sequenceNumber });
  };
  for (let added = 0; added < changes.add; added++)
    await followQuietly(cli, await startAction(cli, lab, { do: memberActions.add.id, with: {} }, options));
  for (const node of changes.remove)
    await followQuietly(cli, await startAction(cli, lab, { do: memberActions.remove.id, on: node, with: {} }, options));
  let completedActions = storedProgress.actions;
  for (const [index, action] of changes.actions.entries()) {
    const isSkipped = index === 0 && skipsInterruptedAction;
    if (!isSkipped) {
      // `interrupted` is stored in advance, so that it remains set if this process dies during the action.
      await storeProgress({ actions: completedActions, interrupted: true });
      const run = await startAction(cli, lab, action, options).catch(async (error: unknown) => {
        // The action was refused before its first command ran, so it does not count as interrupted.
        await storeProgress({ actions: completedActions });
        throw error;
      });
      await followQuietly(cli, run);
    }
    completedActions = [...completedActions, action];
    await storeProgress({ actions: completedActions });
  }
}

type StartedRun = { readonly runId: string };

/** Starts the run of one action. Adding and removing a member have RPC calls of their own. */
async function startAction(
  cli: CliContext,
  lab: string,
  { do: actionId, on: nodeArg, with: settings }: NextAction,
  options: ApplyOptions,
): Promise<StartedRun> {
  const { client } = cli;
  const node = await resolveNodeArgument(cli, lab, nodeArg);
  if (actionId === memberActions.add.id) return withApproval(cli, options, () => client.call('member.add', { lab }));
  if (actionId === memberActions.remove.id)
    return client.call('member.remove', { lab, node: node ?? '', force: settings['force'] === true });
  return client.call('lab.action', { lab, action: actionId, ...(node === undefined ? {} : { node }), settings });
}

/**
 * Follows a run without printing its events as JSON lines, so that the output with `--json` stays one document. A
 * failed run is undone.
 */
const followQuietly = (cli: CliContext, { runId }: StartedRun) =>
  followRun(cli, runId, { keepsFailedRun: false, printsJsonLines: false });

/**
 * Pins the input to the recipe version that the existing lab uses, even if the recipe folder has changed or is gone.
 * The input is unchanged if its recipe is built in, if there is no such lab, or if the lab uses another recipe.
 * @param path the path of the lab file
 */
async function pinLabRecipeVersion(cli: CliContext, input: RequestInput, path: string): Promise<PinnedInput> {
  const recipes = withBaseDirectory(cli.recipes, resolve(dirname(path)));
  // The recipe that the file names, or null if that recipe cannot be loaded.
  const fileRecipe = new ErrorCollector().attempt(() => findRecipe(input.recipe, { recipes }), null);
  // Only recipe folders have versions.
  const isBuiltInRecipe = fileRecipe !== null && fileRecipe.version === undefined;
  if (input.name === undefined || isBuiltInRecipe) return { input };
  const currentLab = await readDeployedLabState(cli, input.name);
  if (currentLab?.request.recipeVersion === undefined) return { input };
  const { recipe, recipeVersion } = currentLab.request;
  // A folder that cannot be loaded is assumed to be the lab's recipe.
  const fileRecipeName = fileRecipe?.info.kind ?? (isRecipePath(input.recipe) ? recipe : input.recipe);
  if (fileRecipeName !== recipe) return { input };
  // Called for its side effect: it loads the lab's recipe version, so that this process can find it by its hash.
  getLabRecipe(cli.recipes, currentLab.request, currentLab.resources);
  const pinnedInput = { ...input, recipe, recipeVersion };
  const fileVersion = fileRecipe?.version;
  if (fileVersion === undefined || fileVersion === recipeVersion) return { input: pinnedInput };
  return { input: pinnedInput, otherVersion: fileVersion };
}
