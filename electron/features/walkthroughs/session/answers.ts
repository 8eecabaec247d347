import { LabError } from '../../../../shared/errors.ts';
import type { WalkthroughStep } from '../../../../shared/walkthrough/walkthrough.ts';
import { listQuestionBlocks } from '../tasks.ts';

/** The indexes of the chosen answers, by the ID of the question. */
type Chosen = Record<string, number[]>;

/** The learner's answers to the multiple-choice questions of a walkthrough. */
export class QuestionAnswers {
  readonly #chosen: Map<string, number[]>;

  constructor(stored: Readonly<Chosen> = {}) {
    this.#chosen = new Map(Object.entries(stored));
  }

  get all(): Chosen {
    return Object.fromEntries(this.#chosen);
  }

  /** Returns the chosen answers for every question of the step, with an empty list for an unanswered one. */
  listForStep({ blocks }: WalkthroughStep): Chosen {
    return Object.fromEntries(listQuestionBlocks(blocks).map(({ id }) => [id, this.#chosen.get(id) ?? []]));
  }

  /** Whether every right answer of a step was chosen. Wrong choices do not count against it. */
  areRight({ blocks }: WalkthroughStep): boolean {
    return listQuestionBlocks(blocks).every(({ id, choices }) =>
      choices.every(({ right }, index) => !right || this.#chosen.get(id)?.includes(index) === true),
    );
  }

  /** Records a choice. @throws LabError 'input/unknown' if the step has no such answer */
  choose({ blocks }: WalkthroughStep, question: string, choice: number): void {
    if (listQuestionBlocks(blocks).find(({ id }) => id === question)?.choices[choice] === undefined)
      throw new LabError('input/unknown', 'There is no such answer in this step.', { field: 'choice' });
    this.#chosen.set(question, [...new Set([...(this.#chosen.get(question) ?? []), choice])]);
  }
}
