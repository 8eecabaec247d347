import { LabError, toWireError } from '../../../shared/errors.ts';
import type { NodeAction } from '../../../shared/model/node-action.ts';
import type { RecipeInfo } from '../../../shared/model/recipe.ts';
import { quoteRemedy } from '../../../shared/verdict/remedy.ts';
import { bringsNodeBack, findSecondPrimaryRisk } from '../../../shared/verdict/second-primary.ts';
import type { FoundNode } from '../../engines/found-resources.ts';
import { toReleasedVerb } from '../../core/public-json/computed-keys.ts';
import { isNodeDisconnected, readRequestOrGuess } from '../../core/labs/lab-view.ts';
import { requireConsent, requireEngine, printNote, printResult, type CliContext } from '../cli.ts';
import { setAsidePrefix } from '../../../shared/model/snapshot.ts';
import { followRun } from './follow-run.ts';
import { fetchLabSummaries } from './labs.ts';
import { waitForAll } from '../../lib/wait-for-all.ts';
import { createUnknownLabError } from '../../lib/unknown-errors.ts';
import { withApproval, type ApprovalOptions } from '../recipes/approve.ts';
import { resolveNodeArgument, resolveTargetArguments } from '../nodes/find-node.ts';
import { findLabRecipe } from '../../core/recipes/catalogue.ts';
import { listTargetNodes } from '../../../shared/verdict/targets.ts';
import { labelKeys } from '../../engines/labels.ts';
import { listForecastSentences, type ResizeForecast } from '../../../shared/model/resize-forecast.ts';
import { readSecretOptions, type SecretOptions } from './secret-options.ts';
import { findReplacementWarning } from '../../core/runs/snapshots/set-aside.ts';
import { restoreLostSecrets } from '../../core/runs/recovery/lost-secrets.ts';

/** The result that is printed for a node after each node action. */
const resultTexts: Readonly<Record<NodeAction, string>> = {
  stop: 'stopped',
  start: 'started',
  restart: 'restarted',
  kill: 'killed',
  pause: 'paused',
  resume: 'resumed',
  cut: 'disconnected from its networks',
  reconnect: 'reconnected to its networks',
};

/** Whether the recipe has an action with which the user promotes a standby. */
const hasManualPromotion = ({ actions }: RecipeInfo) => actions.some(({ promotes }) => promotes !== undefined);

/**
 * Runs a node action (`quorate stop`, `kill`, `pause`, `start` and so on) on a node or zone, or on all nodes at
 * once if none is named. Warns first if the action would cause a split brain, and then prints one result per node.
 */
export async function runNodeActionCommand(
  cli: CliContext,
  nodeAction: NodeAction,
  lab: string,
  nodeArg: string | undefined,
  options: { readonly force?: true } = {},
): Promise<void> {
  await requireEngine(cli);
  const rethrowWithHint = (error: unknown): never => {
    throw nodeAction === 'reconnect' && nodeArg !== undefined ? withSnapshotHint(error, lab, nodeArg) : error;
  };
  const [target] = await resolveTargetArguments(cli, lab, nodeArg === undefined ? [] : [nodeArg]).catch(
    rethrowWithHint,
  );
  const nodeNames = target === undefined ? await listLabNodeNames(cli, lab) : [...listTargetNodes(target)];
  // The nodes' states before the action. Only the text output needs them.
  const labNodesBefore = cli.json ? [] : (await cli.engine.list(lab)).nodes;
  const nodesBefore = labNodesBefore.filter((labNode) => nodeNames.includes(labNode.node));
  await warnOfSecondPrimary(cli, nodeAction, lab, nodeNames);
  const forceField = options.force === true ? { force: true } : {};
  const isLabWideAction =
    target === undefined && (nodeAction === 'stop' || nodeAction === 'start' || nodeAction === 'restart');
  if (isLabWideAction) await cli.client.call('lab.act', { lab, action: nodeAction, ...forceField });
  else if (target?.zoneNodes !== undefined)
    await cli.client.call('zone.act', { lab, zone: target.node, nodes: nodeNames, action: nodeAction, ...forceField });
  else
    await waitForAll(
      nodeNames.map((name) => cli.client.call('node.act', { lab, node: name, action: nodeAction, ...forceField })),
    ).catch(rethrowWithHint);
  const describeResult = (name: string) =>
    describeNoChange(
      nodeAction,
      nodesBefore.find((labNode) => labNode.node === name),
    ) ?? resultTexts[nodeAction];
  // The JSON output uses the older name `restore` for `reconnect`.
  printResult(cli, 'node-change', { lab, nodes: nodeNames, action: toReleasedVerb(nodeAction) }, () =>
    nodeNames.map((name) => `${lab} ${name}: ${describeResult(name)}`),
  );
  if (nodeAction !== 'start' && nodeAction !== 'restart') return;
  // Starting a node does not undo a cut. A node in the state `created` has never run, so it does not count as cut.
  const disconnectedNodes = nodesBefore.filter((labNode) => labNode.state !== 'created' && isNodeDisconnected(labNode));
  for (const { node: name } of disconnectedNodes)
    printNote(cli, `${name} is still disconnected: \`quorate reconnect ${lab} ${name}\` connects it.`);
}

