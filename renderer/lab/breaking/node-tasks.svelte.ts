import { SvelteSet } from 'svelte/reactivity';
import CirclePlay from '@lucide/svelte/icons/play';
import OctagonX from '@lucide/svelte/icons/octagon-x';
import Pause from '@lucide/svelte/icons/pause';
import Plug from '@lucide/svelte/icons/plug';
import Radar from '@lucide/svelte/icons/radar';
import Replace from '@lucide/svelte/icons/replace';
import RotateCw from '@lucide/svelte/icons/rotate-cw';
import Square from '@lucide/svelte/icons/square';
import SquareTerminal from '@lucide/svelte/icons/square-terminal';
import ListChecks from '@lucide/svelte/icons/list-checks';
import FileText from '@lucide/svelte/icons/file-text';
import FileUp from '@lucide/svelte/icons/file-up';
import UserMinus from '@lucide/svelte/icons/circle-minus';
import Unplug from '@lucide/svelte/icons/unplug';
import Zap from '@lucide/svelte/icons/zap';
import type { LucideIcon } from '@lucide/svelte';
import type { NodeView } from '../../../shared/model/node.ts';
import type { NodeAction } from '../../../shared/model/node-action.ts';
import { isWayBack, secondPrimary } from '../../../shared/verdict/second-primary.ts';
import { Remedies } from '../../lib/remedies.ts';
import type { Shell } from '../../lib/shell.svelte.ts';
import type { MenuItem } from '../../parts/menu.svelte';
import type { Repair } from '../actions/repair.ts';
import { captureWords } from '../capture/words.ts';
import type { LabState } from '../lab-state.svelte.ts';
import { labWords } from '../words.ts';
import { actionsFor, addition, isHarm, removal } from './expect.ts';
import { harmQuestion, typedLines } from './question.ts';

const icons: Readonly<Record<NodeAction, LucideIcon>> = {
  stop: Square,
  start: CirclePlay,
  restart: RotateCw,
  kill: OctagonX,
  pause: Pause,
  resume: CirclePlay,
  cut: Unplug,
  reconnect: Plug,
};
const words = labWords.break;

/** What the menu of a node can open. */
interface NodeDoors {
  openShell(node: string): void;
  openLogs(node: string): void;
  openCapture(node: string): void;
  openUpload(node: string): void;
  /** The menu of the recipe's actions on a node. */
  openNodeActions(node: string): void;
  hasActions(node: string): boolean;
  openBreak(node: string): void;
  bringBack(node: string): Repair | null;
}

/** Actions on nodes, with their confirmations, for the side panel, menus, keys and the palette. */
export class NodeTasks {
  readonly #busy = new SvelteSet<string>();

  constructor(
    private readonly shell: Shell,
    private readonly lab: LabState,
    private readonly doors: NodeDoors,
  ) {}

  /** Whether an action on this node is running. */
  busy(node: string): boolean {
    return this.#busy.has(node);
  }

  /** The actions that are possible now. There are none while a snapshot is taken, because that pauses the nodes. */
  allowed(node: NodeView): readonly NodeAction[] {
    return this.shell.stores.savingOf(this.lab.name) === undefined ? actionsFor(node) : [];
  }

  /** Whether an action would make a second primary. Reactive. */
  isRisky(node: string, action: NodeAction): boolean {
    const { live } = this.lab;
    return live !== null && isWayBack(action) && secondPrimary(live, action, [node], []) !== null;
  }

  /** The safe way to bring back an old primary. Null for any other node. Reactive. */
  bringBack(node: string): Repair | null {
    return this.doors.bringBack(node);
  }

  /** Runs an action. Asks first if the cluster would lose the node, or get a second primary. */
  async act(node: string, action: NodeAction): Promise<void> {
    const view = this.lab.live;
    if (view === null || this.busy(node)) return;
    const remedies = new Remedies(this.shell);
    const checked = isWayBack(action) ? await remedies.check(this.lab.name, { do: action, nodes: [node] }) : 'harmless';
    if (checked === 'no') return;
    if (isHarm(action) && checked !== 'agreed') {
      const question = harmQuestion(view, node, action, { lines: this.lab.nodeLines, measured: false });
      if (!(await this.shell.questions.ask(question))) return;
    }
    // Show the present, so that the user sees the effect.
    this.lab.past.live();
    this.#busy.add(node);
    await this.shell.attempt(this.lab.client.call('node.act', { lab: this.lab.name, node, action }));
    this.#busy.delete(node);
  }

  /** Asks first, because the key may have been meant for a terminal. */
  async askToAddMember(): Promise<void> {
    const { name, live } = this.lab;
    if (live === null) return;
    const question = { title: words.addQuestion(name), lead: addition(live), keep: words.cancel, go: words.addGo };
    if (await this.shell.questions.ask(question)) await this.addMember();
  }

  async addMember(): Promise<void> {
    const started = await this.shell.attempt(this.shell.callApproved('member.add', { lab: this.lab.name }));
    if (started !== undefined) this.shell.follow(this.lab.name, started.runId);
  }

