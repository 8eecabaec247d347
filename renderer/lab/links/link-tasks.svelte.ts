import { createContext } from 'svelte';
import { listDirectionsBetween } from '../../../shared/links/directions.ts';
import type { Partition } from '../../../shared/model/link.ts';
import type { NodeGroup } from '../../../shared/model/zones.ts';
import type { PaletteAction } from '../../lib/actions.svelte.ts';
import type { Shell } from '../../lib/shell.svelte.ts';
import type { LabState } from '../lab-state.svelte.ts';
import { labWords } from '../words.ts';
import { buildLinkCallInput, buildPartitionCallInput } from './commands.ts';
import type { LinkFaultRequest, LinkFaultScope } from './link-form.ts';

const words = labWords.links;

/** The maximum number of nodes for which the command palette has an entry for each pair. */
const maxNodesForPairEntries = 12;

/**
 * Sets and heals the faults of a lab's links, for the side panel, the canvas, menus and the command palette. Only one
 * change runs at a time. Faults are applied by sidecars, so the first change may have to wait while the sidecar image
 * is built. If the flight recorder shows the past, a change first returns it to the present.
 */
export class LinkTasks {
  /** The initial partition of the partition dialog, or null while it is closed. */
  dialogPartition = $state.raw<Partition | null>(null);
  /** The two zones whose links are being edited in a dialog, or null while it is closed. */
  dialogZones = $state.raw<readonly [NodeGroup, NodeGroup] | null>(null);
  /** Whether the selected link's form should take the focus. */
  shouldFocusForm = $state(false);
  #activeChange = $state.raw<AbortController | null>(null);
  #isHealing = $state(false);
  #imageBuildLine = $state<string | null>(null);

  constructor(
    private readonly shell: Shell,
    private readonly lab: LabState,
  ) {}

  /** Whether a change of faults from this page is in progress. */
  get isChanging(): boolean {
    return this.#activeChange !== null;
  }

  get isHealing(): boolean {
    return this.#isHealing;
  }

  /** The last output line of the image build that a change is waiting for, or null if it is not waiting for one. */
  get imageBuildLine(): string | null {
    return this.#imageBuildLine;
  }

  /** Whether the lab has link faults that the user can heal. False during an experiment, which heals its own. */
  get canHeal(): boolean {
    const { liveView, name } = this.lab;
    const hasActiveRun = liveView?.runId !== null;
    const isExperiment = hasActiveRun && this.shell.findRun(name)?.kind === 'experiment';
    if (liveView === null || isExperiment) return false;
    return [...liveView.networks, ...(liveView.clients ?? [])].some(({ links = [] }) => links.length > 0);
  }

  /** Sets or removes the fault of one link. @throws if the backend refuses it */
  setFault(request: LinkFaultRequest): Promise<void> {
    const { client, name: lab } = this.lab;
    return this.#runChange((signal) => client.call('links.set', buildLinkCallInput(lab, request), signal));
  }

  /** Cuts a client node off from these nodes. This needs no confirmation, because the cluster is not affected. */
  async cutClient(name: string, nodes: readonly string[]): Promise<void> {
    const { client, name: lab } = this.lab;
    const links = listDirectionsBetween([name], nodes, /* oneWay */ false).map((ends) => ({
      ...ends,
      delayMs: 0,
      loss: 100,
    }));
    await this.shell.awaitOrShowError(this.#runChange((signal) => client.call('links.set', { lab, links }, signal)));
  }

  /** Creates a partition. @throws if the backend refuses it */
  createPartition(partition: Partition, scope: LinkFaultScope): Promise<void> {
    const { client, name: lab } = this.lab;
    return this.#runChange((signal) =>
      client.call('links.partition', buildPartitionCallInput(lab, partition, scope), signal),
    );
  }

  /** Cancels the change that is waiting for its image to be built. */
  cancel(): void {
    this.#activeChange?.abort();
  }

  /** Removes all link faults. This needs no confirmation, because it only repairs. */
  readonly heal = async (): Promise<void> => {
    if (this.#isHealing) return;
    this.lab.pastViews.returnToLive();
    this.#isHealing = true;
    await this.shell.awaitOrShowError(this.lab.client.call('links.heal', { lab: this.lab.name }));
    this.#isHealing = false;
  };

  /** Runs one change of faults, and shows the image build's output meanwhile. Does nothing during another change. */
  async #runChange(call: (signal: AbortSignal) => Promise<unknown>): Promise<void> {
    if (this.#activeChange !== null) return;
    this.lab.pastViews.returnToLive();
    this.#activeChange = new AbortController();
    const unsubscribe = this.lab.client.subscribe('netImage', {}, (line) => (this.#imageBuildLine = line));
    try {
      await call(this.#activeChange.signal);
    } finally {
      unsubscribe();
      this.#activeChange = null;
      this.#imageBuildLine = null;
    }
  }

  openPartitionDialog(partition: Partition): void {
    this.lab.pastViews.returnToLive();
    this.dialogPartition = partition;
  }

  /** Opens the dialog for all links between two zones. */
  editZoneLinks(from: NodeGroup, to: NodeGroup): void {
    this.lab.pastViews.returnToLive();
    this.dialogZones = [from, to];
  }

  /** Selects a link, and focuses its form in the side panel. */
  editLink(from: string, to: string): void {
    this.lab.pastViews.returnToLive();
    this.lab.selectPair(from, to);
    // Wait one frame, so that a calling menu closes and restores the focus first.
    requestAnimationFrame(() => (this.shouldFocusForm = true));
  }

  get #nodeNames(): readonly string[] {
    return this.lab.liveView?.nodes.map(({ name }) => name) ?? [];
  }

  /**
   * Returns the command palette's entries: healing all links, each shape of partition, isolating each node and, in a
   * small lab, editing the link of each pair.
   */
  listPaletteActions(): readonly PaletteAction[] {
    const names = this.#nodeNames;
    if (names.length < 2) return [];
    const { group } = words;
    const shapes: readonly Partition[] = [
      { shape: 'isolate' },
      { shape: 'groups', groups: [[...this.lab.selectedNodes]] },
      { shape: 'bridge' },
      { shape: 'ring' },
      { shape: 'one-way' },
    ];
    const pairs =
      names.length > maxNodesForPairEntries
        ? []
        : names.flatMap((from, index) => names.slice(index + 1).map((to) => ({ from, to })));
    return [
      ...(this.canHeal ? [{ id: 'heal', title: words.healAll, group, run: () => void this.heal() }] : []),
      ...shapes.map((partition): PaletteAction => ({
        id: `partition:${partition.shape}`,
        title: words.partition.paletteTitles[partition.shape],
        group,
        run: () => this.openPartitionDialog(partition),
      })),
      ...names.map((node): PaletteAction => ({
        id: `isolate:${node}`,
        title: words.partition.isolate(node),
        group: node,
        run: () => this.openPartitionDialog({ shape: 'isolate', node }),
      })),
      ...pairs.map(({ from, to }): PaletteAction => ({
        id: `link:${from}:${to}`,
        title: words.linkBetween(from, to),
        group,
        keywords: words.searchKeywords,
        run: () => this.editLink(from, to),
      })),
    ];
  }
}

/** The Svelte context with the lab's link tasks. lab.svelte sets it, and its descendants call `getLinks()`. */
export const [getLinks, setLinks] = createContext<LinkTasks>();