/** Returns the result to print if the node was already in the state that the action leads to, otherwise null. */
function describeNoChange(nodeAction: NodeAction, nodeBefore: FoundNode | undefined): string | null {
  if (nodeBefore === undefined) return null;
  if (nodeAction === 'start' && nodeBefore.state === 'running') return 'was already running';
  if (nodeAction === 'pause' && nodeBefore.state === 'paused') return 'was already paused';
  if (nodeAction === 'resume' && nodeBefore.state === 'running') return 'was not paused';
  if (nodeAction === 'reconnect' && nodeBefore.state === 'running' && !isNodeDisconnected(nodeBefore))
    return 'was not disconnected';
  return (nodeAction === 'kill' || nodeAction === 'stop') && nodeBefore.state === 'stopped' ? 'was not running' : null;
}

/**
 * Adds a hint about snapshots to an unknown-node error. `restore` is an alias of `reconnect`, so the argument may have
 * been meant as a snapshot's name.
 */
function withSnapshotHint(error: unknown, lab: string, nodeArg: string): unknown {
  if (!(error instanceof LabError) || error.code !== 'input/unknown' || error.field !== 'node') return error;
  const fix = `${error.fix ?? ''} To restore a snapshot: \`quorate snapshot restore ${lab} ${nodeArg}\``;
  return new LabError(error.code, error.message, { field: 'node', fix: fix.trim() });
}

/** Prints what adding or removing a node will change. If that fails, the change itself reports why it is refused. */
async function printForecast(cli: CliContext, forecast: Promise<ResizeForecast>): Promise<void> {
  try {
    for (const sentence of listForecastSentences(await forecast)) printNote(cli, sentence);
  } catch (thrown) {
    if (toWireError(thrown).code === 'cancelled') throw thrown;
  }
}

/** Runs `quorate member add`: adds a node to the lab's cluster with the product's own commands. */
export async function addMember(
  cli: CliContext,
  lab: string,
  options: ApprovalOptions & { readonly keep?: true; readonly zone?: string; readonly stepByStep?: true },
): Promise<void> {
  await requireEngine(cli);
  const request = { lab, ...(options.zone === undefined ? {} : { zone: options.zone }) };
  await printForecast(cli, cli.client.call('member.previewAdd', request, cli.signal));
  const { runId, node } = await withApproval(cli, options, () =>
    cli.client.call('member.add', { ...request, stepByStep: options.stepByStep }),
  );
  await followRun(cli, runId, { keepsFailedRun: options.keep === true, printsJsonLines: false });
  const zone = (await cli.engine.list(lab)).nodes.find((one) => one.node === node)?.labels[labelKeys.zone];
  if (options.stepByStep) return printWaitingNode(cli, lab, node);
  printResult(cli, 'member', { lab, node }, () => [`${lab} ${node}: added${zone === undefined ? '' : ` to ${zone}`}`]);
}

/**
 * Runs `quorate member remove`: removes a node from the cluster with the product's own commands, then deletes it. Asks
 * first, because the node's data is lost.
 */
export async function removeMember(
  cli: CliContext,
  lab: string,
  nodeArg: string,
  options: { readonly force?: true; readonly yes?: true },
): Promise<void> {
  await requireEngine(cli);
  const node = await resolveNodeArgument(cli, lab, nodeArg);
  const request = { lab, node, force: options.force === true };
  await printForecast(cli, cli.client.call('member.previewRemove', request, cli.signal));
  await requireConsent(cli, options, `Remove ${node} from ${lab}? Its data is deleted.`, 'Nothing was removed.');
  const { runId } = await cli.client.call('member.remove', request);
  await followRun(cli, runId, { keepsFailedRun: true, printsJsonLines: false });
  printResult(cli, 'member', { lab, node }, () => [`${lab} ${node}: removed`]);
}

/**
 * Runs `quorate member replace`: removes a node, and joins an empty node with the same name and addresses. Asks first,
 * because the node's data is lost.
 */
export async function replaceMember(
  cli: CliContext,
  lab: string,
  nodeArg: string,
  options: ApprovalOptions & { readonly force?: true; readonly stepByStep?: true },
): Promise<void> {
  await requireEngine(cli);
  const node = await resolveNodeArgument(cli, lab, nodeArg);
  await requireConsent(cli, options, `Replace ${node} in ${lab}? Its data is deleted.`, 'Nothing was replaced.');
  const request = { lab, node, force: options.force === true, stepByStep: options.stepByStep };
  const { runId } = await withApproval(cli, options, () => cli.client.call('member.replace', request));
  await followRun(cli, runId, { keepsFailedRun: true, printsJsonLines: false });
  if (options.stepByStep) return printWaitingNode(cli, lab, node);
  printResult(cli, 'member', { lab, node }, () => [`${lab} ${node}: replaced`]);
}

