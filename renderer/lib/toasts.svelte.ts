import type { MarkKind } from '../parts/kinds.ts';

/**
 * A brief notification about something that happened elsewhere. It disappears, so the same fact must also be shown in
 * another place.
 */
export interface Toast {
  readonly mark: MarkKind;
  readonly title: string;
  readonly note?: string;
  readonly action?: { readonly title: string; run(): void };
}

/** A toast on the screen, with the id by which it is closed. */
export interface ShownToast extends Toast {
  readonly id: number;
}

/**
 * The toasts on the screen, at most the two newest. `toasts.svelte` closes a toast after 6 s, unless it reports a
 * failure.
 */
export class Toasts {
  #shown = $state.raw<readonly ShownToast[]>([]);
  #lastId = 0;

  get shown(): readonly ShownToast[] {
    return this.#shown;
  }

  /** Shows a toast. @returns its id */
  show(toast: Toast): number {
    this.#lastId += 1;
    this.#shown = [...this.#shown, { ...toast, id: this.#lastId }].slice(-2);
    return this.#lastId;
  }

  close(id: number): void {
    this.#shown = this.#shown.filter((toast) => toast.id !== id);
  }
}
