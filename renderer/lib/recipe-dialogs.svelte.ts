import type { RecipeSource } from '../../shared/model/recipe-folder.ts';

/** A request to show a recipe folder's files and privileges to the user. */
export interface RecipeReviewRequest {
  readonly source: RecipeSource;
  /**
   * Why the recipe is shown: to `add` it to the list, to `approve` it for an operation that the user has started, or
   * only to `show` it.
   */
  readonly purpose: 'add' | 'approve' | 'show';
}

/** The state of the dialog in which the user reviews a recipe folder. It shows one review at a time. */
export class RecipeDialogs {
  #asked = $state.raw<RecipeReviewRequest | null>(null);
  #answer: (isApproved: boolean) => void = () => undefined;

  get asked(): RecipeReviewRequest | null {
    return this.#asked;
  }

  /**
   * Opens the dialog. Resolves to true if the user approves the recipe, and to false after Cancel, or if another review
   * has replaced this one.
   */
  review(asked: RecipeReviewRequest): Promise<boolean> {
    this.#answer(false);
    this.#asked = asked;
    return new Promise((resolve) => (this.#answer = resolve));
  }

  /** Closes the dialog with the user's decision. Does nothing if another review has replaced this one. */
  close(asked: RecipeReviewRequest, isApproved: boolean): void {
    if (asked !== this.#asked) return;
    this.#asked = null;
    this.#answer(isApproved);
  }
}
