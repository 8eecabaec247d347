import { actionField, LabError } from '../../../shared/errors.ts';
import { actionTitle } from '../../../shared/text/action-title.ts';
import { recoverQuorumId, type ActionInfo } from '../../../shared/model/recipe.ts';
import type { RunView } from '../../../shared/model/run.ts';
import { didYouMean } from '../../lib/did-you-mean.ts';
import { requireConsent, requireEngine, printNote, printResult, type CliContext } from '../cli.ts';
import { warnOfSecondPrimary } from './change.ts';
import { parseSettingOption } from './deploy-input.ts';
import { followRun } from './follow-run.ts';
import { formatActionHelp } from './show.ts';
import { resolveNodeArgument } from '../nodes/find-node.ts';
import { followExperiment } from './experiment.ts';

/** The options of `quorate do`. */
export interface DoOptions {
  /** The values of `--set`, each as `key=value`. */
  readonly set: readonly string[];
  readonly yes?: true;
  readonly keep?: true;
}

/**
 * Runs `quorate do`: runs an action of the lab's recipe, and prints the output of its commands. Without an action, it
 * lists the available ones. An action that loses data asks for confirmation first.
 * @returns an exit code only for a rolling upgrade of all nodes, which runs as an experiment
 * @throws LabError 'input/*' before anything was done; the error of the run; 'cancelled'
 */
export async function doAction(
  cli: CliContext,
  lab: string,
  action: string | undefined,
  nodeArg: string | undefined,
  options: DoOptions,
): Promise<number | void> {
  await requireEngine(cli);
  const actions = await listLabActions(cli, lab);
  if (action === undefined) return printResult(cli, 'actions', actions, () => formatActionList(lab, actions));
  const actionInfo = actions.find(({ id }) => id === action);
  if (actionInfo === undefined) throw createUnknownActionError(lab, action, actions);
  // For a lab-wide action the node argument is passed on unresolved, because the backend refuses any node.
  const node = actionInfo.on === 'lab' ? nodeArg : await resolveNodeArgument(cli, lab, nodeArg);
  const settings = Object.fromEntries(options.set.map((text) => parseSettingOption(text)));
  const request = { lab, action, ...(node === undefined ? {} : { node }), settings };
  // An action with `forAll` runs on each node in turn if no node is named.
  const runsOnAllNodes = actionInfo.forAll !== undefined && node === undefined;
  // For an action with `warns`, the backend checks whether running it now is risky.
  const caution =
    actionInfo.warns && !runsOnAllNodes ? (await cli.client.call('action.caution', request, cli.signal)).caution : null;
  if (caution !== null) printNote(cli, `warning: ${caution}`);
  const targetText = runsOnAllNodes ? 'all nodes' : (node ?? null);
  // `loses` is a sentence about the data that the action loses. It is absent if the action loses none.
  const question = `${actionTitle(actionInfo, targetText)}? ${actionInfo.loses ?? ''}`.trimEnd();
  if (actionInfo.loses !== undefined) await requireConsent(cli, options, question, 'Nothing was changed.');
  // Repairing a server starts it, so it can bring back an old primary just as a restart can.
  if (actionInfo.repairs === 'server' && node !== undefined) await warnOfSecondPrimary(cli, 'restart', lab, [node]);
  const { runId } = await cli.client.call('lab.action', request);
  if (runsOnAllNodes) return followExperiment(cli, runId);
  const run = await followRun(cli, runId, { keep: options.keep === true, lines: false });
  printResult(cli, 'do', run, () => formatTranscript(run));
  if (action === recoverQuorumId) printNote(cli, `Next: \`quorate member replace ${lab} NODE\` for each lost node.`);
}

/** Returns the actions of a lab's recipe. @throws LabError 'input/unknown' | 'source/unreadable' */
export async function listLabActions(cli: CliContext, lab: string): Promise<readonly ActionInfo[]> {
  const { card, problem = '' } = await cli.client.call('lab.recipe', { lab });
  if (card === null) throw new LabError('source/unreadable', problem);
  return card.actions;
}

function createUnknownActionError(lab: string, action: string, actions: readonly ActionInfo[]): LabError {
  const actionIds = actions.map(({ id }) => id);
  const suggestion = didYouMean(action, actionIds);
  const availability = actionIds.length === 0 ? 'its recipe has none' : `available: ${actionIds.join(', ')}`;
  return new LabError('input/unknown', `There is no action "${action}" for ${lab}; ${availability}.`, {
    field: actionField,
    fix: suggestion === null ? `\`quorate do ${lab}\` describes each of them` : `\`quorate do ${lab} ${suggestion}\``,
  });
}

/** Formats the actions by group, each with its argument and its settings. */
function formatActionList(lab: string, actions: readonly ActionInfo[]): string[] {
  if (actions.length === 0) return [`The recipe of ${lab} has no actions.`];
  const groups = [...new Set(actions.map(({ group }) => group))];
  return groups.flatMap((group, index) => [
    ...(index === 0 ? [] : ['']),
    group,
    ...actions
      .filter((action) => action.group === group)
      .flatMap((action) => formatActionHelp(action).map((line) => `  ${line}`)),
  ]);
}

/**
 * Formats the commands of a run with their output, under the title of each step. A step's note, such as the result of a
 * wait, follows its title.
 */
function formatTranscript(run: RunView): string[] {
  return run.steps.flatMap((step) => [
    `# ${step.title}${step.note === '' ? '' : `: ${step.note}`}`,
    ...step.commands.flatMap(({ on, line, output }) => [
      `${on}$ ${line}`,
      ...(output === '' ? [] : output.trimEnd().split('\n')),
    ]),
  ]);
}
