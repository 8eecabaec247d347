import type { MarkKind } from '../parts/kinds.ts';

/** Reports something that happened elsewhere. The same fact must also be shown in another place. */
export interface Toast {
  readonly mark: MarkKind;
  readonly title: string;
  readonly note?: string;
  readonly action?: { readonly title: string; run(): void };
}

export interface ShownToast extends Toast {
  readonly id: number;
}

/** Shows at most two toasts. `toasts.svelte` closes them after 6 s, except failures. */
export class Toasts {
  #shown = $state.raw<readonly ShownToast[]>([]);
  #lastId = 0;

  get shown(): readonly ShownToast[] {
    return this.#shown;
  }

  /** @returns its id */
  show(toast: Toast): number {
    this.#lastId += 1;
    this.#shown = [...this.#shown, { ...toast, id: this.#lastId }].slice(-2);
    return this.#lastId;
  }

  close(id: number): void {
    this.#shown = this.#shown.filter((toast) => toast.id !== id);
  }
}
