import { LabError } from '../../../../shared/errors.ts';
import type { WalkthroughStep } from '../../../../shared/walkthrough/walkthrough.ts';
import { questionsOf } from '../tasks.ts';

/** Indexes of the chosen answers, by the id of the question. */
type Chosen = Record<string, number[]>;

/** What the learner has answered to the questions of a walkthrough. */
export class Answers {
  readonly #chosen: Map<string, number[]>;

  constructor(stored: Readonly<Chosen> = {}) {
    this.#chosen = new Map(Object.entries(stored));
  }

  get all(): Chosen {
    return Object.fromEntries(this.#chosen);
  }

  /** Has every question of the step, also those without an answer. */
  of({ blocks }: WalkthroughStep): Chosen {
    return Object.fromEntries(questionsOf(blocks).map(({ id }) => [id, this.#chosen.get(id) ?? []]));
  }

  /** Whether every right answer of a step was chosen. Wrong ones before it do not matter. */
  areRight({ blocks }: WalkthroughStep): boolean {
    return questionsOf(blocks).every(({ id, choices }) =>
      choices.every(({ right }, index) => !right || this.#chosen.get(id)?.includes(index) === true),
    );
  }

  /** @throws LabError 'input/unknown' if the step has no such answer */
  choose({ blocks }: WalkthroughStep, question: string, choice: number): void {
    if (questionsOf(blocks).find(({ id }) => id === question)?.choices[choice] === undefined)
      throw new LabError('input/unknown', 'There is no such answer in this step.', { field: 'choice' });
    this.#chosen.set(question, [...new Set([...(this.#chosen.get(question) ?? []), choice])]);
  }
}
