import type { MenuEntry, MenuHead } from '../parts/kinds.ts';
import type { NodeTasks } from './breaking/node-tasks.svelte.ts';
import type { ActionTasks } from './actions/action-tasks.svelte.ts';
import type { LabState } from './lab-state.svelte.ts';
import { labWords } from './words.ts';

/** A point of the window, in CSS pixels. */
export interface WindowPoint {
  readonly x: number;
  readonly y: number;
}

interface OpenMenu {
  readonly at: WindowPoint;
  readonly name: string;
  /** Called again whenever the lab changes while the menu is open. */
  readonly content: () => { readonly head?: MenuHead; readonly items: readonly MenuEntry[] };
}

/** The sources of the menus' entries. */
interface PointMenuDependencies {
  readonly nodeTasks: NodeTasks;
  readonly actions: ActionTasks;
}

/**
 * The state of the lab screen's context menus for nodes. They have no button: they open at the pointer, or from another
 * menu.
 */
export class PointMenus {
  #open = $state.raw<OpenMenu | null>(null);

  constructor(
    private readonly lab: LabState,
    private readonly parts: PointMenuDependencies,
  ) {}

  /** The open menu with its current entries, or null if none is open. */
  get open(): (Omit<OpenMenu, 'content'> & ReturnType<OpenMenu['content']>) | null {
    return this.#open === null ? null : { at: this.#open.at, name: this.#open.name, ...this.#open.content() };
  }

  close(): void {
    this.#open = null;
  }

  /** Opens a menu. Its actions apply to the present, so the canvas returns to the live view. */
  #show(menu: OpenMenu): void {
    this.lab.past.returnToLive();
    this.#open = menu;
  }

  /** Opens the menu of everything that can be done with a node. */
  openNode(node: string, at: WindowPoint): void {
    const content = () => ({ items: this.parts.nodeTasks.items(node) });
    this.#show({ name: labWords.lab.actionsFor(node), at, content });
  }

  /**
   * Opens the menu of the recipe's actions for a node. It waits one frame, so that the calling menu closes and restores
   * the focus first.
   */
  readonly openNodeActions = (node: string): void => {
    const { actions } = this.parts;
    const content = () => ({ head: actions.getMenuHead(node), items: actions.items(node) });
    requestAnimationFrame(() =>
      this.#show({ name: labWords.actions.actionsFor(node), at: getPointBelowNode(node), content }),
    );
  };
}

/** Returns the point below a node's card, or a point in the upper left of the window if the card is not shown. */
function getPointBelowNode(node: string): WindowPoint {
  const card = document.querySelector(`[data-node="${CSS.escape(node)}"]`);
  const box = card?.getBoundingClientRect();
  return { x: box?.left ?? window.innerWidth / 3, y: box === undefined ? window.innerHeight / 3 : box.bottom + 4 };
}
