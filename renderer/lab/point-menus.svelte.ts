import type { MenuEntry, MenuHead } from '../parts/kinds.ts';
import type { NodeTasks } from './breaking/node-tasks.svelte.ts';
import type { ActionTasks } from './actions/action-tasks.svelte.ts';
import type { LabState } from './lab-state.svelte.ts';
import { labWords } from './words.ts';

/** A point of the window, in CSS pixels. */
export interface Point {
  readonly x: number;
  readonly y: number;
}

interface OpenMenu {
  readonly at: Point;
  readonly name: string;
  /** Called again whenever the lab changes while the menu is open. */
  readonly content: () => { readonly head?: MenuHead; readonly items: readonly MenuEntry[] };
}

/** What the menus consist of. */
interface Parts {
  readonly tasks: NodeTasks;
  readonly actions: ActionTasks;
}

/** Menus without a button of their own: they open at the pointer, or from another menu. */
export class PointMenus {
  #open = $state.raw<OpenMenu | null>(null);

  constructor(
    private readonly lab: LabState,
    private readonly parts: Parts,
  ) {}

  /** Null while none is open. */
  get open(): (Omit<OpenMenu, 'content'> & ReturnType<OpenMenu['content']>) | null {
    return this.#open === null ? null : { at: this.#open.at, name: this.#open.name, ...this.#open.content() };
  }

  close(): void {
    this.#open = null;
  }

  /** Actions apply to the present, so the canvas shows it again. */
  #show(menu: OpenMenu): void {
    this.lab.past.live();
    this.#open = menu;
  }

  /** Everything that can be done with a node. */
  openNode(node: string, at: Point): void {
    const content = () => ({ items: this.parts.tasks.items(node) });
    this.#show({ name: labWords.lab.actionsFor(node), at, content });
  }

  /** Called from a menu, which first closes and returns the focus. */
  readonly openNodeActions = (node: string): void => {
    const { actions } = this.parts;
    const content = () => ({ head: actions.head(node), items: actions.items(node) });
    requestAnimationFrame(() => this.#show({ name: labWords.actions.actionsFor(node), at: placeUnder(node), content }));
  };
}

/** Below the card of a node, or in the upper left of the window. */
function placeUnder(node: string): Point {
  const card = document.querySelector(`[data-node="${CSS.escape(node)}"]`);
  const box = card?.getBoundingClientRect();
  return { x: box?.left ?? window.innerWidth / 3, y: box === undefined ? window.innerHeight / 3 : box.bottom + 4 };
}
