import type { LabState } from './lab-state.svelte.ts';

/** Milliseconds in which most second clicks come. */
const usualGap = 250;

/**
 * Lets a double-click on a node open its shell, although the first click selects the node. That opens the side panel
 * and moves the nodes, so the panel waits for a moment, and a slower second click counts wherever it lands.
 */
export class DoubleClick {
  /** The node whose click has opened the side panel. */
  #node: string | null = null;
  #timer: ReturnType<typeof setTimeout> | undefined;
  #isWaiting = $state(false);

  constructor(
    private readonly lab: LabState,
    private readonly openShell: (node: string) => void,
  ) {}

  /** Whether the side panel still has to stay closed. */
  get isWaiting(): boolean {
    return this.#isWaiting;
  }

  /** For the capture phase of the whole screen. */
  readonly onclick = (event: MouseEvent): void => {
    if (event.detail === 2 && this.#node !== null) return event.stopPropagation();
    const card = event.target instanceof Element ? event.target.closest<HTMLElement>('[data-node]') : null;
    this.#node = event.detail === 1 && !this.lab.hasSelection ? (card?.dataset['node'] ?? null) : null;
    this.#isWaiting = this.#node !== null;
    clearTimeout(this.#timer);
    if (this.#isWaiting) this.#timer = setTimeout(() => (this.#isWaiting = false), usualGap);
  };

  /** The same. */
  readonly ondblclick = (event: MouseEvent): void => {
    if (this.#node === null) return;
    event.stopPropagation();
    this.lab.selectWhole(false);
    this.openShell(this.#node);
    this.#node = null;
  };
}
