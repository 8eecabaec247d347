import type { Progress } from './kept-progress.ts';

/** The steps that had another title in a release: by the name of the walkthrough, today's id for each earlier one. */
const renamed: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  'pacemaker-haproxy': {
    'believe-the-guide': 'check-only-the-port',
  },
  'shared-database': {
    'step-1-set-up-the-first-host': 'set-up-the-first-host',
    'step-2-tell-the-second-host-where-the-database-is': 'tell-the-second-host-where-the-database-is',
    'step-3-open-the-database-for-the-second-host': 'open-the-database-for-the-second-host',
    'step-4-set-up-the-second-host': 'set-up-the-second-host',
  },
};

/** Stored progress in terms of today's steps. Answers to the questions of a renamed step are dropped, since its choices have changed, too. */
export function currentProgress(name: string, progress: Progress): Progress {
  const ids = new Map(Object.entries(renamed[name] ?? {}));
  const current = (id: string) => ids.get(id) ?? id;
  const answers = Object.entries(progress.answers).filter(([id]) => !ids.has(id.replace(/\.question-\d+$/, '')));
  return {
    ...progress,
    step: current(progress.step),
    done: [...new Set(progress.done.map(current))],
    answers: Object.fromEntries(answers),
  };
}
