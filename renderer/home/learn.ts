import type { WalkthroughCard } from '../../shared/walkthrough/walkthrough.ts';
import { words } from '../lib/words.ts';
import { isWalkthroughInProgress, isWalkthroughFinished } from '../walkthrough/walkthrough-tasks.ts';

/** A group of walkthroughs on the home page: a part of the built-in course, or the user's own files. */
export interface CoursePart {
  /** The whole title. */
  readonly title: string;
  /** The part of the title before its colon, e.g. the product. */
  readonly topic: string;
  /** The part of the title after its colon. Empty if there is none. */
  readonly goal: string;
  readonly cards: readonly WalkthroughCard[];
}

/** Groups walkthroughs into the parts of the course, in their order. */
export function groupIntoCourseParts(cards: readonly WalkthroughCard[]): readonly CoursePart[] {
  return [...new Set(cards.map(({ group }) => group))].map((group) => {
    // The user's own walkthroughs have no group.
    const title = group ?? words.walkthrough.ownFiles;
    // Splits `TOPIC: GOAL` at its first colon. The capture group returns the rest as one piece.
    const [topic = title, goal = ''] = title.split(/: (.*)/);
    return {
      title,
      topic,
      goal: goal.charAt(0).toUpperCase() + goal.slice(1),
      cards: cards.filter((card) => card.group === group),
    };
  });
}

/** Lists the unfinished walkthroughs: first those that can be continued, then the others in the order of the course. */
export const listNextWalkthroughs = (cards: readonly WalkthroughCard[]): readonly WalkthroughCard[] => [
  ...cards.filter(isWalkthroughInProgress),
  ...cards.filter((card) => !isWalkthroughInProgress(card) && !isWalkthroughFinished(card)),
];