function printWaitingNode(cli: CliContext, lab: string, node: string): void {
  printResult(cli, 'member', { lab, node }, () => [
    `${lab} ${node}: started, and not a member yet. \`quorate inspect ${lab}\` shows the next step.`,
  ]);
}

/**
 * Runs `quorate finish`: completes a partly deployed lab, and runs its remaining follow-ups. A lab that an interrupted
 * recipe test has left behind is destroyed instead.
 * @throws LabError 'input/invalid' with field `from` if the user has to say where to continue
 */
export async function runFinishCommand(
  cli: CliContext,
  lab: string,
  options: ApprovalOptions & SecretOptions & { readonly from?: string; readonly form?: true } = {},
): Promise<void> {
  await requireEngine(cli);
  const fromField = options.from === undefined ? {} : { from: parseFromOption(options.from) };
  const replacement = await findReplacementWarning(await cli.engine.getForLab(lab), lab);
  if (replacement !== null) await requireConsent(cli, options, `${replacement.message} Go on?`, 'Nothing was deleted.');
  await restoreLostSecrets(cli.engine, lab, await readSecretOptions(options));
  const { runId } = await withApproval(cli, options, () =>
    cli.client.call('lab.finish', { lab, form: options.form, ...fromField }),
  );
  const { kind, snapshot } = await followRun(cli, runId, { keepsFailedRun: true, printsJsonLines: true });
  if (!cli.json && snapshot?.startsWith(setAsidePrefix) === true)
    return printNote(cli, `${lab} was being replaced. The old lab is back.`);
  if (!cli.json)
    printNote(cli, kind === 'destroy' ? `${lab} was left by a recipe test, and is removed.` : `${lab} is complete.`);
}

function parseFromOption(text: string): number {
  // A whole number from 1 to 9999.
  if (/^[1-9]\d{0,3}$/.test(text)) return Number(text);
  throw new LabError('input/invalid', `"${text}" is not a position in the list of actions.`, {
    field: 'from',
    fix: 'Use 1 for the first action, 2 for the second, and so on.',
  });
}

/** Returns the names of a lab's nodes. @throws LabError 'input/unknown' */
export async function listLabNodeNames(cli: CliContext, lab: string): Promise<string[]> {
  const summary = (await fetchLabSummaries(cli)).find((candidate) => candidate.name === lab);
  if (summary) return summary.nodes.map((node) => node.name);
  throw createUnknownLabError(lab);
}

/**
 * Prints a warning if a node action would bring back an old primary beside the current primary. It neither prompts nor
 * refuses, because scripts cause split brain on purpose.
 */
export async function warnOfSecondPrimary(
  cli: CliContext,
  nodeAction: NodeAction,
  lab: string,
  nodeNames: readonly string[],
): Promise<void> {
  // Only an action that brings a node back, such as `start`, can cause a second primary.
  if (!bringsNodeBack(nodeAction)) return;
  const labResources = await cli.engine.list(lab);
  const isDownOrDisconnected = labResources.nodes.some(
    (labNode) => nodeNames.includes(labNode.node) && (labNode.state !== 'running' || isNodeDisconnected(labNode)),
  );
  // For nodes that are already up and connected, only a restart changes anything.
  if (!isDownOrDisconnected && nodeAction !== 'restart') return;
  const recipeInfo = findLabRecipe(cli.recipes, readRequestOrGuess(lab, labResources), labResources)?.info;
  // Inspecting a lab takes longer than starting a node, so skip it for recipes that have no manual promotion.
  if (recipeInfo === undefined || !hasManualPromotion(recipeInfo)) return;
  try {
    const view = await cli.client.call('lab.inspect', { lab, usage: false, warnings: false }, cli.signal);
    const risk = findSecondPrimaryRisk(view, nodeAction, nodeNames, recipeInfo.actions);
    if (risk === null) return;
    printNote(cli, `warning: ${risk.caution}`);
    const repairAction = recipeInfo.actions.find(({ repairs }) => repairs === 'old primary')?.id;
    const node = risk.nodes.length === 1 ? risk.nodes[0] : undefined;
    if (repairAction !== undefined && node !== undefined)
      printNote(cli, `To end the split: ${quoteRemedy(lab, { do: 'action', action: repairAction, node })}`);
  } catch (thrown) {
    const { code, message } = toWireError(thrown);
    if (code === 'cancelled') throw thrown;
    printNote(cli, `warning: It is unknown whether this makes a second primary: ${message}`);
  }
}
