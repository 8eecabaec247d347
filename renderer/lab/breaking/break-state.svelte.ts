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
import { linkForecast } from '../../../shared/verdict/link-forecast.ts';
import type { MenuItem } from '../../parts/kinds.ts';
import type { DrillTasks } from '../drill/drill-tasks.svelte.ts';
import type { LabState } from '../lab-state.svelte.ts';
import type { LinkTasks } from '../links/link-tasks.svelte.ts';
import { labWords } from '../words.ts';
import { breaking, forecast, leadersOf } from './expect.ts';
import type { NodeTasks } from './node-tasks.svelte.ts';
import { isolationOutlook, lossOutlook, type Outlook } from './outlook.ts';
import type { DiskTasks, DiskWay } from './disk-tasks.svelte.ts';

const words = labWords.break;

type Way = (typeof breaking)[number] | 'process';

const icons: Readonly<Record<Way, LucideIcon>> = {
  kill: OctagonX,
  stop: Square,
  pause: Pause,
  cut: Unplug,
  process: ServerOff,
};

/** A fault in the Break menu. It runs, or it opens a menu of other nodes. */
export type BreakRow = {
  readonly id: string;
  readonly title: string;
  readonly icon: LucideIcon;
  /** Without a mark, it says what can be chosen in the next step. */
  readonly outlook: Pick<Outlook, 'text'> & Partial<Outlook>;
  /** What it does and what follows, in sentences without a full stop. */
  details(): readonly string[];
} & ({ run(): void } | { readonly items: readonly MenuItem[] });

/** The Break menu: all faults of one node and of its links. Each one asks for confirmation. */
export class BreakState {
  #isOpen = $state(false);
  #chosen = $state<string | null>(null);

  constructor(
    private readonly lab: LabState,
    private readonly tasks: NodeTasks,
    private readonly drills: DrillTasks,
    private readonly links: LinkTasks,
    private readonly disks: DiskTasks,
  ) {}

  get isOpen(): boolean {
    return this.#isOpen && this.node !== null;
  }

  /** The nodes that can be broken now. */
  get nodes(): readonly string[] {
    return this.lab.live?.nodes.filter((node) => this.#ways(node).length > 0).map(({ name }) => name) ?? [];
  }

  /** The node whose faults are shown. Null if none can be broken. */
  get node(): string | null {
    const { nodes } = this;
    return nodes.find((name) => name === this.#chosen) ?? nodes[0] ?? null;
  }

  has(node: string): boolean {
    return this.nodes.includes(node);
  }

  /** Without a node, it begins with the selected one, or else with a leader. */
  readonly open = (node?: string): void => {
    const { live, past, recipe } = this.lab;
    const main = live?.databases.findIndex(({ id }) => id === recipe?.drills?.database) ?? -1;
    const leaders = live === null ? [] : leadersOf(live);
    past.live();
    this.#chosen = node ?? this.lab.node ?? leaders[Math.max(0, main)]?.node ?? null;
    this.#isOpen = true;
  };

  close(): void {
    this.#isOpen = false;
  }

  choose(node: string): void {
    this.#chosen = node;
  }

  /** The faults of the chosen node, and those of its links. */
  get rows(): { readonly node: readonly BreakRow[]; readonly links: readonly BreakRow[] } {
    const view = this.lab.live;
    const node = view?.nodes.find(({ name }) => name === this.node);
    if (view === null || node === undefined) return { node: [], links: [] };
    const outlook = lossOutlook(view, node.name);
    const ways = this.#ways(node).map((way): BreakRow => {
      const isDrill = way === 'process';
      return {
        id: way,
        title: words.asks(isDrill ? words.process : words.titles[way]),
        icon: icons[way],
        outlook,
        details: () => [words.means[way], ...forecast(view, [node.name], isDrill)],
        // Only the client of a drill knows how to kill just the server.
        run: () => void (isDrill ? this.drills.ask(way, node.name) : this.tasks.act(node.name, way)),
      };
    });
    return {
      node: [...ways.filter(({ id }) => id !== 'cut'), ...this.#diskRows(view, node, outlook)],
      links: [...ways.filter(({ id }) => id === 'cut'), ...this.#linkRows(view, node)],
    };
  }

  #ways(node: NodeView): readonly Way[] {
    const allowed = this.tasks.allowed(node);
    return [
      ...breaking.filter((action) => allowed.includes(action)),
      ...(this.drills.can('process', node.name) ? (['process'] as const) : []),
    ];
  }

  #diskRows(view: LabView, node: NodeView, lost: Outlook): readonly BreakRow[] {
    const { disks } = this;
    const ways = disks.waysOf(view, node);
    const more = disks.needsSetting ? [words.disk.needsSetting] : [];
    const run = (way: DiskWay) => () => void disks.ask(node.name, way);
    const row = (way: 'power' | 'wipe', icon: LucideIcon): BreakRow => ({
      id: way,
      title: words.asks(words.disk.titles[way]),
      icon,
      outlook: lost,
      details: () => [words.disk.means[way], ...(way === 'power' ? forecast(view, [node.name], false) : more)],
      run: run(way),
    });
    const lasting = ways.filter((way) => way !== 'power' && way !== 'wipe');
    const bad: BreakRow = {
      id: 'disk',
      title: words.disk.item,
      icon: HardDrive,
      outlook: { text: words.disk.kinds },
      details: () => [words.disk.effects, words.disk.lasts],
      items: lasting.map((way) => ({ id: way, title: words.asks(words.disk.titles[way]), run: run(way) })),
    };
    return [
      ...(ways.includes('power') ? [row('power', PowerOff)] : []),
      ...(ways.includes('wipe') ? [row('wipe', Eraser)] : []),
      ...(lasting.length > 0 ? [bad] : []),
    ];
  }

  #linkRows(view: LabView, { name: node, auxiliary }: NodeView): readonly BreakRow[] {
    const others = view.nodes.filter(({ name }) => name !== node);
    if (others.length === 0) return [];
    const isolation = { shape: 'isolate', node } as const;
    const isolate: BreakRow = {
      id: 'isolate',
      title: words.isolate,
      icon: Focus,
      outlook: isolationOutlook(view, node),
      details: () => [words.isolateMeans, ...linkForecast(view, planPartition(view, isolation).links, 'partition')],
      run: () => this.links.ask(isolation),
    };
    return [
      ...(auxiliary === undefined && others.some((other) => other.auxiliary === undefined) ? [isolate] : []),
      {
        id: 'partition',
        title: labWords.links.partition.item,
        icon: Split,
        outlook: { text: words.partitionKinds },
        details: () => [words.partitionMeans],
        run: () =>
          this.links.ask({ shape: 'groups', groups: [this.lab.nodes.length > 1 ? [...this.lab.nodes] : [node]] }),
      },
      {
        id: 'link',
        title: words.link,
        icon: Activity,
        outlook: { text: words.linkKinds },
        details: () => [words.linkMeans],
        items: others.map(({ name }) => ({ id: name, title: name, run: () => this.links.edit(node, name) })),
      },
    ];
  }
}
