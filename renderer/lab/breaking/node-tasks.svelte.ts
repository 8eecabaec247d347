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
import Cable from '@lucide/svelte/icons/cable';
import FileDown from '@lucide/svelte/icons/file-down';
import FileText from '@lucide/svelte/icons/file-text';
import FileUp from '@lucide/svelte/icons/file-up';
import UserMinus from '@lucide/svelte/icons/circle-minus';
import Unplug from '@lucide/svelte/icons/unplug';
import Zap from '@lucide/svelte/icons/zap';
import type { LucideIcon } from '@lucide/svelte';
import type { NodeView } from '../../../shared/model/node.ts';
import type { NodeAction } from '../../../shared/model/node-action.ts';
import type { NodeGroup } from '../../../shared/model/zones.ts';
import { bringsNodeBack, findSecondPrimaryRisk } from '../../../shared/verdict/second-primary.ts';
import { RemedyRunner } from '../../lib/remedies.ts';
import type { Shell } from '../../lib/shell.svelte.ts';
import { words as pageWords } from '../../lib/words.ts';
import type { MenuItem } from '../../parts/menu.svelte';
import type { RepairOption } from '../actions/repair.ts';
import { captureWords } from '../capture/words.ts';
import type { LabState } from '../lab-state.svelte.ts';
import { labWords } from '../words.ts';
import { listNodeActions, isDisruptiveAction } from './forecast.ts';
import { buildFaultConfirmation, buildZoneKillConfirmation, formatNodeActionCommands } from './fault-confirmation.ts';
import { describeWorkloadRemoval } from '../../../shared/verdict/workload-forecast.ts';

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

/** The callbacks through which a node's menu reaches other parts of the lab screen. */
interface NodeMenuCallbacks {
  openShell(node: string): void;
  openLogs(node: string): void;
  openCapture(node: string): void;
  openUpload(node: string): void;
  /** Opens the menu of the recipe's actions for a node. */
  openNodeActions(node: string): void;
  hasActions(node: string): boolean;
  openBreakMenu(node: string): void;
  /** Finds the repair that safely rejoins a former primary, without running it. */
  findRejoinRepair(node: string): RepairOption | null;
}

/**
 * Runs actions on nodes (stop, kill, add, remove and so on) with their confirmations, and builds their menu items. The
 * side panel, the menus, the keyboard shortcuts and the command palette all use it.
 * "Action" here means a `NodeAction`, which every lab has. The recipe's own actions, such as `promote`, only get an
 * item that opens their menu.
 */
export class NodeTasks {
  readonly #busyNodes = new SvelteSet<string>();

  constructor(
    private readonly shell: Shell,
    private readonly lab: LabState,
    private readonly callbacks: NodeMenuCallbacks,
  ) {}

  /** Whether an action on this node is running. */
  isBusy(node: string): boolean {
    return this.#busyNodes.has(node);
  }

  /**
   * Lists the actions that are possible on a node at present. There are none while a snapshot is being taken, because
   * that pauses the nodes.
   */
  listAllowedActions(node: NodeView): readonly NodeAction[] {
    return this.shell.stores.findSnapshotRun(this.lab.name) === undefined ? listNodeActions(node) : [];
  }

  /** Whether an action would bring back a former primary as a second primary. Reactive. */
  risksSecondPrimary(node: string, action: NodeAction): boolean {
    const { liveView } = this.lab;
    return (
      liveView !== null &&
      bringsNodeBack(action) &&
      findSecondPrimaryRisk(liveView, action, [node], /* recipe actions, only used for advice */ []) !== null
    );
  }

  /** Finds the repair that safely rejoins a former primary, without running it. Null for any other node. Reactive. */
  findRejoinRepair(node: string): RepairOption | null {
    return this.callbacks.findRejoinRepair(node);
  }

