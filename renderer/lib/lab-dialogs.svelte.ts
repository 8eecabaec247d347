import type { ForwardView } from '../../shared/model/forward.ts';
import type { DataSource } from '../../shared/rpc/transfer-data.ts';
import type { LabView } from '../../shared/model/lab.ts';

/** A dialog that changes a lab's nodes, or moves data, files or connections between the user's computer and a lab. */
export type LabDialog = { readonly lab: string } & (
  | { readonly kind: 'choose-data' | 'save-data' | 'save-lab-file' }
  | {
      readonly kind: 'load-data';
      readonly sources: readonly DataSource[];
      /** Whether the recipe can add to the lab's data instead of replacing it. */
      readonly canAdd: boolean;
    }
  | { readonly kind: 'apply-lab-file'; readonly file: File }
  /** `node` is the node that the form starts with. */
  | { readonly kind: 'forward'; readonly node?: string }
  | { readonly kind: 'add-node' | 'roll-layer'; readonly view: LabView }
  | { readonly kind: 'remove-node'; readonly node: string; readonly force: boolean; readonly hasContainer: boolean }
  | { readonly kind: 'download'; readonly node: string }
);

/** The state of the {@link LabDialog}s, which menus, the command palette and dropped files open on any page. */
export class LabDialogs {
  #current = $state.raw<LabDialog | null>(null);
  /** The open forwards of all labs. `shell/lab-dialogs.svelte` keeps them up to date. */
  forwards = $state.raw<readonly ForwardView[]>([]);

  /** The dialog that is open, or null. Reactive. */
  get current(): LabDialog | null {
    return this.#current;
  }

  /** Opens a dialog, in place of the one that is open. */
  open(dialog: LabDialog): void {
    this.#current = dialog;
  }

  /** Closes a dialog, unless another has replaced it. */
  close(dialog: LabDialog): void {
    if (this.#current === dialog) this.#current = null;
  }

  /** Lists the open forwards of one lab. Reactive. */
  listForwards(lab: string): readonly ForwardView[] {
    return this.forwards.filter((forward) => forward.lab === lab);
  }
}
