import type { LabState } from './lab-state.svelte.ts';

/** The time within which the second click of most double-clicks arrives. */
const doubleClickGapMs = 250;

/**
 * Makes a double-click on a node open its shell. The first click selects the node, which opens the side panel and
 * shifts the nodes away from under the pointer. The panel is therefore delayed briefly, and a slower second click
 * counts for the same node wherever it lands.
 */
export class DoubleClick {
  /** The node that the first click selected, if that click opens the side panel. */
  #node: string | null = null;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #isWaiting = $state(false);

  constructor(
    private readonly lab: LabState,
    private readonly openShell: (node: string) => void,
  ) {}

  /** Whether the side panel must stay closed because a second click may follow. */
  get isWaiting(): boolean {
    return this.#isWaiting;
  }

  /** The click handler, to be attached to the whole lab screen in the capture phase. */
  readonly onclick = (event: MouseEvent): void => {
    // `event.detail` counts the clicks: 1 for the first click, 2 for the second.
    const isFirstClick = event.detail === 1;
    const isSecondClick = event.detail === 2;
    // The second click must not select whatever has moved under the pointer.
    if (isSecondClick && this.#node !== null) return event.stopPropagation();
    const card = event.target instanceof Element ? event.target.closest<HTMLElement>('[data-node]') : null;
    const wouldOpenPanel = isFirstClick && !this.lab.hasSelection;
    this.#node = wouldOpenPanel ? (card?.dataset['node'] ?? null) : null;
    this.#isWaiting = this.#node !== null;
    clearTimeout(this.#timer);
    if (this.#isWaiting) this.#timer = setTimeout(() => (this.#isWaiting = false), doubleClickGapMs);
  };

  /** The double-click handler, attached in the same way as `onclick`. */
  readonly ondblclick = (event: MouseEvent): void => {
    if (this.#node === null) return;
    event.stopPropagation();
    this.lab.setLabSelected(false);
    this.openShell(this.#node);
    this.#node = null;
  };
}
