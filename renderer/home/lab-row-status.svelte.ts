import { getForeignOwner } from '../../shared/model/foreign-owner.ts';
import type { LabSummary, LabView } from '../../shared/model/lab.ts';
import { secondsClock } from '../lib/clock.svelte.ts';
import { formatTimeAgo } from '../lib/format.ts';
import type { Shell } from '../lib/shell.svelte.ts';
import { words } from '../lib/words.ts';
import { getLabGlyphs } from './drawing.ts';
import { buildLabRowContent, type LabRowContent } from './lab-row.ts';
import { isPageHidden } from '../lib/page-visibility.svelte.ts';

/** The props of `lab-row.svelte` that its status depends on. */
interface RowProps {
  readonly lab: LabSummary;
  /** Whether the row may subscribe to its lab's view. Only a few rows may. */
  readonly mayWatch: boolean;
  /** The name of the snapshot to which the lab is only partly restored, if any. */
  readonly partlyRestoredSnapshot: string | undefined;
}

/**
 * Computes what the home page shows about one lab. It subscribes to the lab's view while that is allowed, a node is
 * running, and the page is in sight. It must be created while a component initialises, because it uses `$effect`.
 */
export class LabRowStatus {
  #view = $state.raw<LabView | null>(null);
  // These are derived values so that a new summary of the same lab does not restart the subscription.
  readonly #name = $derived.by(() => this.props.lab.name);
  readonly #isWatched = $derived.by(
    () => this.props.mayWatch && !isPageHidden() && this.props.lab.nodes.some(({ state }) => state === 'running'),
  );

  constructor(
    private readonly shell: Shell,
    private readonly props: RowProps,
  ) {
    $effect(() => {
      if (!this.#isWatched) {
        this.#view = null;
        return;
      }
      const input = { lab: this.#name, boundPortsOnly: true, usage: false, reducedPace: true };
      return shell.client.subscribe('lab', input, (view) => (this.#view = view));
    });
  }

  /** The headline and the suggested action. */
  readonly content: LabRowContent = $derived.by(() => {
    const { lab, partlyRestoredSnapshot } = this.props;
    return buildLabRowContent(lab, {
      run: this.shell.stores.runs?.find((run) => run.lab === lab.name),
      databases: this.#view?.databases ?? lab.databases,
      isEngineResponding: this.#isEngineReady,
      nodes: this.#view?.nodes,
      workloads: (this.#view ?? lab).workloads,
      actions: this.shell.stores.recipe(lab.recipe)?.actions,
      isWatched: this.#isWatched,
      partlyRestoredSnapshot,
    });
  });

  /** The role symbols (glyphs) of each node in the row's drawing. Nodes have roles only while the lab is watched. */
  readonly glyphs = $derived.by(() => {
    const { nodes, databases } = this.props.lab;
    const showsRoles = this.#isEngineReady && this.#isWatched;
    return getLabGlyphs(nodes, showsRoles ? (this.#view?.databases ?? databases) : []);
  });

  /** The lab's recipe, size, owner, engine and age, in one line. */
  get description(): string {
    const { lab } = this.props;
    const owner = getForeignOwner(lab);
    const { place: engineTarget } = lab;
    return [
      lab.recipeTitle === '' ? lab.recipe : lab.recipeTitle,
      this.content.nodeCountText,
      ...(owner === null ? [] : [words.row.owner(owner)]),
      ...(engineTarget === undefined ? [] : [words.row.engineTarget(engineTarget)]),
      ...(lab.createdAt === null ? [] : [words.row.created(formatTimeAgo(secondsClock.now - lab.createdAt))]),
    ]
      .filter((part) => part !== '')
      .join(' · ');
  }

  /**
   * The line below the headline. If the lab is not watched now, the line starts with the age of the last observation.
   */
  get note(): string {
    const { isBasedOnObservation, note } = this.content;
    const mayBeOutdated = isBasedOnObservation && this.#view === null;
    if (!mayBeOutdated) return note;
    const replicas = this.props.lab.databases.flatMap((database) => database.replicas);
    const lastObservedAt = Math.max(0, ...replicas.map((replica) => replica.observedAt ?? 0));
    const wasEverObserved = lastObservedAt > 0;
    return wasEverObserved ? `${words.row.checkedAgo(formatTimeAgo(secondsClock.now - lastObservedAt))} ${note}` : note;
  }

  /** The engine counts as ready until the backend has reported on it. */
  get #isEngineReady(): boolean {
    const { engine } = this.shell.stores;
    return engine === null || engine.state === 'ready';
  }
}
