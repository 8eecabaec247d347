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
  readonly position: WindowPoint;
  readonly name: string;
  /** Called again whenever the lab changes while the menu is open. */
  readonly content: () => { readonly head?: MenuHead; readonly items: readonly MenuEntry[] };
}

/** The objects that provide the menus' entries. */
interface PointMenuDependencies {
  readonly nodeTasks: NodeTasks;
  readonly actions: ActionTasks;
}

/**
 * The state of the context menus of the lab screen's nodes. These menus have no button: they open at the pointer, or
 * from another menu.
 */
export class PointMenus {
  #openMenu = $state.raw<OpenMenu | null>(null);

  constructor(
    private readonly lab: LabState,
    private readonly dependencies: PointMenuDependencies,
  ) {}

  /** The open menu with its current entries, or null if none is open. */
  get currentMenu(): (Omit<OpenMenu, 'content'> & ReturnType<OpenMenu['content']>) | null {
    return this.#openMenu === null
      ? null
      : { position: this.#openMenu.position, name: this.#openMenu.name, ...this.#openMenu.content() };
  }

  close(): void {
    this.#openMenu = null;
  }

  /** Opens a menu. Its entries act on the lab as it is now, so the canvas leaves any past moment that it shows. */
  #show(menu: OpenMenu): void {
    this.lab.pastViews.returnToLive();
    this.#openMenu = menu;
  }

  /** Opens the menu of everything that can be done with a node. */
  openNodeMenu(node: string, at: WindowPoint): void {
    const content = () => ({ items: this.dependencies.nodeTasks.buildMenuItems(node) });
    this.#show({ name: labWords.lab.actionsFor(node), position: at, content });
  }

  /**
   * Opens the menu of the recipe's actions for a node. It waits one frame, so that the calling menu closes and restores
   * the focus first.
   */
  readonly openRecipeActionsMenu = (node: string): void => {
    const { actions } = this.dependencies;
    const content = () => ({ head: actions.getMenuHead(node), items: actions.listNodeMenuEntries(node) });
    requestAnimationFrame(() =>
      this.#show({ name: labWords.actions.nodeMenuTitle(node), position: getPointBelowNode(node), content }),
    );
  };
}

/** Returns the point below a node's card, or a point in the upper left of the window if the card is not shown. */
function getPointBelowNode(node: string): WindowPoint {
  const card = document.querySelector(`[data-node="${CSS.escape(node)}"]`);
  const box = card?.getBoundingClientRect();
  return { x: box?.left ?? window.innerWidth / 3, y: box === undefined ? window.innerHeight / 3 : box.bottom + 4 };
}
