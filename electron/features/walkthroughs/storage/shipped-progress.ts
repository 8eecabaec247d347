import type { WalkthroughProgress } from './progress-store.ts';
import { legacyFoundNodes, renamedStepIds } from './course.ts';

/**
 * Migrates stored progress to the current steps of a shipped walkthrough. Answers to the questions of a renamed step
 * are dropped, because its choices may have changed too.
 */
export function migrateProgress(name: string, progress: WalkthroughProgress): WalkthroughProgress {
  const ids = new Map(Object.entries(renamedStepIds[name] ?? {}));
  const toCurrentId = (id: string) => ids.get(id) ?? id;
  const answers = Object.entries(progress.answers).filter(([id]) => !ids.has(id.replace(/\.question-\d+$/, '')));
  // Progress without `found` is from a release that named fixed nodes, so its lab continues with those.
  const found = progress.found !== undefined || progress.lab === null ? undefined : legacyFoundNodes[name];
  return {
    ...progress,
    ...(found === undefined ? {} : { found }),
    step: toCurrentId(progress.step),
    done: [...new Set(progress.done.map(toCurrentId))],
    answers: Object.fromEntries(answers),
  };
}
