import type { WalkthroughDraft } from '../../shared/walkthrough/walkthrough.ts';

/**
 * `file`: shows what a walkthrough that is not part of Quorate can run, or its mistakes, before it starts. `draft`: the
 * end of a recording.
 */
export type WalkthroughDialog =
  | {
      readonly of: 'file';
      /** As in calls: an absolute path. */
      readonly name: string;
      /** A lab to use; otherwise its own. */
      readonly lab?: string;
    }
  | { readonly of: 'draft'; readonly lab: string; readonly draft: WalkthroughDraft };

/** The open dialog about walkthroughs. */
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
