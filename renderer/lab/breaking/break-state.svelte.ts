import type { LucideIcon } from '@lucide/svelte';
import Activity from '@lucide/svelte/icons/activity';
import Eraser from '@lucide/svelte/icons/eraser';
import HardDrive from '@lucide/svelte/icons/hard-drive';
import PowerOff from '@lucide/svelte/icons/power-off';
import Focus from '@lucide/svelte/icons/focus';
import OctagonX from '@lucide/svelte/icons/octagon-x';
import Pause from '@lucide/svelte/icons/pause';
import ServerOff from '@lucide/svelte/icons/server-off';
import Split from '@lucide/svelte/icons/split';
import Square from '@lucide/svelte/icons/square';
import Unplug from '@lucide/svelte/icons/unplug';
import { planPartition } from '../../../shared/links/partition.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { NodeView } from '../../../shared/model/node.ts';
import { listZones, type NodeGroup } from '../../../shared/model/zones.ts';
import { forecastLinkFaults } from '../../../shared/verdict/link-forecast.ts';
import type { DrillTasks } from '../drill/drill-tasks.svelte.ts';
import type { LabState } from '../lab-state.svelte.ts';
import type { LinkTasks } from '../links/link-tasks.svelte.ts';
import { labWords } from '../words.ts';
import type { BreakRow, BreakRows } from './break-row.ts';
import { forecastFault } from './fault-forecast.ts';
import { nodeFaultActions, listDatabaseLeaders } from './forecast.ts';
import type { NodeTasks } from './node-tasks.svelte.ts';
import { getIsolationOutlook } from './outlook.ts';
import { buildZoneRows } from './zone-rows.ts';
import type { DiskTasks, DiskFaultChoice } from './disk-tasks.svelte.ts';
import { addIsolatedInstances } from './workload-effects.ts';

const words = labWords.break;

/** A fault of a whole node, or `process`, which kills only its server. */
type NodeFaultKind = (typeof nodeFaultActions)[number] | 'process';

const icons: Readonly<Record<NodeFaultKind, LucideIcon>> = {
  kill: OctagonX,
  stop: Square,
  pause: Pause,
  cut: Unplug,
  process: ServerOff,
};

/**
 * The state of the Break menu: the chosen node or zone, and the rows for all faults of it, its disk and its links.
 * Each fault asks for confirmation.
 */
export class BreakState {
  #isOpen = $state(false);
  #chosenNode = $state<string | null>(null);
  #chosenZone = $state<string | null>(null);

  constructor(
    private readonly lab: LabState,
    private readonly nodeTasks: NodeTasks,
    private readonly drillTasks: DrillTasks,
    private readonly linkTasks: LinkTasks,
    private readonly diskTasks: DiskTasks,
  ) {}

  get isOpen(): boolean {
    return this.#isOpen && this.chosenNode !== null;
  }

