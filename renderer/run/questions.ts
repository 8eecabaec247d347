import type { RunView } from '../../shared/model/run.ts';
import { getRunProgress } from '../lib/progress.ts';
import type { ConfirmationQuestion } from '../lib/questions.svelte.ts';
import { words } from '../lib/words.ts';
import { describeCreatedObjects } from './run-text.ts';

const { ask, run: runWords, common } = words;

/**
 * Builds the confirmation for cancelling a run that is in progress. Its `lead` says what cancelling removes or leaves
 * behind. `confirmTitle` and `cancelTitle` are the titles of the confirm button and of the button that lets the run
 * continue.
 */
export function buildCancelRunQuestion(run: RunView): ConfirmationQuestion {
  const { at: stepNumber, all: stepCount } = getRunProgress(run);
  const base = {
    title: ask.cancel(runWords.what[run.kind], stepNumber, stepCount),
    cancelTitle: ask.continue,
    danger: true,
  };
  if (run.kind === 'restore-snapshot')
    return { ...base, lead: ask.cancelRestore(run.lab), confirmTitle: ask.cancelRestoreGo };
  if (run.kind === 'load-data')
    return { ...base, lead: words.data.cancelLead(run.lab), confirmTitle: words.data.cancelGo };
  if (run.kind === 'take-snapshot') return { ...base, lead: ask.partOfSnapshot(run.lab), confirmTitle: ask.cancelGo };
  return { ...base, lead: ask.cancelLead(describeCreatedObjects(run)), confirmTitle: ask.cancelGo };
}

/** Builds the confirmation for undoing a failed run, which removes everything that the run created. */
export function buildUndoRunQuestion(run: RunView): ConfirmationQuestion {
  const base = {
    title: ask.undo(runWords.what[run.kind]),
    cancelTitle: common.cancel,
    confirmTitle: ask.undoGo,
    danger: true,
  };
  if (run.kind === 'take-snapshot') return { ...base, lead: ask.partOfSnapshot(run.lab) };
  return { ...base, lead: ask.undoLead(describeCreatedObjects(run)) };
}
