import type { JoinMistake } from '../../../shared/model/forming.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { Quote } from '../../../shared/model/quote.ts';
import { hasTrait, type Warning } from '../../../shared/model/warning.ts';
import { findCauseLine } from '../../../shared/text/cause-line.ts';
import { isInformationalWarning } from '../../../shared/verdict/health.ts';
import { isInArea } from '../../../shared/verdict/warning-kinds.ts';
import { hasJoined, hasOwnCluster } from '../recipes/by-hand.ts';
import type { FailureExplanation } from '../steps/step.ts';
import type { GuidedCommands, PausedPlan } from './paused-plan.ts';
import { type Progress } from './progress.ts';
import { formatShownCommand } from './typed-text.ts';
import { listLeadingWords, type TypedCommand } from './typed-commands.ts';
import type { StrayEntry } from './stray-entry.ts';

/** A mistake, and what it takes to get out of it. Its texts are not masked. */
export interface FoundMistake extends JoinMistake {
  readonly kind: 'second-cluster' | 'stray-entry' | 'failed-command' | 'stuck';
  /** Whether another attempt of the failed command is unlikely to help. */
  readonly isRetryUseless?: boolean;
  /** The observer's warning about the mistake, if there is one. */
  readonly warning?: Warning;
}

interface Facts {
  readonly plan: PausedPlan;
  readonly progress: Progress;
  readonly strayEntry: StrayEntry | null;
  readonly view: LabView;
  /** The steps whose result does not exist. */
  readonly openSteps: readonly GuidedCommands[];
  readonly waitingNodes: readonly string[];
}

/** The exit codes of `timeout`, and of a program after Ctrl+C, SIGKILL or SIGTERM. */
const interruptedExitCodes = [124, 130, 137, 143];

/**
 * Finds the mistake that matters most: a second cluster, then a stray entry, the newest failed command, and a node that
 * is stuck. A member that is half way in comes before all of them, because it can keep the cluster from accepting any
 * other.
 */
export function findMistake(facts: Facts): FoundMistake | null {
  const found = [findSecondCluster, describeStrayEntry, findFailedCommand, findStuckNode, findLoggedRefusal].flatMap(
    (find) => find(facts) ?? [],
  );
  return found.find(({ node }) => isHalfMember(facts.view, node)) ?? found[0] ?? null;
}

/** Whether the product lists a node whose join has not come to an end. */
export const isHalfMember = (view: LabView, node: string): boolean =>
  view.members.some((one) => (one.node ?? one.name) === node) && !hasJoined(view, node);

function findSecondCluster({ plan, view }: Facts): FoundMistake | null {
  const node = plan.nodes.find((name) => hasOwnCluster(view, name));
  if (node === undefined) return null;
  return {
    kind: 'second-cluster',
    node,
    title: `${node} started a second cluster`,
    meaning: `${node} is in a different cluster from ${plan.founder}. Only one node creates a cluster, and the others join it. Two clusters cannot be merged.`,
  };
}

function describeStrayEntry({ strayEntry, openSteps }: Facts): FoundMistake | null {
  const node = openSteps[0]?.subject;
  if (strayEntry === null || node === undefined) return null;
  const { database, server } = strayEntry;
  return {
    kind: 'stray-entry',
    node,
    title: 'A member was added with a wrong address',
    meaning: `${database} lists the member ${server.id} at ${server.address}, but no node of this lab has that address.`,
  };
}

const formatTitle = ({ founder, isAddition }: PausedPlan, node: string): string =>
  node === founder && !isAddition ? `${node} could not create the cluster` : `${node} could not join`;

