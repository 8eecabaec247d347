import type { LabState } from './lab-state.svelte.ts';

/** The time within which the second click of most double-clicks arrives. */
const doubleClickGapMs = 250;

/**
 * Makes a double-click on a node open its shell. Normally the first click would select the node and open the side
 * panel, which shifts the node away from under the pointer. So the panel is delayed briefly. If the second click comes
 * even later, it counts for the same node wherever it lands.
 */
export class DoubleClick {
  /** The node of the first click. Null if that click hit no node, or if the side panel was already open. */
  #firstClickedNode: string | null = null;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #isAwaitingSecondClick = $state(false);

  constructor(
    private readonly lab: LabState,
    private readonly openShell: (node: string) => void,
  ) {}

  /** Whether the side panel must stay closed because a second click may follow. */
  get isWaitingForSecondClick(): boolean {
    return this.#isAwaitingSecondClick;
  }

  /** The click handler, to be attached to the whole lab screen in the capture phase. */
  readonly onclick = (event: MouseEvent): void => {
    // `event.detail` counts the clicks: 1 for the first click, 2 for the second.
    const isFirstClick = event.detail === 1;
    const isSecondClick = event.detail === 2;
    // The second click must not select whatever has moved under the pointer.
    if (isSecondClick && this.#firstClickedNode !== null) return event.stopPropagation();
    const nodeElement = event.target instanceof Element ? event.target.closest<HTMLElement>('[data-node]') : null;
    const wouldOpenPanel = isFirstClick && !this.lab.hasSelection;
    this.#firstClickedNode = wouldOpenPanel ? (nodeElement?.dataset['node'] ?? null) : null;
    this.#isAwaitingSecondClick = this.#firstClickedNode !== null;
    clearTimeout(this.#timer);
    if (this.#isAwaitingSecondClick)
      this.#timer = setTimeout(() => (this.#isAwaitingSecondClick = false), doubleClickGapMs);
  };

  /** The double-click handler, attached in the same way as `onclick`. */
  readonly ondblclick = (event: MouseEvent): void => {
    if (this.#firstClickedNode === null) return;
    event.stopPropagation();
    this.lab.setLabSelected(false);
    this.openShell(this.#firstClickedNode);
    this.#firstClickedNode = null;
  };
}
