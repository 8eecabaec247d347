import ListChecks from '@lucide/svelte/icons/list-checks';
import { actionTitle, menuTitle } from '../../../shared/text/action-title.ts';
import type { ActionInfo } from '../../../shared/model/recipe.ts';
import type { Setting } from '../../../shared/model/request.ts';
import type { Action } from '../../lib/actions.svelte.ts';
import type { Shell } from '../../lib/shell.svelte.ts';
import type { MenuEntry, MenuHead, MenuItem } from '../../parts/kinds.ts';
import type { LabState } from '../lab-state.svelte.ts';
import { labWords } from '../words.ts';
import { actionsWith, groupsOf } from './choices.ts';
import { PossibleActions } from './possible-actions.svelte.ts';

const words = labWords.actions;

/**
 * An action whose dialog is open. `node` is preselected in it; null for an action of the whole lab, or if the user has
 * to choose.
 */
export interface RequestedAction {
  readonly action: ActionInfo;
  readonly node: string | null;
  /** Values to begin with instead of the defaults. */
  readonly settings: Readonly<Record<string, Setting>>;
  /** Why it was refused without Force. Empty if it was not tried. */
  readonly refusal: string;
}

/** The recipe's actions, for the menus of the lab and of nodes, and for the palette. */
export class ActionTasks {
  #asked = $state.raw<RequestedAction | null>(null);
  readonly #possible: PossibleActions;

  constructor(
    private readonly shell: Shell,
    private readonly lab: LabState,
  ) {
    this.#possible = new PossibleActions(lab);
  }

  /** The action whose dialog is open. */
  get asked(): RequestedAction | null {
    return this.#asked;
  }

  /** Keeps the menus up to date. For an effect. */
  readonly watch = (): (() => void) | undefined => this.#possible.watch();

  /** Whether there is a menu for this node. */
  has(node: string): boolean {
    return this.#isMember(node) && this.#actions.some((action) => action.on === 'node');
  }

  get #actions(): readonly ActionInfo[] {
    return actionsWith(this.lab.recipe?.actions ?? [], this.lab.live?.request.settings ?? {});
  }

  /** Actions need a member of the cluster. A load balancer is none. */
  #isMember(node: string): boolean {
    return this.lab.live?.nodes.find(({ name }) => name === node)?.auxiliary === undefined;
  }

  /** Opens the dialog of an action. It changes the present, so the present is shown. */
  ask(action: ActionInfo, node: string | null, settings: RequestedAction['settings'] = {}, refusal = ''): void {
    this.lab.past.live();
    this.#asked = { action, node: action.on === 'node' ? node : null, settings, refusal };
  }

  close(): void {
    this.#asked = null;
  }

  /**
   * Starts an action. Its steps are shown next to the canvas.
   * @throws LabError as `lab.action` does, shown by the dialog at the field
   */
  async start(action: ActionInfo, node: string | null, settings: Readonly<Record<string, Setting>>): Promise<void> {
    const { name, client } = this.lab;
    const { runId } = await client.call('lab.action', {
      lab: name,
      action: action.id,
      ...(node === null ? {} : { node }),
      ...(Object.keys(settings).length === 0 ? {} : { settings }),
    });
    this.shell.follow(name, runId, node === null && action.forAll !== undefined ? 'experiment' : 'action');
    this.#asked = null;
  }

  /** Title of the menu for a node, and what to say above its lines. */
  head(node: string): MenuHead {
    const title = words.actionsFor(node);
    if (this.lab.live?.runId !== null) return { title, lines: [words.busyNow] };
    return { title, lines: this.items(node).length === 0 ? [words.noneNow] : [] };
  }

  /** What can be done now with a node. The palette has all actions. */
  items(node: string): readonly MenuEntry[] {
    return this.#lines(node);
  }

  /** One line for the lab's menu, with what can be done now with the whole lab. Empty if there is nothing. */
  labItems(): readonly MenuEntry[] {
    const items = this.#lines(null);
    return items.length === 0 ? [] : [{ id: 'actions', title: words.item, icon: ListChecks, items }];
  }

  #offered(node: string | null): readonly ActionInfo[] {
    if (this.lab.live?.runId !== null) return [];
    const on = node === null ? 'lab' : 'node';
    const isForAll = ({ forAll }: ActionInfo) => node === null && forAll !== undefined;
    return this.#actions.filter(
      (action) => (action.on === on || isForAll(action)) && this.#possible.has(action.id, node),
    );
  }

  #lines(node: string | null): readonly MenuEntry[] {
    const line = (action: ActionInfo): MenuItem => ({
      id: `action ${action.id}`,
      title: words.asks(
        node === null && action.on === 'node' ? actionTitle(action, words.allNodes) : menuTitle(action, node),
      ),
      run: () => this.ask(action, node),
    });
    return groupsOf(this.#offered(node)).flatMap(({ title, actions, folded }): readonly MenuEntry[] =>
      folded ? [{ id: `group ${title}`, title, items: actions.map(line) }] : actions.map(line),
    );
  }

  /** For the palette: the actions of the lab, then those of each node, also those that are not possible now. */
  actions(): readonly Action[] {
    const view = this.lab.live;
    if (view === null) return [];
    const unavailable = view.runId === null ? {} : { unavailable: words.busy };
    const entry = (action: ActionInfo, node: string | null): Action => ({
      id: `action:${action.id}:${node ?? ''}`,
      title: node === null ? words.palette(action.title, view.name) : words.asks(actionTitle(action, node)),
      group: node ?? action.group,
      // The programs that it runs, e.g. `pg_rewind`.
      also: (action.help.match(/`[^`]+`/g) ?? []).join(' '),
      ...unavailable,
      run: () => this.ask(action, node),
    });
    const members = view.nodes.filter(({ auxiliary }) => auxiliary === undefined);
    const of = (on: ActionInfo['on']) => this.#actions.filter((action) => action.on === on);
    return [
      ...of('lab').map((action) => entry(action, null)),
      ...members.flatMap(({ name }) => of('node').map((action) => entry(action, name))),
    ];
  }
}
