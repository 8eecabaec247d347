import type { RecipeSource } from '../../shared/model/recipe-folder.ts';

/** A recipe to look at. */
export interface AskedReview {
  readonly source: RecipeSource;
  /** `add` it to the list, `approve` it for something that the user has started, or only `show` it. */
  readonly purpose: 'add' | 'approve' | 'show';
}

/** Shows one review of a recipe at a time. */
export class RecipeDialogs {
  #asked = $state.raw<AskedReview | null>(null);
  #answer: (isApproved: boolean) => void = () => undefined;

  get asked(): AskedReview | null {
    return this.#asked;
  }

  /** True if the user has approved it. False after Cancel, or if another review has replaced this one. */
  review(asked: AskedReview): Promise<boolean> {
    this.#answer(false);
    this.#asked = asked;
    return new Promise((resolve) => (this.#answer = resolve));
  }

  /** Does nothing if another review is shown by now. */
  close(asked: AskedReview, isApproved: boolean): void {
    if (asked !== this.#asked) return;
    this.#asked = null;
    this.#answer(isApproved);
  }
}
