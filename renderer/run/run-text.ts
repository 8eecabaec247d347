import { afterStoppedLoad } from '../../shared/model/data.ts';
import { failedStep, refusalOf } from '../../shared/model/refusal.ts';
import type { RunView, StepState, StepView } from '../../shared/model/run.ts';
import { took } from '../lib/format.ts';
import { words } from '../lib/words.ts';
import { progressOf } from '../lib/progress.ts';
import type { MarkKind } from '../parts/kinds.ts';

/** The heading above the steps. */
export function runTitle(run: RunView): string {
  const { at, all } = progressOf(run);
  if (run.kind === 'load-data' && run.error !== undefined) return words.data.notLoaded;
  switch (run.state) {
    case 'running':
      return all === 0 ? words.run.starting : words.run.step(at, all);
    case 'failed':
      return refusalOf(run) === null ? words.run.stoppedAt(at, all) : words.run.refused;
    case 'undoing':
      return run.kind === 'load-data' ? words.data.puttingBack : words.run.undoing;
    case 'done':
      return words.run.state.done[run.kind];
    case 'undone':
      return wasCancelled(run) ? words.run.state.cancelled : words.run.state.undone;
    case 'kept':
    case 'cancelled':
      return words.run.state[run.state];
  }
}

/** What stopped the run. The failed step itself shows its error, so this only names the step. */
function failureText(run: RunView): string {
  const step = failedStep(run);
  const isOfStep = run.error === undefined || run.error.message === step?.error?.message;
  return isOfStep ? words.run.failed(step?.title ?? run.title) : (run.error?.message ?? '');
}

/**
 * Why a step failed, without the output of its command and the arguments of a long one, which are shown right above.
 */
export function causeOf(run: RunView, step: StepView | undefined): string {
  const message = (step?.error?.message ?? run.error?.message ?? '').replace(/^`(?=[^`]{60})([^\s`]+)[^`]*`/, '`$1 …`');
  const printed = (step?.commands ?? [])
    .map(({ output }) => output.trim())
    .find((text) => text !== '' && message.includes(text));
  if (printed === undefined) return message;
  const [before = ''] = message.split(printed);
  return before.trim() === '' ? message : `${before.trim().replace(/:$/, '')}.`;
}

/** Whether the user cancelled an undone run: then no step failed. */
function wasCancelled(run: RunView): boolean {
  return failedStep(run) === undefined;
}

/** Whether a failed action has started again what it had stopped. */
const wentBack = ({ kind, state, steps }: RunView) =>
  kind === 'action' && state === 'failed' && steps.some((step) => step.state === 'undone');

/** Whether a run replaces what the lab had, so that it cannot be undone. */
export const replacesData = ({ kind }: RunView): boolean => kind === 'restore-snapshot' || kind === 'load-data';

/** The state of the lab after a run that stopped. */
function labAfter(run: RunView): string {
  const { kind, lab, steps, error } = run;
  if (wentBack(run)) return words.run.wentBack;
  if (steps[0]?.state === 'failed' && error?.code === 'input/invalid') return words.run.unchanged(lab);
  if (kind === 'restore-snapshot') return words.run.partlyRestored(lab);
  if (kind === 'load-data') return afterStoppedLoad(run);
  if (kind === 'take-snapshot') return words.run.unchanged(lab);
  return steps[0]?.state === 'failed' ? '' : words.run.earlierSteps;
}

/** Under the heading: the time of the run so far or in total, and of the last run of this kind. */
export function runNote(run: RunView, now: number, lastTime: number | null): string {
  const time = took((run.endedAt ?? now) - run.startedAt);
  if (refusalOf(run) !== null) return labAfter(run);
  if (run.state === 'failed') return `${failureText(run)} ${labAfter(run)}`.trim();
  if (run.kind === 'load-data' && (run.state === 'undone' || run.state === 'kept')) return labAfter(run);
  if (run.state === 'undone')
    return `${words.run.undone(run.receipt?.remained.length ?? 0)} ${words.run.inTotal(time)}.`;
  if (run.state === 'cancelled')
    return `${replacesData(run) ? labAfter(run) : words.run.destroyCancelled} ${words.run.inTotal(time)}.`;
  if (run.state === 'undoing') return words.run.soFar(time);
  if (run.state !== 'running') return words.run.inTotal(time);
  const before = lastTime === null ? [] : [words.run.lastTime(took(lastTime))];
  return [words.run.soFar(time), ...before].join(' · ');
}

/** What a cancel or an undo removes, e.g. `3 containers and 2 networks`. */
export function createdObjects({ made }: RunView): string {
  const { containers, networks } = made;
  return containers + networks === 0 ? words.ask.nothing : words.run.created(containers, networks);
}

/** Below the steps: what the run created so far, and what removes it. */
export function footerText(run: RunView): string {
  const { kind, lab, state, title, made } = run;
  const isOpen = state === 'running' || state === 'failed';
  if (kind === 'restore-snapshot' && isOpen)
    return state === 'running' ? words.run.restoring(lab) : words.run.retryRestore;
  if (kind === 'take-snapshot' && isOpen) return state === 'running' ? words.run.saving : words.run.notSaved;
  if (refusalOf(run) !== null) return title;
  if (kind === 'load-data' && isOpen) return words.data.footer;
  const hasCreated = made.containers + made.networks > 0;
  if (kind === 'action' && !hasCreated) return wentBack(run) || state === 'done' ? title : words.run.actionChanges;
  if (!isOpen) return title;
  if (!hasCreated) return words.run.createdNothing;
  const objects = createdObjects(run);
  return state === 'running' ? words.run.createdSoFar(objects) : words.run.undoRemoves(objects);
}

/** The text of a row. */
export interface StepText {
  readonly mark: MarkKind;
  /** Null for a step without commands. */
  readonly command: string | null;
  /** Shown if there is no command. */
  readonly title: string;
  readonly note: string;
}

/**
 * A row shows the failed command, or the running one, or the first one, and how many more there are.
 * @param above the previous step. Its commands are not repeated, since parallel steps can begin with the same wait
 */
export function stepText(step: StepView, above?: StepView): StepText {
  const current =
    step.commands.find((command) => command.state === 'failed') ??
    step.commands.find((command) => command.state === 'running') ??
    step.commands.find(({ on, line }) => !above?.commands.some((other) => other.on === on && other.line === line)) ??
    step.commands[0];
  const more = step.commands.length - 1;
  // For example, the command already contains the name of the image.
  const own = current?.line.includes(step.note) === true ? '' : step.note;
  const note = [own, more > 0 ? words.run.more(more) : ''].filter((part) => part !== '').join(' · ');
  return { mark: markOf(step.state), command: current?.line ?? null, title: step.title, note };
}

/** The mark of a step or a command. */
export function markOf(state: StepState): MarkKind {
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

/** The progress within a step, from 0 to 1: the share of its commands that have ended. */
export function progressWithin(step: StepView): number {
  if (step.state === 'done' || step.state === 'skipped') return 1;
  if (step.commands.length === 0) return 0;
  return step.commands.filter((command) => command.state === 'done').length / step.commands.length;
}
