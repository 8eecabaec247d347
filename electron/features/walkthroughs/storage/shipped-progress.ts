import type { WalkthroughProgress } from './progress-store.ts';
import { legacyFoundNodes, renamedStepIds } from './course.ts';

/**
 * Migrates stored progress to the current steps of a shipped walkthrough. Answers to the questions of a renamed step
 * are dropped, because its choices may have changed too.
 */
export function migrateProgress(name: string, progress: WalkthroughProgress): WalkthroughProgress {
  const currentIdByOldId = new Map(Object.entries(renamedStepIds[name] ?? {}));
  const toCurrentId = (id: string) => currentIdByOldId.get(id) ?? id;
  const toStepId = (questionId: string) => questionId.replace(/\.question-\d+$/, '');
  const validAnswers = Object.entries(progress.answers).filter(
    ([questionId]) => !currentIdByOldId.has(toStepId(questionId)),
  );
  const { found: storedNodesByVariable, done: completedStepIds } = progress;
  // Old releases did not store nodes for variables such as `$leader`, because their walkthroughs named fixed nodes. A
  // lab from such a release continues with those fixed nodes.
  const needsLegacyNodes = storedNodesByVariable === undefined && progress.lab !== null;
  const legacyNodesByVariable = needsLegacyNodes ? legacyFoundNodes[name] : undefined;
  return {
    ...progress,
    ...(legacyNodesByVariable === undefined ? {} : { found: legacyNodesByVariable }),
    step: toCurrentId(progress.step),
    done: [...new Set(completedStepIds.map(toCurrentId))],
    answers: Object.fromEntries(validAnswers),
  };
}
