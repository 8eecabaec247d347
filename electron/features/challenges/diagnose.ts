import type { RepairStep } from '../../../shared/model/challenge.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import { hasTrait, type Warning } from '../../../shared/model/warning.ts';
import type { RecipeInfo } from '../../../shared/model/recipe.ts';
import { describeQuoteSource } from '../../../shared/text/quote-source.ts';
import { formatList } from '../../../shared/text/sentences.ts';
import { formatShellLine } from '../../../shared/text/shell-line.ts';
import { canWrite } from '../../../shared/verdict/can-write.ts';
import { formatRemedyCommand, type Remedy } from '../../../shared/verdict/remedy.ts';
import { listRepairs } from '../../../shared/verdict/repairs.ts';
import type { FaultStep, Trouble } from '../../core/recipes/troubles/trouble.ts';
import type { RoleAssignment } from '../trials/scripted/role-assignment.ts';
import { hasExpectedWarning, findMatchingWarnings } from '../trials/scripted/judge-warnings.ts';
import type { StagedTrouble, LabRedundancy } from './record.ts';
import { describeLostRedundancy } from './redundancy.ts';
import { substituteVariables } from './variables.ts';

// Builds the symptom report and the hints of a challenge. A challenge has three hints: `where` to look, the `line` with
// the evidence, and the `repair`. When it ends, it shows the `cause`, with a copy of the repair.
// The hints are built in two passes: first from the trouble's definition alone, and again once the lab shows a warning
// about it. A definition has the warning to expect (`says`), the steps of a manual repair (`mend`), and optionally its
// own texts and model repair (`challenge`).
// It refers to nodes by role, such as `leader`, and a `RoleAssignment` maps these to nodes.

type Actions = RecipeInfo['actions'];

/**
 * Returns the lab's warnings that are about a challenge's trouble. Two codes are left out, because the user's own
 * changes during the challenge, such as adding a fourth voter, can cause them.
 */
export const findTroubleWarnings = (
  view: LabView,
  { says: expectedWarning }: Trouble,
  affectedNodes: readonly string[],
): readonly Warning[] =>
  expectedWarning === null
    ? []
    : findMatchingWarnings(view, expectedWarning, affectedNodes).filter((warning) => !hasTrait(warning, 'standing'));

/** The first pass: builds the hints for a trouble that was just staged, before any warning has appeared. */
export function buildInitialHints(
  view: LabView,
  trouble: Trouble,
  roles: RoleAssignment,
  actions: Actions,
): StagedTrouble {
  const { name, title, challenge, mend: repairSteps } = trouble;
  const customWhereHint = challenge?.look;
  const affectedNodes = listAffectedNodes(trouble, roles);
  const manualRepair = (repairSteps ?? []).flatMap((step) => toUserCommands(view, step, roles, actions));
  const defaultWhereHint =
    affectedNodes.length === 0
      ? 'Write as a client does, and read the error.'
      : `Look at ${formatList(affectedNodes)}.`;
  const solution = buildSolution(view, trouble, roles);
  const modelRepair =
    solution === undefined
      ? { repair: manualRepair }
      : { repair: solution.flatMap(({ commands }) => commands), steps: solution };
  return {
    cause: { name, title, warning: '', ...modelRepair },
    ...(solution !== undefined && { solution }),
    // `about` and `mend` are not hints, but inputs for the second pass. That extends `repair`, and leaves `mend` as it
    // is.
    about: affectedNodes,
    mend: manualRepair,
    where: substituteVariables(customWhereHint ?? defaultWhereHint, roles.scriptVariables),
    line: '',
    repair: manualRepair,
  };
}

/**
 * The second pass: adds the log to read, the evidence and the remedies from the trouble's warning. Returns null while
 * the lab does not show that warning, or while no repair is known.
 */
export function addHintsFromWarning(
  view: LabView,
  trouble: Trouble,
  staged: StagedTrouble,
  actions: Actions,
): StagedTrouble | null {
  const { says: expectedWarning } = trouble;
  const { about: affectedNodes, mend: manualRepair } = staged;
  if (expectedWarning === null || !hasExpectedWarning(view, expectedWarning, affectedNodes)) return null;
  const warnings = findTroubleWarnings(view, trouble, affectedNodes);
  const repair = listRepairCommands(view, warnings, manualRepair, actions);
  const hasSolution = staged.solution !== undefined;
  if (repair.length === 0 && !hasSolution) return null;
  const { message = '', quote, fix = '' } = pickClearestWarning(warnings) ?? {};
  const logAdvice = quote?.log === undefined ? '' : ` Read the log ${quote.log.file} of ${quote.node}.`;
  const hasCustomWhereHint = trouble.challenge?.look != null;
  return {
    ...staged,
    // Without a model repair, the warning's advice is the best reason that is known.
    cause: {
      ...staged.cause,
      warning: message,
      ...(!hasSolution && { repair, steps: [{ why: fix, commands: repair }] }),
    },
    where: hasCustomWhereHint ? staged.where : `${staged.where}${logAdvice}`,
    line: buildEvidenceLine(warnings),
    repair,
  };
}

const pickClearestWarning = (warnings: readonly Warning[]): Warning | undefined =>
  warnings.find(({ quote }) => quote !== undefined) ?? warnings[0];

