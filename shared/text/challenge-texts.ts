import type { ChallengeHintView, ChallengeLevel } from '../model/challenge.ts';
import { formatList } from './sentences.ts';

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
  repairHeading: 'How an operator repairs it',
  repairUnknown: 'Not known, because Quorate saw no warning about this trouble.',
  testingLoss: (nodes: readonly string[]) => `Disconnecting ${formatList(nodes)}, to see whether clients go on`,
  clientCommand: (node: string) => `The client on ${node} ran`,
  clientError: 'It got',
  nextChallenge: (recipeTitle: string, level: ChallengeLevel) =>
    `The next challenge is in ${recipeTitle}, at the level ${level}`,
  allSolved: 'You have solved all other challenges.',
  typedCommandsHeading: 'What you typed',
  noTypedCommands: 'No command was recorded.',
} as const;
