import type { WalkthroughProgress } from './progress-store.ts';
import { legacyFoundNodes, renamedStepIds } from './course.ts';

/**
 * Migrates stored progress to the current steps of a shipped walkthrough. Answers to the questions of a renamed step
 * are dropped, because its choices may have changed too.
 */
export function migrateProgress(name: string, progress: WalkthroughProgress): WalkthroughProgress {
  const currentIdByOldId = new Map(Object.entries(renamedStepIds[name] ?? {}));
  const toCurrentId = (id: string) => currentIdByOldId.get(id) ?? id;
  const answers = Object.entries(progress.answers).filter(
    ([id]) => !currentIdByOldId.has(id.replace(/\.question-\d+$/, '')),
  );
  // `found` has the nodes that variables such as `$leader` stand for. Progress without it is from a release whose
  // walkthroughs named fixed nodes, so its lab continues with those.
  const needsLegacyNodes = progress.found === undefined && progress.lab !== null;
  const found = needsLegacyNodes ? legacyFoundNodes[name] : undefined;
  return {
    ...progress,
    ...(found === undefined ? {} : { found }),
    step: toCurrentId(progress.step),
    done: [...new Set(progress.done.map(toCurrentId))],
    answers: Object.fromEntries(answers),
  };
}
