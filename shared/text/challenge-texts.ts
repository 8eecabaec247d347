import type { ChallengeHintView, ChallengeLevel } from '../model/challenge.ts';

/** The texts about challenges that the app and the command line share. */
export const challengeTexts = {
  levels: { easy: 'Easy', medium: 'Medium', hard: 'Hard' } satisfies Record<ChallengeLevel, string>,
  hints: { where: 'Where to look', line: 'The line that says it', repair: 'The repair' } satisfies Record<
    ChallengeHintView['kind'],
    string
  >,
  goals: 'It is solved when',
  solved: 'Solved',
  givenUp: 'Given up',
  cause: 'The cause',
  repair: 'The shortest repair',
  noRepair: 'Not known, because Quorate saw no warning about this trouble.',
  typed: 'What you typed',
  nothingTyped: 'No command was recorded.',
} as const;