function findFailedCommand({ plan, progress, view, openSteps }: Facts): FoundMistake | null {
  const failures = progress.typedCommands.flatMap((typed) => {
    const step = typed.exitCode === 0 ? undefined : findAttemptedStep(typed, openSteps, view);
    return step === undefined ? [] : [{ typed, step }];
  });
  const { typed, step } = failures.at(-1) ?? {};
  if (typed === undefined || step === undefined) return null;
  const isInterrupted = interruptedExitCodes.includes(typed.exitCode);
  const findCause = ({ output }: TypedCommand) => findCauseLine(output.replaceAll('^C', ''));
  const cause = findCause(typed);
  const known = isInterrupted ? undefined : explainKnownError(step, typed.output);
  const daemonWarning = view.warnings.find(
    ({ node, remedies = [] }) => node === typed.node && remedies[0]?.do === 'type',
  );
  const hasPassed = known?.needsDaemon === true && daemonWarning === undefined;
  const explanation = hasPassed ? undefined : known?.message;
  const meaning = isInterrupted ? 'The command was interrupted before it had ended.' : explanation;
  // A daemon goes on with a join after its client has ended, and a second one would wait for that for ever.
  const hangsOnRetry = isInterrupted && step.node === step.subject && step.cleanUp !== undefined;
  // The texts of two attempts differ if each has a token of its own.
  const sameFailures = failures.filter((one) => one.step === step && findCause(one.typed) === cause);
  return {
    kind: 'failed-command',
    node: step.subject,
    title: formatTitle(plan, step.subject),
    command: typed.text.split('\n')[0] ?? '',
    ...(meaning !== undefined && { meaning }),
    ...(cause !== '' && { quote: { node: typed.node, text: cause } }),
    at: typed.at,
    ...(known?.needsDaemon === true && daemonWarning !== undefined && { warning: daemonWarning }),
    isRetryUseless: hangsOnRetry || (known === undefined ? sameFailures.length > 1 : known.needsReset === true),
  };
}

/** Returns what an error means, if the recipe knows it. A recipe that "explains" any output only repeats it. */
function explainKnownError(
  { commands: [command], explainFailure }: GuidedCommands,
  output: string,
): FailureExplanation | undefined {
  if (command === undefined || explainFailure?.('', command, false) !== null) return undefined;
  return explainFailure(output, command, false) ?? undefined;
}

/**
 * Finds the open step that a command was meant to do: it runs the same program with the same subcommand, either on the
 * step's node or about the step's subject. A command from before that subject's container exists is about an older one.
 */
function findAttemptedStep(
  { node, text, at }: TypedCommand,
  openSteps: readonly GuidedCommands[],
  { nodes }: LabView,
): GuidedCommands | undefined {
  const typedWords = text.split(/[^\w.-]+/);
  const candidates = openSteps.filter((step) => {
    const startedAt = nodes.find(({ name }) => name === step.subject)?.since ?? 0;
    const words = listLeadingWords(formatShownCommand(step, new Map()));
    return at >= startedAt && words.length > 0 && words.every((word) => typedWords.includes(word));
  });
  const namesOtherNode = nodes.some(({ name }) => name !== node && typedWords.includes(name));
  return (
    candidates.find((step) => step.subject === node && step.node === node) ??
    candidates.find((step) => step.node !== step.subject && typedWords.includes(step.subject)) ??
    candidates.find((step) => step.node === node && !namesOtherNode)
  );
}

/**
 * Whether a warning is about a node whose server is not expected to work yet, and not about its membership, its
 * interfaces or its absence.
 * @param waitingNodes those that have steps left, or have just had their last
 */
export const isAboutWaitingNode = (warning: Warning, waitingNodes: readonly string[]): boolean =>
  waitingNodes.includes(warning.node ?? '') &&
  warning.code !== 'node/away' &&
  !isInArea(warning, 'member', 'interface');

/** Finds a running node that is no member, and about which an observer warns. */
function findStuckNode({ plan, view, waitingNodes }: Facts): FoundMistake | null {
  const outsiders = view.nodes
    .filter(
      ({ name, state, cut }) => state === 'running' && !cut && plan.nodes.includes(name) && !hasJoined(view, name),
    )
    .map(({ name }) => name);
  const warning = view.warnings.find(
    (one) =>
      outsiders.includes(one.node ?? '') &&
      !isInformationalWarning(one) &&
      one.recoversFrom === undefined &&
      // A full disk has a repair of its own, and does not show that the node has tried to join.
      (!isAboutWaitingNode(one, waitingNodes) || (hasTrait(one, 'diagnosis') && !hasTrait(one, 'disk'))),
  );
  if (warning?.node === undefined) return null;
  const { node, message, quote } = warning;
  return { kind: 'stuck', node, title: formatTitle(plan, node), meaning: message, ...(quote && { quote }), warning };
}

/** Finds a known refusal in a node's log, which is all that is left of a command that Quorate has not seen. */
function findLoggedRefusal({ plan, view, openSteps }: Facts): FoundMistake | null {
  for (const step of openSteps.filter(({ node, subject }) => node === subject)) {
    const { node } = step;
    const lines = view.evidence?.find((one) => one.node === node)?.newLogLines ?? [];
    for (const { text, file, lastAt: at } of lines) {
      const meaning = explainKnownError(step, text)?.message;
      if (meaning === undefined) continue;
      const quote: Quote = { node, text, log: { file, at } };
      return { kind: 'failed-command', node, title: formatTitle(plan, node), meaning, quote, at };
    }
  }
  return null;
}
