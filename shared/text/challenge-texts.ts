import type { ChallengeHintView, ChallengeLevel } from '../model/challenge.ts';

/** The texts about challenges that the app and the command line share. */
export const challengeTexts = {
  levels: { easy: 'Easy', medium: 'Medium', hard: 'Hard' } satisfies Record<ChallengeLevel, string>,
  hintTitles: { where: 'Where to look', line: 'The line that says it', repair: 'The repair' } satisfies Record<
    ChallengeHintView['kind'],
    string
  >,
  goalsHeading: 'It is solved when',
  solved: 'Solved',
  givenUp: 'Given up',
  causeHeading: 'The cause',
  repairHeading: 'The shortest repair',
  repairUnknown: 'Not known, because Quorate saw no warning about this trouble.',
  typedCommandsHeading: 'What you typed',
  noTypedCommands: 'No command was recorded.',
} as const;
