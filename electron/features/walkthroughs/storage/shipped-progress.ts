import type { Progress } from './progress-store.ts';
import { assumed, renamed } from './course.ts';

/**
 * Stored progress in terms of today's steps. Answers to the question of a renamed step are dropped, since its choices
 * can have changed, too.
 */
export function currentProgress(name: string, progress: Progress): Progress {
  const ids = new Map(Object.entries(renamed[name] ?? {}));
  const current = (id: string) => ids.get(id) ?? id;
  const answers = Object.entries(progress.answers).filter(([id]) => !ids.has(id.replace(/\.question-\d+$/, '')));
  // Only versions that look nodes up write this key.
  const found = progress.found !== undefined || progress.lab === null ? undefined : assumed[name];
  return {
    ...progress,
    ...(found === undefined ? {} : { found }),
    step: current(progress.step),
    done: [...new Set(progress.done.map(current))],
    answers: Object.fromEntries(answers),
  };
}