/**
 * Returns the hint with the evidence: the quoted log line or error, or else the warnings' messages. A quote without a
 * log is a client's error. That error does not come from the broken node, so the warning's message is put before it.
 */
function buildEvidenceLine(warnings: readonly Warning[]): string {
  const { message = '', quote } = pickClearestWarning(warnings) ?? {};
  if (quote === undefined) return [...new Set(warnings.map((one) => one.message))].slice(0, 3).join(' ');
  return quote.log === undefined
    ? `${message} The error: ${quote.text}`
    : `${describeQuoteSource(quote)}: ${quote.text}`;
}

/** Returns the nodes that the trouble's warning is expected to name. */
const listAffectedNodes = ({ says: expectedWarning }: Trouble, roles: RoleAssignment): readonly string[] =>
  expectedWarning?.about === undefined ? [] : roles.requireNodes(expectedWarning.about);

/**
 * Returns the commands that repair what these warnings are about: the manual repair, and the first remedy of each
 * warning. If there is neither, it uses the first repair that the lab offers at all.
 * @param manualRepair the repair commands that the trouble itself defines
 */
export function listRepairCommands(
  view: LabView,
  warnings: readonly Warning[],
  manualRepair: readonly string[],
  actions: Actions,
): readonly string[] {
  const warningRemedies = warnings.flatMap(({ remedies = [] }) => remedies.slice(0, 1));
  const hasSpecificRepair = warningRemedies.length > 0 || manualRepair.length > 0;
  const remedies = hasSpecificRepair ? warningRemedies : listRepairs(view, actions).slice(0, 1);
  const anyNode = view.nodes.find(({ state, auxiliary }) => state === 'running' && auxiliary === undefined)?.name;
  const completeRemedies = remedies.flatMap((remedy): readonly Remedy[] => {
    // A remedy of the kind `type` is a command to type in a node. If it names no node, any node will do.
    if (remedy.do === 'type' && anyNode !== undefined) return [{ node: anyNode, ...remedy }];
    // Removing a node reduces the fault tolerance, so a new node has to be added afterwards.
    const removesExistingNode = remedy.do === 'remove-member' && view.nodes.some(({ name }) => name === remedy.node);
    return removesExistingNode ? [remedy, { do: 'add-member' }] : [remedy];
  });
  return [...new Set([...manualRepair, ...completeRemedies.map((remedy) => formatRemedyCommand(view.name, remedy))])];
}

/**
 * Returns the symptom that a user of the lab would report, with which a challenge opens. If the challenge has several
 * troubles, pass the one that was staged last.
 */
export function buildSymptomReport(
  view: LabView,
  { challenge }: Trouble,
  roles: RoleAssignment,
  redundancyBefore: LabRedundancy,
): string {
  if (challenge?.report != null) return substituteVariables(challenge.report, roles.scriptVariables);
  const writability = canWrite(view, /* further lost nodes */ []);
  if (!writability.canWrite) return writability.cause === 'split' ? 'Clients see different data.' : 'Writes fail.';
  return describeLostRedundancy(view, redundancyBefore) === null
    ? 'Writes work, but one of the nodes does not do its job.'
    : 'Writes work, but the cluster has lost some of its redundancy.';
}

/**
 * Translates a step of a trouble's manual repair into the commands that a user would type. A step is a script (`run`),
 * an action of the recipe (`do`), or a change of a node's state (`act`). For each node that the step is `on`, it is
 * expressed as a remedy, because remedies can be formatted as commands.
 */
function toUserCommands(
  { name: labName, nodes }: LabView,
  step: FaultStep,
  roles: RoleAssignment,
  actions: Actions,
): readonly string[] {
  const toRemedies = (node: string): readonly Remedy[] => {
    if ('run' in step) {
      const addresses = nodes.find(({ name }) => name === node)?.addresses ?? [];
      const script = substituteVariables(step.run.trim(), {
        ...Object.fromEntries(addresses.map((one) => [`${one.network.slice(labName.length + 1)}Address`, one.address])),
        ...roles.scriptVariables,
        node,
        address: addresses[0]?.address ?? '',
      });
      const command =
        step.user == null ? script : formatShellLine(['runuser', '-u', step.user, '--', 'bash', '-c', script]);
      return [{ do: 'type', node, command }];
    }
    if ('do' in step) {
      const actionNeedsNode = actions.some(({ id, on }) => id === step.do && on === 'node');
      return [{ do: 'action', action: step.do, settings: step.with ?? {}, ...(actionNeedsNode ? { node } : {}) }];
    }
    // Stopping, pausing and cutting a node have no remedy that could be shown as a command.
    if ('act' in step && step.act !== 'stop' && step.act !== 'pause' && step.act !== 'cut')
      return [{ do: step.act, nodes: [node] }];
    return [];
  };
  return roles
    .requireNodes(step.on)
    .flatMap(toRemedies)
    .map((remedy) => formatRemedyCommand(labName, remedy));
}

/** Translates a trouble's model repair into commands for this lab. Returns undefined if it defines none. */
const buildSolution = (
  view: LabView,
  { challenge }: Trouble,
  roles: RoleAssignment,
): readonly RepairStep[] | undefined =>
  challenge?.solution?.map(({ on, why, run }) => ({
    why: substituteVariables(why, roles.scriptVariables),
    commands: toUserCommands(view, { on, run }, roles, /* actions */ []),
  }));
