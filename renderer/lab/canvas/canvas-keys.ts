import { keyOf } from '../../lib/keys.ts';
import type { LabState } from '../lab-state.svelte.ts';
import type { CanvasState } from './canvas-state.svelte.ts';
import { nearestNode, type Direction } from './nearest.ts';

/** What the keys can do apart from changing the canvas state. */
export interface CanvasDoors {
  openShell(node: string): void;
  openMenu(node: string, at: { x: number; y: number }): void;
  /** Selects a node, focuses it and scrolls to it. */
  focusNode(node: string): void;
  /** In CSS pixels. */
  panBy(x: number, y: number): void;
  zoomBy(factor: number): void;
  fit(): void;
}

const ways: Readonly<Record<string, Direction>> = {
  ArrowLeft: 'left',
  ArrowRight: 'right',
  ArrowUp: 'up',
  ArrowDown: 'down',
};

/** Distance that one key press moves the view, in CSS pixels. */
const panStep = 64;

/** A key that keyboards do not have. With null, @xyflow/svelte 1.7.0 logs a warning for every key. */
export const noKey = 'F24';

/** The direction of an arrow key. */
export const wayOf = ({ key }: KeyboardEvent): Direction => ways[key] ?? 'left';

/** How far the content moves if the view goes this way, in CSS pixels. */
export const panOf = (way: Direction): [x: number, y: number] => [
  way === 'left' ? panStep : way === 'right' ? -panStep : 0,
  way === 'up' ? panStep : way === 'down' ? -panStep : 0,
];

/** The keys of a focused node on the canvas, and undo. */
export class CanvasKeys {
  constructor(
    private readonly lab: LabState,
    private readonly canvas: CanvasState,
    private readonly doors: CanvasDoors,
  ) {}

  onkeydown(event: KeyboardEvent): void {
    if (!(event.target instanceof HTMLElement)) return;
    const name = event.target.dataset['node'];
    if (name === undefined || !this.#does(event, name, event.target)) return;
    event.preventDefault();
    event.stopPropagation();
  }

  /** Ctrl/Cmd+Z undoes the last move of a node, except in fields and terminals. */
  onWindowKeydown(event: KeyboardEvent): void {
    if (event.defaultPrevented || keyOf('lab', event) !== 'undoMove') return;
    if (event.target instanceof Element && event.target.closest('input, textarea, select, [role="dialog"]')) return;
    if (this.canvas.undo()) event.preventDefault();
  }

  #does(event: KeyboardEvent, name: string, target: HTMLElement): boolean {
    const way = wayOf(event);
    const { lab, doors } = this;
    switch (keyOf('node', event)) {
      case 'neighbour':
        return this.#goTo(nearestNode(this.canvas.places, name, way));
      case 'pan':
        doors.panBy(...panOf(way));
        return true;
      case 'ends':
        return this.#goTo([...lab.cards.keys()].at(event.key === 'Home' ? 0 : -1));
      case 'shell':
        doors.openShell(name);
        return true;
      case 'select':
        lab.selectNode(name);
        return true;
      case 'zoom':
        doors.zoomBy(event.key === '-' ? 0.8 : 1.25);
        return true;
      case 'fit':
        doors.fit();
        return true;
      case 'menu':
        return this.#openMenu(name, target);
      case null:
        return false;
    }
  }

  #goTo(name: string | null | undefined): true {
    if (name !== null && name !== undefined) this.doors.focusNode(name);
    return true;
  }

  #openMenu(name: string, target: HTMLElement): true {
    const box = target.getBoundingClientRect();
    this.doors.openMenu(name, { x: box.left, y: box.bottom + 4 });
    return true;
  }
}
