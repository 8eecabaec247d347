import type { WalkthroughDraft } from '../../shared/walkthrough/walkthrough.ts';

/**
 * A dialog about walkthroughs. `file`: before a walkthrough that is not part of Quorate starts, shows what it can run,
 * or its validation errors. `draft`: shows the draft at the end of a recording.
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
  #shown = $state.raw<WalkthroughDialog | null>(null);

  get shown(): WalkthroughDialog | null {
    return this.#shown;
  }

  open(dialog: WalkthroughDialog): void {
    this.#shown = dialog;
  }

  close(): void {
    this.#shown = null;
  }
}
