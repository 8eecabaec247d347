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
import type { Repair } from './repair.ts';

const words = labWords.actions;

/** An action whose dialog is open. `node` is preselected in it; null for an action of the whole lab, or if the user has to choose. */
export interface RequestedAction {
  readonly action: ActionInfo;
  readonly node: string | null;
  /** Values to begin with instead of the defaults. */
  readonly settings: Readonly<Record<string, Setting>>;
  /** Why it was refused without Force. Empty if it was not tried. */
  readonly refusal: string;
}

/** The recipe's actions, for the menus in the top bar and of nodes, and for the palette. */
export class ActionTasks {
  #asked = $state.raw<RequestedAction | null>(null);
  readonly #possible: PossibleActions;

  constructor(
    private readonly shell: Shell,
    private readonly lab: LabState,
    private readonly repairs: { readonly all: readonly Repair[] },
  ) {
    this.#possible = new PossibleActions(lab);
  }

  /** The action whose dialog is open. */
  get asked(): RequestedAction | null {
    return this.#asked;
  }

  /** Keeps the menus up to date. For an effect. */
  readonly watch = (): (() => void) | undefined => this.#possible.watch();

  /** Whether there is a menu for the lab, or for this node. */
  has(on: 'lab' | 'node', node?: string): boolean {
    if (node !== undefined && !this.#isMember(node)) return false;
    if (on === 'node') return this.#actions.some((action) => action.on === 'node');
    return this.#actions.length > 0 || this.repairs.all.length > 0;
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

  /** Starts an action. Its steps are shown next to the canvas. @throws LabError as `lab.action` does, shown by the dialog at the field */
  async start(action: ActionInfo, node: string | null, settings: Readonly<Record<string, Setting>>): Promise<void> {
    const { name, client } = this.lab;
    const { runId } = await client.call('lab.action', {
      lab: name,
      action: action.id,
      ...(node === null ? {} : { node }),
      ...(Object.keys(settings).length === 0 ? {} : { settings }),
    });
    this.shell.follow(name, runId, 'action');
    this.#asked = null;
  }

  /** Title of the menu for a node, or for the whole lab, and what to say above its lines. */
  head(node: string | null): MenuHead {
    const on = this.#target(node);
    const title = words.actionsFor(on ?? this.lab.name);
    if (this.lab.live?.runId !== null) return { title, lines: [words.busyNow] };
    if (on === null && this.has('node')) return { title, lines: [words.chooseNode] };
    return { title, lines: this.items(node).length === 0 ? [words.noneNow] : [] };
  }

  /** What repairs the lab, then what can be done now with a node, or with the whole lab. The palette has all actions. */
  items(node: string | null): readonly MenuEntry[] {
    const on = this.#target(node);
    const repairs = this.repairs.all.map(({ id, title, run }): MenuItem => ({ id, title, run: () => void run() }));
    const [first, ...rest] = [...this.#lines(on), ...(on === null ? [] : this.#labLine())];
    if (first === undefined) return repairs;
    return [...repairs, { ...first, separator: repairs.length > 0 }, ...rest];
  }

  #target(node: string | null): string | null {
    return node === null || !this.#isMember(node) || !this.has('node') ? null : node;
  }

  #offered(node: string | null): readonly ActionInfo[] {
    if (this.lab.live?.runId !== null) return [];
    const on = node === null ? 'lab' : 'node';
    const isRepair = (id: string) =>
      this.repairs.all.some(
        ({ remedy }) => remedy.do === 'action' && remedy.action === id && (remedy.node ?? null) === node,
      );
    return this.#actions.filter(
      (action) => action.on === on && this.#possible.has(action.id, node) && !isRepair(action.id),
    );
  }

  #lines(node: string | null): readonly MenuEntry[] {
    const line = (action: ActionInfo): MenuItem => ({
      id: `action ${action.id}`,
      title: words.asks(menuTitle(action, node)),
      run: () => this.ask(action, node),
    });
    return groupsOf(this.#offered(node)).flatMap(({ title, actions, folded }): readonly MenuEntry[] =>
      folded ? [{ id: `group ${title}`, title, items: actions.map(line) }] : actions.map(line),
    );
  }

  /** Below the actions of a node, those of the whole lab in one line. */
  #labLine(): readonly MenuEntry[] {
    const items = this.#lines(null);
    return items.length === 0 ? [] : [{ id: 'lab', title: words.wholeLab, separator: true, items }];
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
