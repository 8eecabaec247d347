import OctagonX from '@lucide/svelte/icons/octagon-x';
import Pause from '@lucide/svelte/icons/pause';
import ServerOff from '@lucide/svelte/icons/server-off';
import Square from '@lucide/svelte/icons/square';
import Unplug from '@lucide/svelte/icons/unplug';
import type { LucideIcon } from '@lucide/svelte';
import type { NodeView } from '../../../shared/model/lab.ts';
import type { MenuEntry, MenuHead, MenuItem } from '../../parts/kinds.ts';
import type { DrillTasks } from '../drill/drill-tasks.svelte.ts';
import type { ExperimentTasks } from '../experiment/experiment-tasks.svelte.ts';
import type { LabState } from '../lab-state.svelte.ts';
import type { LinkTasks } from '../links/link-tasks.svelte.ts';
import { labWords } from '../words.ts';
import { breaking, forecast, leaderNote } from './expect.ts';
import type { NodeTasks } from './node-tasks.svelte.ts';

const words = labWords.break;

type Way = (typeof breaking)[number] | 'process';

const icons: Readonly<Record<Way, LucideIcon>> = {
  kill: OctagonX,
  stop: Square,
  pause: Pause,
  cut: Unplug,
  process: ServerOff,
};

/** The ways to break a node, for the key B, the top bar and the side panel. Each one asks for confirmation. */
export class BreakList {
  #measures = $state(false);

  constructor(
    private readonly lab: LabState,
    private readonly tasks: NodeTasks,
    private readonly drills: DrillTasks,
    private readonly links: LinkTasks,
    private readonly experiments: ExperimentTasks,
  ) {}

  /** Whether this node can be broken now. */
  has(node: string): boolean {
    return this.#ways(this.#find(node)).length > 0;
  }

  /** Title of the list. Without a node, the user has to choose one first. */
  name(node: string | null): string {
    return node !== null && this.has(node) ? labWords.node.breakName(node) : words.choose;
  }

  /** The title, and what would happen to the databases. */
  head(node: string | null): MenuHead {
    const title = this.name(node);
    const view = this.lab.live;
    if (view === null || node === null || !this.has(node)) return { title, lines: [words.chooseWhich] };
    const lines = forecast(view, [node], this.#measures && this.drills.can('kill', node));
    return { title, lines: lines.length === 0 ? [words.noVote] : lines };
  }

  /** The ways to break a node, or the nodes to choose from. @param onNode opens the list of a chosen node */
  items(node: string | null, onNode: (node: string) => void): readonly MenuEntry[] {
    if (node !== null && this.has(node)) return [...this.#waysOf(node), ...this.links.items(node)];
    const nodes = this.#nodes(onNode);
    return nodes.length === 0 ? [] : [...nodes, ...this.links.items(null), ...this.experiments.startItem()];
  }

  #find(node: string): NodeView | undefined {
    return this.lab.live?.nodes.find(({ name }) => name === node);
  }

  #ways(node: NodeView | undefined): readonly Way[] {
    if (node === undefined) return [];
    const allowed = this.tasks.allowed(node);
    return [
      ...breaking.filter((action) => allowed.includes(action)),
      ...(this.drills.can('process', node.name) ? (['process'] as const) : []),
    ];
  }

  #waysOf(node: string): readonly MenuItem[] {
    const canMeasure = this.drills.can('kill', node);
    const toggle: MenuItem = {
      id: 'measure',
      title: words.measure,
      checked: this.#measures,
      run: () => (this.#measures = !this.#measures),
    };
    const ways = this.#ways(this.#find(node)).map((way, index): MenuItem => ({
      id: way,
      title: words.asks(way === 'process' ? words.process : words.titles[way]),
      ...this.#exception(way, canMeasure),
      icon: icons[way],
      separator: canMeasure && index === 0,
      run: () => void this.#ask(way, node, canMeasure),
    }));
    return canMeasure ? [toggle, ...ways] : ways;
  }

  /** Drills have no clean shutdown, and only drills can kill just the server. */
  #ask(way: Way, node: string, canMeasure: boolean): Promise<void> {
    if (way === 'process' || (way !== 'stop' && canMeasure && this.#measures)) return this.drills.start(way, node);
    return this.tasks.act(node, way);
  }

  /** A remark if the switch has no effect. */
  #exception(way: Way, canMeasure: boolean): Pick<MenuItem, 'note'> {
    if (way === 'process' && !this.#measures) return { note: words.alwaysMeasured };
    return way === 'stop' && canMeasure && this.#measures ? { note: words.notMeasured } : {};
  }

  #nodes(onNode: (node: string) => void): readonly MenuItem[] {
    const view = this.lab.live;
    if (view === null) return [];
    return view.nodes
      .filter(({ name }) => this.has(name))
      .map(({ name }) => {
        const note = leaderNote(view, name);
        return { id: name, title: name, ...(note === null ? {} : { note }), run: () => onNode(name) };
      });
  }
}
