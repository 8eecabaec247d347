import type { RunView } from '../../shared/model/run.ts';
import { getRunProgress } from '../lib/progress.ts';
import type { ConfirmationQuestion } from '../lib/questions.svelte.ts';
import { words } from '../lib/words.ts';
import { describeCreatedObjects } from './run-text.ts';

const { ask, run: runWords, common } = words;

/**
 * Builds the confirmation dialog for cancelling a run that is in progress. It says what will be removed or left behind.
 */
export function buildCancelRunQuestion(run: RunView): ConfirmationQuestion {
  const { at: stepNumber, all: stepCount } = getRunProgress(run);
  const commonFields = {
    title: ask.cancel(runWords.what[run.kind], stepNumber, stepCount),
    // Dismissing the dialog lets the run continue.
    cancelTitle: ask.continue,
    danger: true,
  };
  if (run.kind === 'restore-snapshot')
    return { ...commonFields, lead: ask.cancelRestore(run.lab), confirmTitle: ask.cancelRestoreGo };
  if (run.kind === 'load-data')
    return { ...commonFields, lead: words.data.cancelLead(run.lab), confirmTitle: words.data.cancelGo };
  if (run.kind === 'take-snapshot')
    return { ...commonFields, lead: ask.partOfSnapshot(run.lab), confirmTitle: ask.cancelGo };
  return { ...commonFields, lead: ask.cancelLead(describeCreatedObjects(run)), confirmTitle: ask.cancelGo };
}

/** Builds the confirmation for undoing a failed run, which removes everything that the run created. */
export function buildUndoRunQuestion(run: RunView): ConfirmationQuestion {
  const commonFields = {
    title: ask.undo(runWords.what[run.kind]),
    cancelTitle: common.cancel,
    confirmTitle: ask.undoGo,
    danger: true,
  };
  if (run.kind === 'take-snapshot') return { ...commonFields, lead: ask.partOfSnapshot(run.lab) };
  return { ...commonFields, lead: ask.undoLead(describeCreatedObjects(run)) };
}
