import { challengeTexts as shared } from '../../../shared/text/challenge-texts.ts';
import type { ChallengeLevel } from '../../../shared/model/challenge.ts';
import { formatCountWithNoun } from '../format.ts';

/**
 * The user interface texts of challenges: the dialog that starts one, its pane beside the lab, and its result. In a
 * confirmation dialog, `…Ask` is the question, `…Lead` the explanation, and `…Go` the confirm button.
 */
export const challengeWords = {
  challenge: {
    ...shared,
    pane: 'Challenge',
    open: 'Challenges…',
    palette: 'Start a challenge…',
    title: 'Challenges',
    lead: 'Something is wrong with a new lab. Find it with the terminals and the logs.',
    level: 'Level',
    levelNotes: {
      easy: 'One trouble. A restart may repair it.',
      medium: 'One trouble that survives a restart of all nodes.',
      hard: 'Two troubles at once.',
    } satisfies Record<ChallengeLevel, string>,
    seed: 'Seed',
    seedHelp: 'Optional. The same number gives a whole class the same challenge.',
    number: (number: number) => (number === 0 ? 'None at this level' : formatCountWithNoun(number, 'challenge')),
    start: 'Start',
    startIn: (recipe: string) => `Start a challenge in ${recipe}`,
    place: (level: ChallengeLevel, seed: number) => `Challenge · ${shared.levels[level]} · seed ${seed}`,
    starting: 'Setting it up',
    staging: 'Writing data, and breaking something',
    failed: 'It could not be set up',
    find: 'Find what is wrong',
    reported: 'A user reports',
    checkedAt: (time: string) => `Checked at ${time}`,
    goal: { met: 'Met', unmet: 'Not met', unknown: 'Unknown', unchecked: 'Not checked yet' },
    check: 'Check',
    checking: 'A client is testing the lab',
    hint: (given: number, all: number) => `Hint ${given + 1} of ${all}`,
    giveUp: 'Give up…',
    giveUpAsk: 'Give up?',
    giveUpLead: 'You get all hints and the cause, and the lab shows its status again. It stays broken.',
    giveUpGo: 'Give up',
    again: 'Start again…',
    againAsk: 'Start again?',
    againLead: (lab: string) => `${lab} is destroyed with its data, and deployed again with the same trouble.`,
    againGo: 'Start again',
    keepLab: 'Keep the lab',
    destroy: 'Destroy the lab…',
    onNode: (node: string) => `On ${node}`,
    roleHidden: 'Role hidden',
    byQuorate: 'Quorate',
    result: {
      solved: (hints: number) =>
        hints === 0 ? 'Solved without a hint' : `Solved with ${formatCountWithNoun(hints, 'hint')}`,
      left: 'Left unsolved',
      erased: 'A repair erased data',
      subject: (recipe: string, level: ChallengeLevel, seed: number) => `${recipe}, ${level}, seed ${seed}`,
      time: 'Time',
      hints: 'Hints',
      checks: 'Checks',
    },
  },
} as const;