  /**
   * Runs an action on a node, after at most one of two confirmations:
   * - A start, resume, reconnect or restart asks if it would bring back a former primary as a second primary.
   * - Otherwise a disruptive action, i.e. a fault or a restart, asks whether to disrupt the node.
   */
  async runAction(node: string, action: NodeAction): Promise<void> {
    const view = this.lab.liveView;
    if (view === null || this.isBusy(node)) return;
    const remedies = new RemedyRunner(this.shell);
    // The decision is `harmless` if there was nothing to ask, `agreed` if the user accepts the risk, and else `no`.
    const riskDecision = bringsNodeBack(action)
      ? await remedies.confirmSecondPrimaryRisk(this.lab.name, { do: action, nodes: [node] })
      : 'harmless';
    if (riskDecision === 'no') return;
    const hasAlreadyConfirmed = riskDecision === 'agreed';
    if (isDisruptiveAction(action) && !hasAlreadyConfirmed) {
      const question = buildFaultConfirmation(view, node, action, {
        commandTemplates: this.lab.commandTemplates,
        isDrill: false,
      });
      if (!(await this.shell.questions.confirm(question))) return;
    }
    await this.#followAction([node], this.lab.client.call('node.act', { lab: this.lab.name, node, action }));
  }

  /** Kills the given nodes of a zone at the same time, after confirmation. */
  async killZone(zone: NodeGroup): Promise<void> {
    const view = this.lab.liveView;
    if (view === null || !(await this.shell.questions.confirm(buildZoneKillConfirmation(view, zone)))) return;
    const target = { lab: this.lab.name, zone: zone.name, nodes: [...zone.nodes] };
    await this.#followAction(zone.nodes, this.lab.client.call('zone.act', { ...target, action: 'kill' }));
  }