  /** The nodes that can be broken now. */
  get nodes(): readonly string[] {
    return (
      this.lab.liveView?.nodes.filter((node) => this.#listNodeFaults(node).length > 0).map(({ name }) => name) ?? []
    );
  }

  /** The node whose faults are shown. Null if none can be broken. */
  get chosenNode(): string | null {
    const { nodes } = this;
    return nodes.find((name) => name === this.#chosenNode) ?? nodes[0] ?? null;
  }

  /** The zones in which a node can be broken now. */
  get zones(): readonly NodeGroup[] {
    const { nodes } = this;
    return listZones(this.lab.liveView?.nodes ?? []).filter((zone) => zone.nodes.some((node) => nodes.includes(node)));
  }

  /** The zone whose faults are shown in place of a node's, or null. */
  get chosenZone(): NodeGroup | null {
    return this.zones.find(({ name }) => name === this.#chosenZone) ?? null;
  }

  canBreak(node: string): boolean {
    return this.nodes.includes(node);
  }

  /**
   * Opens the menu. Without `node`, it starts at the selected node, or else at the leader of the recipe's main
   * database.
   */
  readonly open = (node?: string): void => {
    const { liveView, pastViews, recipe } = this.lab;
    const mainDatabaseIndex = liveView?.databases.findIndex(({ id }) => id === recipe?.drills?.database) ?? -1;
    const leaders = liveView === null ? [] : listDatabaseLeaders(liveView);
    pastViews.returnToLive();
    // If the recipe names no main database, the first database counts.
    const mainLeader = leaders[Math.max(0, mainDatabaseIndex)]?.node;
    this.#chosenNode = node ?? this.lab.selectedNode ?? mainLeader ?? null;
    this.#chosenZone = null;
    this.#isOpen = true;
  };

  close(): void {
    this.#isOpen = false;
  }

  chooseNode(node: string): void {
    this.#chosenNode = node;
    this.#chosenZone = null;
  }

  chooseZone(zone: string): void {
    this.#chosenZone = zone;
  }

  /** Chooses the previous (-1) or next (1) target. The zones come after the nodes. */
  chooseNeighbour(direction: number): void {
    const { nodes, zones, chosenZone } = this;
    const count = nodes.length + zones.length;
    const index =
      chosenZone === null
        ? nodes.indexOf(this.chosenNode ?? '')
        : nodes.length + zones.findIndex(({ name }) => name === chosenZone.name);
    const nextIndex = (index + direction + count) % count;
    const zone = zones[nextIndex - nodes.length];
    if (zone === undefined) this.chooseNode(nodes[nextIndex] ?? '');
    else this.chooseZone(zone.name);
  }

  /** The faults of the chosen node or zone, and those of its links. */
  get rows(): BreakRows {
    const view = this.lab.liveView;
    const node = view?.nodes.find(({ name }) => name === this.chosenNode);
    if (view === null || node === undefined) return { node: [], links: [] };
    const { chosenZone, nodeTasks, linkTasks } = this;
    if (chosenZone !== null) return buildZoneRows(view, chosenZone, { nodeTasks, linkTasks });
    const database = this.drillTasks.database?.id;
    const faultRows = this.#listNodeFaults(node).map((kind): BreakRow => {
      const isDrill = kind === 'process';
      const { outlook, sentences } = forecastFault(view, { kind, nodes: [node.name], isDrill, database });
      return {
        id: kind,
        title: words.withEllipsis(isDrill ? words.killServerItem : words.titles[kind]),
        icon: icons[kind],
        outlook,
        listDetails: () => [words.actionExplanations[kind], ...sentences],
        // Only a drill can kill just the server.
        run: () =>
          void (isDrill ? this.drillTasks.confirmAndStart(kind, node.name) : this.nodeTasks.runAction(node.name, kind)),
      };
    });
    return {
      node: [...faultRows.filter(({ id }) => id !== 'cut'), ...this.#buildDiskRows(view, node)],
      links: [...faultRows.filter(({ id }) => id === 'cut'), ...this.#buildLinkRows(view, node)],
    };
  }

  /** Lists the faults that the node's state allows, in display order. */
  #listNodeFaults(node: NodeView): readonly NodeFaultKind[] {
    const allowedActions = this.nodeTasks.listAllowedActions(node);
    return [
      ...nodeFaultActions.filter((action) => allowedActions.includes(action)),
      ...(this.drillTasks.canBreak('process', node.name) ? (['process'] as const) : []),
    ];
  }

  /**
   * Builds the rows for disk faults. `power` and `wipe` happen once and take the node down, so each has its own row.
   * The persistent faults, such as a slow or full disk, share a submenu.
   */
  #buildDiskRows(view: LabView, node: NodeView): readonly BreakRow[] {
    const { diskTasks } = this;
    const diskFaults = diskTasks.listFaults(view, node);
    const createInjector = (kind: DiskFaultChoice) => () => void diskTasks.confirmAndInject(node.name, kind);
    const buildRow = (kind: 'power' | 'wipe', icon: LucideIcon): BreakRow => {
      const { outlook, sentences } = forecastFault(view, { kind, nodes: [node.name] });
      return {
        id: kind,
        title: words.withEllipsis(words.disk.titles[kind]),
        icon,
        outlook,
        listDetails: () => [words.disk.explanations[kind], ...sentences],
        run: createInjector(kind),
      };
    };
    const persistentFaults = diskFaults.filter((kind) => kind !== 'power' && kind !== 'wipe');
    const badDiskRow: BreakRow = {
      id: 'disk',
      title: words.disk.item,
      icon: HardDrive,
      outlook: { text: words.disk.persistentKinds },
      listDetails: () => [words.disk.effects, words.disk.durationNote],
      items: persistentFaults.map((kind) => ({
        id: kind,
        title: words.withEllipsis(words.disk.titles[kind]),
        run: createInjector(kind),
      })),
    };
    const disableIfSettingIsMissing = (row: BreakRow, kind: DiskFaultChoice): BreakRow => {
      const setting = diskTasks.findMissingSetting(kind);
      if (setting === null) return row;
      const { id, title, icon } = row;
      const outlook = { text: words.disk.needsSetting(setting.title) };
      const listDetails = () => [words.disk.howToGetSetting(setting.title, setting.key)];
      return { id, title, icon, outlook, listDetails, isDisabled: true, run: () => undefined };
    };
    const [firstPersistentFault] = persistentFaults;
    return [
      ...(diskFaults.includes('power') ? [disableIfSettingIsMissing(buildRow('power', PowerOff), 'power')] : []),
      ...(diskFaults.includes('wipe') ? [buildRow('wipe', Eraser)] : []),
      ...(firstPersistentFault === undefined ? [] : [disableIfSettingIsMissing(badDiskRow, firstPersistentFault)]),
    ];
  }

  /** Builds the rows that isolate the node, partition the lab, and impair the node's link to one other node. */
  #buildLinkRows(view: LabView, { name: node, auxiliary }: NodeView): readonly BreakRow[] {
    const otherNodes = view.nodes.filter(({ name }) => name !== node);
    if (otherNodes.length === 0) return [];
    const isolation = { shape: 'isolate', node } as const;
    const { outlook, sentences } = addIsolatedInstances(view, [node], getIsolationOutlook(view, node));
    const isolateRow: BreakRow = {
      id: 'isolate',
      title: words.isolate,
      icon: Focus,
      outlook,
      listDetails: () => [
        words.isolateExplanation,
        ...forecastLinkFaults(view, planPartition(view, isolation).links, 'partition'),
        ...sentences,
      ],
      run: () => this.linkTasks.openPartitionDialog(isolation),
    };
    // Isolation separates one member from the other members, so it needs at least two.
    const canIsolate = auxiliary === undefined && otherNodes.some((other) => other.auxiliary === undefined);
    return [
      ...(canIsolate ? [isolateRow] : []),
      {
        id: 'partition',
        title: labWords.links.partition.menuItem,
        icon: Split,
        outlook: { text: words.partitionKinds },
        listDetails: () => [words.partitionExplanation],
        run: () => {
          const selectedNodes = this.lab.selectedNodes;
          const firstSide = selectedNodes.length > 1 ? [...selectedNodes] : [node];
          return this.linkTasks.openPartitionDialog({ shape: 'groups', groups: [firstSide] });
        },
      },
      {
        id: 'link',
        title: words.link,
        icon: Activity,
        outlook: { text: words.linkKinds },
        listDetails: () => [words.linkExplanation],
        items: otherNodes.map(({ name }) => ({
          id: name,
          title: name,
          run: () => this.linkTasks.editLink(node, name),
        })),
      },
    ];
  }
}
