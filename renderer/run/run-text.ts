import { describeStoppedLoad } from '../../shared/model/data.ts';
import { findFailedStep, findRunRefusal } from '../../shared/model/refusal.ts';
import {
  hasRestoredEverything,
  slowMachineNotice,
  type RunView,
  type StepState,
  type StepView,
} from '../../shared/model/run.ts';
import { formatPreciseDuration } from '../lib/format.ts';
import { words } from '../lib/words.ts';
import { getRunProgress } from '../lib/progress.ts';
import type { MarkKind } from '../parts/kinds.ts';

/**
 * Returns the heading above a run's steps: its progress, or how it ended. A run can stop early in two ways:
 * - It fails. It then waits in `failed` until the user undoes it (`undone`) or leaves the lab as it is (`kept`). A
 *   *refusal* is a failure before the run has changed anything.
 * - The user cancels it. It is then undone at once (`undone`). Only a run that cannot be undone ends as `cancelled`: a
 *   destroy, the removal of a node, or the restore of a snapshot.
 */
export function getRunHeading(run: RunView): string {
  const { stepNumber, stepCount } = getRunProgress(run);
  if (isLoadingData(run) && run.error !== undefined) return words.data.notCompleted;
  switch (run.state) {
    case 'running':
      return stepCount === 0 ? words.run.starting : words.run.stepProgress(stepNumber, stepCount);
    case 'failed':
      return findRunRefusal(run) === null ? words.run.stoppedAt(stepNumber, stepCount) : words.run.refused;
    case 'undoing':
      return isLoadingData(run) ? words.data.cancelling : words.run.undoing;
    case 'done':
      return words.run.state.done[run.kind];
    case 'undone':
      return wasCancelled(run) ? words.run.state.cancelled : words.run.state.undone;
    case 'kept':
    case 'cancelled':
      return words.run.state[run.state];
  }
}

/**
 * Describes what stopped the run. If the error is that of a step, this only names the step, because the step's row
 * shows the error.
 */
function describeFailure(run: RunView): string {
  const step = findFailedStep(run);
  const isStepError = run.error === undefined || run.error.message === step?.error?.message;
  return isStepError ? words.run.stepFailed(step?.title ?? run.title) : (run.error?.message ?? '');
}

/**
 * Returns why a step failed. The command's output, and the arguments of a long command, are removed from the message,
 * because they are shown directly above it.
 */
