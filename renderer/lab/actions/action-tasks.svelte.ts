import Layers from '@lucide/svelte/icons/layers';
import ListChecks from '@lucide/svelte/icons/list-checks';
import { formatActionTitleWithNode, formatActionMenuTitle } from '../../../shared/text/action-title.ts';
import { isLayerUpgrade } from '../../../shared/model/layer-upgrade.ts';
import { upgradeId, type ActionInfo } from '../../../shared/model/recipe.ts';
import type { Setting } from '../../../shared/model/request.ts';
import type { PaletteAction } from '../../lib/actions.svelte.ts';
import type { Shell } from '../../lib/shell.svelte.ts';
import { words as pageWords } from '../../lib/words.ts';
import type { MenuEntry, MenuHead, MenuItem } from '../../parts/kinds.ts';
import type { LabState } from '../lab-state.svelte.ts';
import { labWords } from '../words.ts';
import { filterApplicableActions, groupMenuActions } from './choices.ts';
import { PossibleActions } from './possible-actions.svelte.ts';

const words = labWords.actions;

/**
 * An action whose dialog is open. `node` is preselected in it; null for an action of the whole lab, or if the user has
 * to choose.
 */
export interface RequestedAction {
  readonly action: ActionInfo;
  readonly node: string | null;
  /** Initial values that override the parameters' defaults. */
  readonly settings: Readonly<Record<string, Setting>>;
  /** Why the backend refused the action without force. Empty if it has not been tried. */
  readonly refusal: string;
}

/**
 * Offers the recipe's actions in the lab's menu, the nodes' menus and the command palette, and holds the state of the
 * action dialog.
 * An action is *applicable* if it suits the lab's settings, and *possible* if the lab's present state also allows it.
 * The menus list the possible actions, and the palette all applicable ones.
 * An action is either `on` the whole lab, or on one node. A node action with `forAll` can also run on all nodes at
 * once, and is then in the lab's menu too. Wherever `node` is null, it stands for the whole lab.
 */
export class ActionTasks {
  #requestedAction = $state.raw<RequestedAction | null>(null);
  readonly #possibleActions: PossibleActions;

  constructor(
    private readonly shell: Shell,
    private readonly lab: LabState,
  ) {
    this.#possibleActions = new PossibleActions(lab);
  }

  /** The action whose dialog is open. */
  get requestedAction(): RequestedAction | null {
    return this.#requestedAction;
  }

  /** Keeps the menus' list of possible actions up to date. Call it in an `$effect`. */
  readonly watch = (): (() => void) | undefined => this.#possibleActions.watch();

  /** Whether this node has a menu of actions. */
  hasActions(node: string): boolean {
    return this.#isMember(node) && this.#applicableActions.some((action) => action.on === 'node');
  }

