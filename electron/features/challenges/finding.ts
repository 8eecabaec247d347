import type { ChallengeGoalView } from '../../../shared/model/challenge.ts';

/** The outcome of a check for one goal. `isMet` is null if unknown, and `seen` tells the learner what is wrong. */
export type Finding = Pick<ChallengeGoalView, 'isMet' | 'seen' | 'failure'>;

/** The finding of a goal before its first check. */
export const uncheckedFinding: Finding = { isMet: null, seen: '' };

/** Returns the finding of a goal that is met unless there is a problem. */
export const toFinding = (problem: string | null): Finding => ({ isMet: problem === null, seen: problem ?? '' });
