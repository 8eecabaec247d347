import { LabError } from '../../../../shared/errors.ts';
import type { WalkthroughStep } from '../../../../shared/walkthrough/walkthrough.ts';
import { listQuestionBlocks } from '../tasks.ts';

/** The indexes of the chosen answers, by the ID of the question. */
type ChoicesByQuestion = Record<string, number[]>;

/** The learner's answers to the multiple-choice questions of a walkthrough. */
export class QuestionAnswers {
  readonly #choicesByQuestion: Map<string, number[]>;

  constructor(stored: Readonly<ChoicesByQuestion> = {}) {
    this.#choicesByQuestion = new Map(Object.entries(stored));
  }

  get all(): ChoicesByQuestion {
    return Object.fromEntries(this.#choicesByQuestion);
  }

  /** Returns the chosen answers for every question of the step, with an empty list for an unanswered one. */
  listForStep({ blocks }: WalkthroughStep): ChoicesByQuestion {
    return Object.fromEntries(listQuestionBlocks(blocks).map(({ id }) => [id, this.#choicesByQuestion.get(id) ?? []]));
  }

  /** Whether every right answer of a step was chosen. Wrong choices do not count against it. */
  hasAllRightAnswers({ blocks }: WalkthroughStep): boolean {
    return listQuestionBlocks(blocks).every(({ id, choices }) =>
      choices.every(({ right }, index) => !right || this.#choicesByQuestion.get(id)?.includes(index) === true),
    );
  }

  /** Records a choice. @throws LabError 'input/unknown' if the step has no such answer */
  choose({ blocks }: WalkthroughStep, questionId: string, choiceIndex: number): void {
    if (listQuestionBlocks(blocks).find(({ id }) => id === questionId)?.choices[choiceIndex] === undefined)
      throw new LabError('input/unknown', 'There is no such answer in this step.', { field: 'choice' });
    this.#choicesByQuestion.set(questionId, [
      ...new Set([...(this.#choicesByQuestion.get(questionId) ?? []), choiceIndex]),
    ]);
  }
}
