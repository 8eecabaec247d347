import type { WalkthroughDraft } from '../../shared/walkthrough/walkthrough.ts';

/**
 * A dialog about walkthroughs.
 * - `file` previews a walkthrough from the user's own file before it starts: what it can run, or its validation errors.
 * - `draft` shows the walkthrough that the user has just recorded.
 */
export type WalkthroughDialog =
  | {
      readonly kind: 'file';
      /** The walkthrough's name as backend calls take it, which for a file is its absolute path. */
      readonly name: string;
      /** An existing lab to use. By default the walkthrough deploys its own. */
      readonly lab?: string;
    }
  | { readonly kind: 'draft'; readonly lab: string; readonly draft: WalkthroughDraft };

/** Holds the walkthrough dialog that is open, if any. */
export class WalkthroughDialogs {
  #current = $state.raw<WalkthroughDialog | null>(null);

  get current(): WalkthroughDialog | null {
    return this.#current;
  }

  open(dialog: WalkthroughDialog): void {
    this.#current = dialog;
  }

  close(): void {
    this.#current = null;
  }
}