  /** Whether the lab has a view, and no run is changing it. */
  get #isLabIdle(): boolean {
    return this.lab.liveView?.runId === null;
  }

  get #applicableActions(): readonly ActionInfo[] {
    return filterApplicableActions(this.lab.recipe?.actions ?? [], this.lab.liveView?.request.settings ?? {});
  }

  /** Whether a node is a cluster member, which actions require. An auxiliary node such as a load balancer is not. */
  #isMember(node: string): boolean {
    return this.lab.liveView?.nodes.find(({ name }) => name === node)?.auxiliary === undefined;
  }

  /** Opens an action's dialog. Actions apply to the present, so the screen returns to the live view. */
  openDialog(action: ActionInfo, node: string | null, settings: RequestedAction['settings'] = {}, refusal = ''): void {
    this.lab.pastViews.returnToLive();
    this.#requestedAction = { action, node: action.on === 'node' ? node : null, settings, refusal };
  }

  closeDialog(): void {
    this.#requestedAction = null;
  }

  /**
   * Starts an action. Its steps are shown next to the canvas.
   * @throws LabError from `lab.action`; the dialog shows it at the field concerned
   */
  async start(action: ActionInfo, node: string | null, settings: Readonly<Record<string, Setting>>): Promise<void> {
    const { name, client } = this.lab;
    const { runId } = await client.call('lab.action', {
      lab: name,
      action: action.id,
      ...(node === null ? {} : { node }),
      ...(Object.keys(settings).length === 0 ? {} : { settings }),
    });
    // A node action that runs on all nodes at once is carried out as an experiment, so its run has that kind.
    const isForAllNodes = node === null && action.forAll !== undefined;
    this.shell.followRun(name, runId, isForAllNodes ? 'experiment' : 'action');
    this.#requestedAction = null;
  }

  /** Returns the header of a node's action menu: its title, and a note if no action is possible. */
  getMenuHead(node: string): MenuHead {
    const title = words.nodeMenuTitle(node);
    if (!this.#isLabIdle) return { title, sentences: [words.busyNote] };
    return { title, sentences: this.listNodeMenuEntries(node).length === 0 ? [words.noActionPossible] : [] };
  }

  /** Returns the menu entries for the actions that are possible on a node at present. */
  listNodeMenuEntries(node: string): readonly MenuEntry[] {
    return this.#buildMenuEntries(node);
  }

  /**
   * Returns the entries for the lab's menu: the submenu with the lab-wide actions that are possible at present, if
   * there are any, and the rollout of a layer.
   */
  listLabMenuEntries(): readonly MenuEntry[] {
    const items = this.#buildMenuEntries(null);
    const rollout = { id: 'roll-layer', title: pageWords.rollLayer.menuItem, icon: Layers, run: this.#openRollout };
    return [
      ...(items.length === 0 ? [] : [{ id: 'actions', title: words.submenuTitle, icon: ListChecks, items }]),
      ...(this.#isLabIdle && this.#takesLayers ? [rollout] : []),
    ];
  }

  get #takesLayers(): boolean {
    return isLayerUpgrade(this.lab.recipe?.actions ?? [], { action: upgradeId, settings: { layer: '' } });
  }

  readonly #openRollout = (): void => {
    const { name, liveView: view } = this.lab;
    if (view !== null) this.shell.labDialogs.open({ kind: 'roll-layer', lab: name, view });
  };

  /**
   * Lists the possible actions for the menu of a node, or with null for that of the lab. Empty while a run is changing
   * the lab.
   */
  #listPossibleActions(node: string | null): readonly ActionInfo[] {
    if (!this.#isLabIdle) return [];
    const belongsInMenu = ({ on, forAll }: ActionInfo) =>
      node === null ? on === 'lab' || forAll !== undefined : on === 'node';
    return this.#applicableActions.filter(
      (action) => belongsInMenu(action) && this.#possibleActions.isPossible(action.id, node),
    );
  }

  /** Builds the menu of a node, or with null that of the lab. */
  #buildMenuEntries(node: string | null): readonly MenuEntry[] {
    const runsOnAllNodes = (action: ActionInfo) => node === null && action.on === 'node';
    const toMenuItem = (action: ActionInfo): MenuItem => ({
      id: `action ${action.id}`,
      title: words.withEllipsis(
        runsOnAllNodes(action)
          ? formatActionTitleWithNode(action, words.allNodes)
          : formatActionMenuTitle(action, node),
      ),
      run: () => this.openDialog(action, node),
    });
    return groupMenuActions(this.#listPossibleActions(node)).flatMap(
      ({ title, actions, isSubmenu }): readonly MenuEntry[] =>
        isSubmenu ? [{ id: `group ${title}`, title, items: actions.map(toMenuItem) }] : actions.map(toMenuItem),
    );
  }

  /**
   * Returns the command palette's entries: the lab-wide actions, then those of each node, including those that are not
   * possible at present.
   */
  listPaletteActions(): readonly PaletteAction[] {
    const view = this.lab.liveView;
    if (view === null) return [];
    const unavailableField = view.runId === null ? {} : { unavailableReason: words.busyReason };
    const buildPaletteEntry = (action: ActionInfo, node: string | null): PaletteAction => ({
      id: `action:${action.id}:${node ?? ''}`,
      title:
        node === null
          ? words.paletteTitle(action.title, view.name)
          : words.withEllipsis(formatActionTitleWithNode(action, node)),
      group: node ?? action.group,
      isOfRecipe: true,
      // Also match the programs that the help text names, e.g. `pg_rewind`.
      keywords: (action.help.match(/`[^`]+`/g) ?? []).join(' '),
      ...unavailableField,
      run: () => this.openDialog(action, node),
    });
    const members = view.nodes.filter(({ auxiliary }) => auxiliary === undefined);
    const listByScope = (scope: ActionInfo['on']) => this.#applicableActions.filter((action) => action.on === scope);
    const { paletteTitle, keywords } = pageWords.rollLayer;
    const rollout = { id: 'roll-layer', title: paletteTitle(view.name), group: view.name, keywords };
    return [
      ...listByScope('lab').map((action) => buildPaletteEntry(action, null)),
      ...members.flatMap(({ name }) => listByScope('node').map((action) => buildPaletteEntry(action, name))),
      ...(this.#takesLayers ? [{ ...rollout, ...unavailableField, run: this.#openRollout }] : []),
    ];
  }
}