  async removeMember(node: string, force = false): Promise<void> {
    const view = this.lab.live;
    if (view === null) return;
    const isThere = view.nodes.some(({ name, state }) => name === node && state !== 'gone');
    const agreed = await this.shell.questions.ask({
      title: words.remove(node),
      lead: removal(view, node),
      ...(isThere ? { facts: [[words.removes, words.container(this.lab.name, node)]] } : {}),
      ...(force ? { note: words.forced(node) } : {}),
      keep: words.cancel,
      go: words.removeGo(node),
      danger: true,
    });
    if (!agreed) return;
    const started = await this.shell.attempt(
      this.lab.client.call('member.remove', { lab: this.lab.name, node, ...(force ? { force } : {}) }),
    );
    if (started !== undefined) this.shell.follow(this.lab.name, started.runId);
  }

  async replaceMember(node: string, force = false): Promise<void> {
    const { name: lab, live } = this.lab;
    const isThere = live?.nodes.some(({ name, state }) => name === node && state !== 'gone') === true;
    const agreed = await this.shell.questions.ask({
      title: words.replace(node),
      lead: words.replaceLead(node),
      ...(isThere ? { facts: [[words.removes, words.container(lab, node)]] } : {}),
      ...(force ? { note: words.forced(node) } : {}),
      keep: words.cancel,
      go: words.replaceGo(node),
      danger: true,
    });
    if (!agreed) return;
    const started = await this.shell.attempt(this.shell.callApproved('member.replace', { lab, node, force }));
    if (started !== undefined) this.shell.follow(lab, started.runId);
  }

  /** A short title for a button next to the node's name, e.g. `Reconnect`. */
  shortTitle(node: string, action: NodeAction): string {
    return this.#marked(words.titles[action], node, action);
  }

  /** With an ellipsis if a question follows. */
  #marked(title: string, node: string, action: NodeAction): string {
    return isHarm(action) || this.isRisky(node, action) ? words.asks(title) : title;
  }

  #bringBackItem(node: string): readonly MenuItem[] {
    const back = this.bringBack(node);
    return back === null ? [] : [{ id: 'bring-back', title: back.title, icon: CirclePlay, run: () => void back.run() }];
  }

  icon(action: NodeAction): LucideIcon {
    return icons[action];
  }

  #recipeItem({ name: node }: NodeView): readonly MenuItem[] {
    if (!this.doors.hasActions(node)) return [];
    return [{ id: 'do', title: labWords.actions.item, icon: ListChecks, run: () => this.doors.openNodeActions(node) }];
  }

  #actionItem(node: NodeView, action: NodeAction): MenuItem {
    return {
      id: action,
      title: this.shortTitle(node.name, action),
      icon: icons[action],
      run: () => void this.act(node.name, action),
    };
  }

  #memberItems({ name: node, auxiliary }: NodeView): readonly MenuItem[] {
    if (this.lab.recipe?.canResize !== true || auxiliary !== undefined) return [];
    return [
      {
        id: 'replace',
        title: words.replaceItem,
        icon: Replace,
        separator: true,
        run: () => void this.replaceMember(node),
      },
      {
        id: 'remove',
        title: words.removeItem,
        icon: UserMinus,
        danger: true,
        run: () => void this.removeMember(node),
      },
    ];
  }

  /** The menu of a node, for its "…" button and the right mouse button. */
  items(node: string): readonly MenuItem[] {
    const { live } = this.lab;
    const seen = live?.nodes.find((one) => one.name === node);
    if (live === null || seen === undefined) return [];
    const actions = this.allowed(seen);
    const repairs = actions
      .filter((action) => action === 'restart' || !isHarm(action))
      .map((action) => ({
        ...this.#actionItem(seen, action),
        lines: typedLines(this.lab.nodeLines, live, seen, action),
      }));
    const capture = { id: 'capture', title: captureWords.item, icon: Radar, run: () => this.doors.openCapture(node) };
    const upload = { id: 'upload', title: labWords.upload.item, icon: FileUp, run: () => this.doors.openUpload(node) };
    const breaks = { id: 'break', title: words.item, icon: Zap, keys: 'B', run: () => this.doors.openBreak(node) };
    const changes = [
      ...this.#bringBackItem(node),
      ...repairs,
      ...(actions.some((action) => action !== 'restart' && isHarm(action)) ? [breaks] : []),
    ];
    return [
      { id: 'shell', title: words.shell, icon: SquareTerminal, keys: 'Enter', run: () => this.doors.openShell(node) },
      { id: 'logs', title: words.logs, icon: FileText, run: () => this.doors.openLogs(node) },
      ...(seen.state === 'running' || seen.state === 'paused' ? [capture] : []),
      ...(seen.state === 'running' ? [upload] : []),
      ...this.#recipeItem(seen),
      ...changes.map((item, index) => ({ ...item, separator: index === 0 })),
      ...this.#memberItems(seen),
    ];
  }

  /** All actions that change a node, with its name in their titles, for the palette. */
  changes(node: string): readonly MenuItem[] {
    const seen = this.lab.live?.nodes.find((one) => one.name === node);
    if (seen === undefined) return [];
    const actions = this.allowed(seen).map((action) => {
      const title = words.of(words.titles[action], node);
      return { ...this.#actionItem(seen, action), title: this.#marked(title, node, action) };
    });
    return [
      ...this.#bringBackItem(node),
      ...actions,
      ...this.#memberItems(seen).map((item) => ({
        ...item,
        title: item.id === 'remove' ? labWords.lab.columns.removeOf(node) : words.asks(words.replaceGo(node)),
      })),
    ];
  }
}