export function describeStepFailure(run: RunView, step: StepView | undefined): string {
  const fullMessage = step?.error?.message ?? run.error?.message ?? '';
  // If the message starts with a quoted command of 60 characters or more, only the program is kept: `psql …`.
  const message = fullMessage.replace(/^`(?=[^`]{60})([^\s`]+)[^`]*`/, '`$1 …`');
  const quotedOutput = (step?.commands ?? [])
    .map(({ output }) => output.trim())
    .find((text) => text !== '' && message.includes(text));
  if (quotedOutput === undefined) return message;
  const [textBeforeOutput = ''] = message.split(quotedOutput);
  const summary = textBeforeOutput.trim();
  // The colon that introduced the output becomes a full stop.
  return summary === '' ? message : `${summary.replace(/:$/, '')}.`;
}

/** Whether an `undone` run was undone because the user cancelled it, rather than because a step failed. */
function wasCancelled(run: RunView): boolean {
  return findFailedStep(run) === undefined;
}

/**
 * Whether a failed action has restarted what it had stopped. It does that by itself, and stays in the state `failed`.
 */
const wasRolledBack = ({ kind, state, steps }: RunView) =>
  kind === 'action' && state === 'failed' && steps.some((step) => step.state === 'undone');

/** Whether a run is a load, or a deploy that has come to the load of its data. */
export const isLoadingData = ({ kind, loaded }: RunView): boolean => kind === 'load-data' || loaded !== undefined;

/**
 * `kept` means that a run has failed and was not undone. Normally the user has chosen that after reading the error.
 * Only a data load gets there without asking, so its error must stay visible.
 */
export const hasUnreadError = (run: RunView): boolean => run.state === 'kept' && isLoadingData(run);

/** Whether a run replaces the lab's data. */
export const isDataReplacingRun = (run: RunView): boolean => run.kind === 'restore-snapshot' || isLoadingData(run);

/** Describes the state in which a failed or cancelled run has left the lab. Empty if there is nothing to say. */
function describeLabState(run: RunView): string {
  const { kind, lab, steps, error } = run;
  if (wasRolledBack(run)) return words.run.earlierStepsUndone;
  const hasFirstStepFailed = steps[0]?.state === 'failed';
  const wasInputRejected = hasFirstStepFailed && error?.code === 'input/invalid';
  if (wasInputRejected) return words.run.labUnchanged(lab);
  if (hasRestoredEverything(run)) return words.run.restoredButUnconfirmed(lab);
  if (kind === 'restore-snapshot') return words.run.partlyRestored(lab);
  if (kind === 'load-data') return describeStoppedLoad(run);
  if (kind === 'take-snapshot') return words.run.labUnchanged(lab);
  return hasFirstStepFailed ? '' : words.run.earlierStepsKept;
}

/**
 * Returns the line below a run's heading. After a failure or a refusal, it says what state the lab is in. Otherwise it
 * has the elapsed or total time.
 * @param lastDurationMs how long the last such run took, which is added while this run is in progress
 */
export function getRunNote(run: RunView, now: number, lastDurationMs: number | null): string {
  const time = formatPreciseDuration((run.endedAt ?? now) - run.startedAt);
  if (findRunRefusal(run) !== null) return describeLabState(run);
  if (run.state === 'failed') return `${describeFailure(run)} ${describeLabState(run)}`.trim();
  // A data load does not wait in `failed` for the user's decision. It ends as `undone` or `kept` by itself.
  const isStoppedLoad = run.kind === 'load-data' && (run.state === 'undone' || run.state === 'kept');
  if (isStoppedLoad) return describeLabState(run);
  if (run.state === 'undone') {
    const leftoverCount = run.receipt?.remained.length ?? 0;
    return `${words.run.undoneNote(leftoverCount)} ${words.run.totalTime(time)}.`;
  }
  if (run.state === 'cancelled') {
    // The run was either restoring a snapshot, or destroying a lab or a node.
    const labState = isDataReplacingRun(run) ? describeLabState(run) : words.run.destroyCancelled;
    return `${labState} ${words.run.totalTime(time)}.`;
  }
  if (run.steps.some(({ isSlow }) => isSlow)) return `${words.run.timeSoFar(time)} · ${slowMachineNotice}`;
  if (run.state === 'undoing') return words.run.timeSoFar(time);
  if (run.state !== 'running') return words.run.totalTime(time);
  const lastDurationTexts =
    lastDurationMs === null ? [] : [words.run.lastDuration(formatPreciseDuration(lastDurationMs))];
  return [words.run.timeSoFar(time), ...lastDurationTexts].join(' · ');
}

/** Describes what a run has created, which a cancel or an undo removes, e.g. `3 containers and 2 networks`. */
export function describeCreatedObjects({ made: createdCounts }: RunView): string {
  const { containers, networks } = createdCounts;
  return containers + networks === 0 ? words.confirmations.nothingYet : words.run.createdObjects(containers, networks);
}

/**
 * Returns the footer below a run's steps. For an *unfinished* run, which is running or has failed and awaits the user's
 * decision, it says what the run has created or changed, and what removes that. Snapshots and data loads have fixed
 * texts for this. If there is nothing to say, the footer is the run's title.
 */
export function getRunFooter(run: RunView): string {
  const { kind, lab, state, title, made: createdCounts } = run;
  const isUnfinished = state === 'running' || state === 'failed';
  if (kind === 'restore-snapshot' && isUnfinished)
    return state === 'running' ? words.run.restoringNote(lab) : words.run.retryRestore;
  if (kind === 'take-snapshot' && isUnfinished)
    return state === 'running' ? words.run.savingSnapshotNote : words.run.undoRemovesSnapshot;
  if (findRunRefusal(run) !== null) return title;
  if (isLoadingData(run) && isUnfinished) return words.data.runFooter;
  const hasCreatedObjects = createdCounts.containers + createdCounts.networks > 0;
  // Most actions only run commands. The footer says that their changes stay, even after an undo.
  if (kind === 'action' && !hasCreatedObjects) {
    const isDoneOrRolledBack = wasRolledBack(run) || state === 'done';
    return isDoneOrRolledBack ? title : words.run.actionChangesNote;
  }
  if (!isUnfinished) return title;
  if (!hasCreatedObjects) return words.run.createdNothing;
  const objects = describeCreatedObjects(run);
  return state === 'running' ? words.run.createdSoFar(objects) : words.run.undoRemoves(objects);
}

/** The content of a step's collapsed row. */
export interface StepText {
  readonly mark: MarkKind;
  /** The command line to show, or null for a step without commands. */
  readonly command: string | null;
  /** The step's title, shown if there is no command. */
  readonly title: string;
  readonly note: string;
}

/**
 * Chooses what a step's collapsed row shows: one command, and how many more there are. It shows the failed command, or
 * else the running one, or else the first that the previous step does not have too.
 * @param previousStep the step in the row above. Parallel steps can begin with the same command, and their rows should
 *   differ.
 */
export function getStepText(step: StepView, previousStep?: StepView): StepText {
  const isInPreviousStep = (command: StepView['commands'][number]) =>
    previousStep?.commands.some((other) => other.on === command.on && other.line === command.line) === true;
  const shownCommand =
    step.commands.find((command) => command.state === 'failed') ??
    step.commands.find((command) => command.state === 'running') ??
    step.commands.find((command) => !isInPreviousStep(command)) ??
    step.commands[0];
  const otherCommandCount = step.commands.length - 1;
  // Omit a note that the command line already contains, such as the name of an image.
  const stepNote = shownCommand?.line.includes(step.note) === true ? '' : step.note;
  const note = [stepNote, otherCommandCount > 0 ? words.run.moreCommands(otherCommandCount) : '']
    .filter((part) => part !== '')
    .join(' · ');
  return { mark: getStepMark(step.state), command: shownCommand?.line ?? null, title: step.title, note };
}

/** Returns the status mark for the state of a step or a command. */
export function getStepMark(state: StepState): MarkKind {
  const marks: Record<StepState, MarkKind> = {
    todo: 'todo',
    running: 'run',
    done: 'ok',
    skipped: 'ok',
    failed: 'danger',
    cancelled: 'stopped',
    undone: 'stopped',
  };
  return marks[state];
}

/** Returns the progress within a step from 0 to 1, as the share of its commands that are done. */
export function getStepProgress(step: StepView): number {
  if (step.state === 'done' || step.state === 'skipped') return 1;
  if (step.commands.length === 0) return 0;
  return step.commands.filter((command) => command.state === 'done').length / step.commands.length;
}