  async #followAction(nodes: readonly string[], action: Promise<unknown>): Promise<void> {
    // Return to the live view, so that the user sees the effect.
    this.lab.pastViews.returnToLive();
    for (const node of nodes) this.#busyNodes.add(node);
    await this.shell.awaitOrShowError(action);
    for (const node of nodes) this.#busyNodes.delete(node);
  }

  /** Opens the dialog that forecasts a new node, and adds it. */
  addMember(): void {
    const { name: lab, liveView: view } = this.lab;
    if (view !== null) this.shell.labDialogs.open({ kind: 'add-node', lab, view });
  }

  /** Opens the dialog that forecasts the removal of a node, and removes it. */
  removeMember(node: string, force = false): void {
    const { name: lab, liveView: view } = this.lab;
    if (view === null) return;
    const hasContainer = view.nodes.some(({ name, state }) => name === node && state !== 'gone');
    this.shell.labDialogs.open({ kind: 'remove-node', lab, node, force, hasContainer });
  }

  async replaceMember(node: string, force = false): Promise<void> {
    const { name: lab, liveView } = this.lab;
    const hasContainer = liveView?.nodes.some(({ name, state }) => name === node && state !== 'gone') === true;
    const isConfirmed = await this.shell.questions.confirm({
      title: words.replaceQuestion(node),
      lead: [words.replaceExplanation(node), ...describeWorkloadRemoval(liveView?.workloads, node)].join(' '),
      ...(hasContainer ? { affectedObjects: [[words.removedResourcesLabel, words.container(lab, node)]] } : {}),
      ...(force ? { note: pageWords.resize.forcedRemovalNote(node) } : {}),
      cancelTitle: words.cancel,
      confirmTitle: words.replaceButton(node),
      isDangerous: true,
    });
    if (!isConfirmed) return;
    const startedRun = await this.shell.awaitOrShowError(
      this.shell.callWithRecipeApproval('member.replace', { lab, node, force }),
    );
    if (startedRun !== undefined) this.shell.followRun(lab, startedRun.runId);
  }

  /** Opens the dialog that copies a file or a folder out of a node. */
  openDownload(node: string): void {
    this.shell.labDialogs.open({ kind: 'download', lab: this.lab.name, node });
  }

  /** Returns a short title for a button next to the node's name, e.g. `Reconnect`. */
  getShortTitle(node: string, action: NodeAction): string {
    return this.#markIfConfirmationNeeded(words.titles[action], node, action);
  }

  /** Appends an ellipsis to the title if the action asks for confirmation. */
  #markIfConfirmationNeeded(title: string, node: string, action: NodeAction): string {
    return isDisruptiveAction(action) || this.risksSecondPrimary(node, action) ? words.withEllipsis(title) : title;
  }

  #listRejoinItems(node: string): readonly MenuItem[] {
    const repair = this.findRejoinRepair(node);
    return repair === null
      ? []
      : [{ id: 'bring-back', title: repair.title, icon: CirclePlay, run: () => void repair.run() }];
  }

  getIcon(action: NodeAction): LucideIcon {
    return icons[action];
  }

  #listRecipeActionItems({ name: node }: NodeView): readonly MenuItem[] {
    if (!this.callbacks.hasActions(node)) return [];
    return [
      {
        id: 'do',
        title: labWords.actions.submenuTitle,
        icon: ListChecks,
        run: () => this.callbacks.openNodeActions(node),
      },
    ];
  }

  #buildActionItem(node: NodeView, action: NodeAction): MenuItem {
    return {
      id: action,
      title: this.getShortTitle(node.name, action),
      icon: icons[action],
      run: () => void this.runAction(node.name, action),
    };
  }

  /** Lists Replace and Remove. They are only for members, in a lab whose recipe can add and remove nodes. */
  #listMemberItems({ name: node, auxiliary }: NodeView): readonly MenuItem[] {
    if (this.lab.recipe?.canResize !== true || auxiliary !== undefined) return [];
    return [
      {
        id: 'replace',
        title: words.replaceItem,
        icon: Replace,
        hasSeparatorAbove: true,
        run: () => void this.replaceMember(node),
      },
      {
        id: 'remove',
        title: words.removeItem,
        icon: UserMinus,
        danger: true,
        run: () => this.removeMember(node),
      },
    ];
  }

  /** Builds the menu of a node, for its "…" button and its context menu. */
  buildMenuItems(node: string): readonly MenuItem[] {
    const { liveView } = this.lab;
    const nodeView = liveView?.nodes.find((one) => one.name === node);
    if (liveView === null || nodeView === undefined) return [];
    const actions = this.listAllowedActions(nodeView);
    // Restart and the actions that repair a node get their own items. The faults are in the Break menu.
    const directItems = actions
      .filter((action) => action === 'restart' || !isDisruptiveAction(action))
      .map((action) => ({
        ...this.#buildActionItem(nodeView, action),
        commandLines: formatNodeActionCommands(this.lab.commandTemplates, liveView, nodeView, action),
      }));
    const captureItem = {
      id: 'capture',
      title: captureWords.openDialog,
      icon: Radar,
      run: () => this.callbacks.openCapture(node),
    };
    const uploadItem = {
      id: 'upload',
      title: labWords.upload.menuItem,
      icon: FileUp,
      run: () => this.callbacks.openUpload(node),
    };
    const downloadItem = {
      id: 'download',
      title: pageWords.download.menuItem,
      icon: FileDown,
      run: () => this.openDownload(node),
    };
    const forwardItem = {
      id: 'forward',
      title: pageWords.forward.menuItem,
      icon: Cable,
      run: () => this.shell.labDialogs.open({ kind: 'forward', lab: this.lab.name, node }),
    };
    const breakItem = {
      id: 'break',
      title: words.menuItem,
      icon: Zap,
      shortcut: 'B',
      run: () => this.callbacks.openBreakMenu(node),
    };
    const canBreak = actions.some((action) => action !== 'restart' && isDisruptiveAction(action));
    const changeItems = [...this.#listRejoinItems(node), ...directItems, ...(canBreak ? [breakItem] : [])];
    return [
      {
        id: 'shell',
        title: words.shell,
        icon: SquareTerminal,
        shortcut: 'Enter',
        run: () => this.callbacks.openShell(node),
      },
      { id: 'logs', title: words.logs, icon: FileText, run: () => this.callbacks.openLogs(node) },
      ...(nodeView.state === 'running' || nodeView.state === 'paused' ? [captureItem] : []),
      ...(nodeView.state === 'running' ? [uploadItem, downloadItem, forwardItem] : []),
      ...this.#listRecipeActionItems(nodeView),
      ...changeItems.map((item, index) => ({ ...item, hasSeparatorAbove: index === 0 })),
      ...this.#listMemberItems(nodeView),
    ];
  }

  /** Lists all actions that change a node for the command palette, with the node's name in their titles. */
  listPaletteItems(node: string): readonly MenuItem[] {
    const nodeView = this.lab.liveView?.nodes.find((one) => one.name === node);
    if (nodeView === undefined) return [];
    const actions = this.listAllowedActions(nodeView).map((action) => {
      const title = words.titleWithNode(words.titles[action], node);
      return { ...this.#buildActionItem(nodeView, action), title: this.#markIfConfirmationNeeded(title, node, action) };
    });
    return [
      ...this.#listRejoinItems(node),
      ...actions,
      ...this.#listMemberItems(nodeView).map((item) => ({
        ...item,
        title:
          item.id === 'remove' ? labWords.lab.columns.removeNode(node) : words.withEllipsis(words.replaceButton(node)),
      })),
    ];
  }
}
