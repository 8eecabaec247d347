import { findShortcut } from '../../lib/keys.ts';
import type { LabState } from '../lab-state.svelte.ts';
import type { CanvasState } from './canvas-state.svelte.ts';
import { findNearestNode, type ArrowDirection } from './nearest.ts';

/** The callbacks for shortcuts that do more than change the canvas state. */
export interface CanvasKeyCallbacks {
  openShell(node: string): void;
  openMenu(node: string, at: { x: number; y: number }): void;
  /** Selects a node, focuses it and scrolls to it. */
  focusNode(node: string): void;
  /** Pans the view by a distance in CSS pixels. */
  panBy(x: number, y: number): void;
  zoomBy(factor: number): void;
  fit(): void;
}

const directionsByKey: Readonly<Record<string, ArrowDirection>> = {
  ArrowLeft: 'left',
  ArrowRight: 'right',
  ArrowUp: 'up',
  ArrowDown: 'down',
};

/** Distance that one key press moves the view, in CSS pixels. */
const panStepPx = 64;

/**
 * A key that keyboards do not have, used to disable xyflow's own shortcuts. With null instead, @xyflow/svelte 1.7.0
 * logs a warning for every key press.
 */
export const unusedKey = 'F24';

/** Returns the direction of an arrow key, or `left` for any other key. */
export const getArrowDirection = ({ key }: KeyboardEvent): ArrowDirection => directionsByKey[key] ?? 'left';

/** Returns how far the content moves, in CSS pixels, when the view pans one step in this direction. */
export function getPanOffset(direction: ArrowDirection): [x: number, y: number] {
  if (direction === 'left') return [panStepPx, 0];
  if (direction === 'right') return [-panStepPx, 0];
  return [0, direction === 'up' ? panStepPx : -panStepPx];
}

/**
 * Handles the keyboard shortcuts of a focused node on the canvas, and the shortcut that undoes a move. The private
 * methods return whether the key was handled.
 */
export class CanvasKeys {
  constructor(
    private readonly lab: LabState,
    private readonly canvas: CanvasState,
    private readonly callbacks: CanvasKeyCallbacks,
  ) {}

  onkeydown(event: KeyboardEvent): void {
    if (!(event.target instanceof HTMLElement)) return;
    const node = event.target.dataset['node'];
    const wasHandled = node !== undefined && this.#handleNodeKey(event, node, event.target);
    if (!wasHandled) return;
    event.preventDefault();
    event.stopPropagation();
  }

  /** Ctrl/Cmd+Z undoes the last move of a node, except in fields and terminals. */
  onWindowKeydown(event: KeyboardEvent): void {
    if (event.defaultPrevented || findShortcut('lab', event) !== 'undoMove') return;
    if (event.target instanceof Element && event.target.closest('input, textarea, select, [role="dialog"]')) return;
    if (this.canvas.undoMove()) event.preventDefault();
  }

  /** Runs the shortcut for a key that was pressed on a node. */
  #handleNodeKey(event: KeyboardEvent, node: string, target: HTMLElement): boolean {
    const direction = getArrowDirection(event);
    const { lab, callbacks } = this;
    switch (findShortcut('node', event)) {
      case 'neighbour':
        return this.#focusIfAny(findNearestNode(this.canvas.allPositions, node, direction));
      case 'pan':
        callbacks.panBy(...getPanOffset(direction));
        return true;
      // Home goes to the first node, and End to the last.
      case 'ends':
        return this.#focusIfAny([...lab.cards.keys()].at(event.key === 'Home' ? 0 : -1));
      case 'shell':
        callbacks.openShell(node);
        return true;
      case 'select':
        lab.selectNode(node);
        return true;
      case 'zoom':
        callbacks.zoomBy(event.key === '-' ? 0.8 : 1.25);
        return true;
      case 'fit':
        callbacks.fit();
        return true;
      case 'menu':
        return this.#openMenu(node, target);
      case null:
        return false;
    }
  }

  #focusIfAny(node: string | null | undefined): true {
    if (node !== null && node !== undefined) this.callbacks.focusNode(node);
    return true;
  }

  #openMenu(node: string, target: HTMLElement): true {
    const box = target.getBoundingClientRect();
    this.callbacks.openMenu(node, { x: box.left, y: box.bottom + 4 });
    return true;
  }
}
