import { createContext } from 'svelte';
import type { WireError } from '../../shared/errors.ts';
import { buildLinkOverview, type LinkOverview } from '../../shared/links/overview.ts';
import type { DatabaseView } from '../../shared/model/database.ts';
import type { LabEvent } from '../../shared/model/event.ts';
import { followLab } from '../../shared/rpc/follow-lab.ts';
import type { LabView } from '../../shared/model/lab.ts';
import type { NodeCommandTemplates } from '../../shared/node-command-templates.ts';
import type { LabRecipe, RecipeCard } from '../../shared/model/recipe-card.ts';
import type { BackendClient } from '../../shared/rpc/client.ts';
import { findForecastDatabase } from '../../shared/verdict/side-forecast.ts';
import { secondsClock, tenthsClock } from '../lib/clock.svelte.ts';
import { buildNodeCards, noCards, type NodeCardModel } from './canvas/card.ts';
import { defaultLayers, type CanvasLayer } from './canvas/layers.ts';
import { listReplicationLinks, type ReplicationLink } from './canvas/replication/links.ts';
import { PastViewState } from './past.svelte.ts';
import { shareUnchangedParts } from './structural-sharing.ts';
import { writeStored, layersSchema, readStored, sizesSchema } from './stored.ts';

/** What the canvas draws. Only labs with OVN have the `network` mode. */
export type CanvasMode = 'cluster' | 'network';

const noFaults: LinkOverview = { allFaults: [], sides: null, otherFaults: [] };

/** The layout of the lab screen. Sizes are in CSS pixels, and null means the default size. */
interface LayoutSizes {
  /** The width of the column at the right, which holds the side panel. */
  readonly side: number | null;
  /** The width of the walkthrough or challenge pane. */
  readonly steps: number | null;
  /** The height of the dock. */
  readonly dock: number | null;
  readonly dockShown: boolean;
}

/**
 * The state that all components of a lab screen share: the observed lab, the selection and the layout. `view` is the
 * displayed view, which can be a past one from the flight recorder. `liveView` is always the present, and actions use
 * it.
 */
export class LabState {
  #liveView = $state.raw<LabView | null>(null);
  #recipe = $state.raw<LabRecipe | null>(null);
  /** The recipe version that `#recipe` is subscribed to, and the function that unsubscribes. */
  #recipeSubscription: { readonly version: string; readonly stop: () => void } | null = null;
  #events = $state.raw<readonly LabEvent[]>([]);
  #commandTemplates = $state.raw<NodeCommandTemplates | null>(null);
  /**
   * The view for which `#commandTemplates` were last fetched, or are being fetched. The templates depend on its `cli`,
   * such as `docker`, so a view with another CLI causes a new fetch. Null before the first fetch and after a failed
   * one, so that the next view causes a fetch too.
   */
  #viewOfTemplatesFetch: Pick<LabView, 'cli'> | null = null;
  /** The cards that were built last. Unchanged cards are reused, so that they do not render again. */
  #lastCards: ReadonlyMap<string, NodeCardModel> = noCards;
  readonly #shownCards = $derived.by(() => {
    this.#lastCards = this.view === null ? noCards : buildNodeCards(this.view, this.#lastCards);
    return this.#lastCards;
  });
  readonly #replicationLinks = $derived.by(() => (this.view === null ? [] : listReplicationLinks(this.view)));
  #lastFaults = noFaults;
  readonly #shownFaults = $derived.by(() => {
    this.#lastFaults =
      this.view === null ? noFaults : shareUnchangedParts(this.#lastFaults, buildLinkOverview(this.view));
    return this.#lastFaults;
  });
  #subscriptionEnd = $state.raw<{ readonly error: WireError | null } | null>(null);
  #selectedNodes = $state.raw<readonly string[]>([]);
  #selectedDatabase = $state.raw<string | null>(null);
  /** The database that was last selected. It stays drawn when the side panel closes. */
  #chosenDatabaseId = $state.raw<string | null>(null);
  readonly #drawnDatabase = $derived.by(() => {
    if (this.view === null || this.view.concealed === true) return undefined;
    return this.view.databases.find(({ id }) => id === this.#chosenDatabaseId) ?? this.writtenDatabase;
  });
  #selectedLink = $state.raw<string | null>(null);
  #selectedObject = $state.raw<string | null>(null);
  #selectedEntity = $state.raw<string | null>(null);
  #isLabSelected = $state(false);
  #canvasMode = $state.raw<CanvasMode>('cluster');
  /** The canvas layers that the user has turned on or off, overriding the defaults. */
  #layerOverrides = $state.raw<Partial<Record<CanvasLayer, boolean>>>({});
  readonly #shownLayers = $derived.by(() => ({ ...defaultLayers, ...this.#layerOverrides }));
  #sizes = $state.raw<LayoutSizes>({
    side: null,
    steps: null,
    dock: null,
    dockShown: true,
  });
  #isDockMaximised = $state(false);
  /** How far the backend's clock is ahead of this page's. */
  #clockSkewMs = 0;
  readonly pastViews: PastViewState;

  constructor(
    readonly client: BackendClient,
    readonly name: string,
    private readonly storage: Storage,
    private readonly findRecipe: (kind: string) => RecipeCard | undefined,
  ) {
    this.pastViews = new PastViewState(client, name);
    this.#layerOverrides = readStored(storage, name, 'layers', layersSchema) ?? this.#layerOverrides;
    this.#sizes = readStored(storage, name, 'sizes', sizesSchema) ?? this.#sizes;
  }

  /** Starts watching the lab. Returns a function that stops it. */
  watch(): () => void {
    const unsubscribers = [
      followLab(
        this.client,
        this.name,
        (view) => this.#applyView(view),
        (error) => (this.#subscriptionEnd = { error }),
        // The screen does not need the logical ports that are not bound to a node.
        { boundPortsOnly: true },
      ),
      this.client.subscribe('events', { lab: this.name }, (batch) => this.#appendEvents(batch)),
      () => this.#recipeSubscription?.stop(),
    ];
    return () => unsubscribers.forEach((stop) => stop());
  }

  /**
   * Applies a new live view, and updates what depends on it: the clock, the recipe, the command templates and the
   * selection.
   */
  #applyView(receivedView: LabView): void {
    const view = this.#liveView === null ? receivedView : shareUnchangedParts(this.#liveView, receivedView);
    this.#clockSkewMs = view.at - Date.now();
    this.#subscriptionEnd = null;
    this.#liveView = view;
    this.#followRecipe(view);
    if (this.#viewOfTemplatesFetch === null || this.#viewOfTemplatesFetch.cli !== view.cli)
      void this.#fetchCommandTemplates(view);
    const remainingNodes = this.#selectedNodes.filter((name) => view.nodes.some((node) => node.name === name));
    if (remainingNodes.length !== this.#selectedNodes.length) this.#selectedNodes = remainingNodes;
  }

  /**
   * Subscribes to the lab's recipe, and resubscribes if its version changes, which a restore or a new lab with the same
   * name can cause.
   */
  #followRecipe({ request }: LabView): void {
    const version = `${request.recipe} ${request.recipeVersion ?? ''}`;
    if (version === this.#recipeSubscription?.version) return;
    this.#recipeSubscription?.stop();
    this.#recipe = null;
    const stop = this.client.subscribe(
      'labRecipe',
      { lab: this.name },
      (recipe) => (this.#recipe = recipe),
      // If the subscription fails, the next view subscribes again.
      () => (this.#recipeSubscription = null),
    );
    this.#recipeSubscription = { version, stop };
  }

  /** Fetches the command templates. The response is dropped if a fetch for a newer view has started meanwhile. */
  async #fetchCommandTemplates(view: Pick<LabView, 'cli'>): Promise<void> {
    this.#viewOfTemplatesFetch = view;
    this.#commandTemplates = null;
    // The call fails while the engine is unresponsive. The view already reports that, so the error is ignored.
    const templates = await this.client.call('lab.nodeLines', { lab: this.name }).catch(() => null);
    if (this.#viewOfTemplatesFetch !== view) return;
    this.#commandTemplates = templates;
    if (templates === null) this.#viewOfTemplatesFetch = null;
  }

  /**
   * Appends a batch of events. After a reconnect the backend resends all events from the first, and that batch replaces
   * the list.
   */
  #appendEvents(batch: readonly LabEvent[]): void {
    const first = batch[0];
    const isResent = first !== undefined && this.#events[0]?.timestamp === first.timestamp;
    this.#events = isResent ? batch : [...this.#events, ...batch];
  }

  /** The displayed view, live or past. Null before the first view arrives, and for a time that was not recorded. */
  get view(): LabView | null {
    return this.pastViews.shownTime === null ? this.#liveView : this.pastViews.view;
  }
  /** The newest view, even if a past one is shown. */
  get liveView(): LabView | null {
    return this.#liveView;
  }
  /**
   * The command lines that a user would type for actions on nodes, or null until the lab's engine has reported them.
   */
  get commandTemplates(): NodeCommandTemplates | null {
    return this.#commandTemplates;
  }
  get events(): readonly LabEvent[] {
    return this.#events;
  }
  get cards(): ReadonlyMap<string, NodeCardModel> {
    return this.#shownCards;
  }
  get replicationLinks(): readonly ReplicationLink[] {
    return this.#replicationLinks;
  }
  /** The database that test clients write to, or else the lab's main one. */
  get writtenDatabase(): DatabaseView | undefined {
    return this.view === null ? undefined : findForecastDatabase(this.view, this.recipe?.drills?.database);
  }
  /** The database whose replication the canvas draws. Undefined if the lab has none, or a challenge conceals it. */
  get drawnDatabase(): DatabaseView | undefined {
    return this.#drawnDatabase;
  }
  /** The faulty links and the partition in the displayed view. */
  get faults(): LinkOverview {
    return this.#shownFaults;
  }
  /** Set once the subscription to the lab has ended, because the lab was destroyed or does not exist. */
  get subscriptionEnd(): { readonly error: WireError | null } | null {
    return this.#subscriptionEnd;
  }
  /**
   * The lab's recipe, in the version that the lab uses. Until the backend responds, falls back to the entry of the
   * recipe list if that is the same version.
   */
  get recipe(): RecipeCard | undefined {
    if (this.#recipe !== null) return this.#recipe.card ?? undefined;
    const request = this.#liveView?.request;
    const listedRecipe = request === undefined ? undefined : this.findRecipe(request.recipe);
    return listedRecipe?.version?.hash === request?.recipeVersion ? listedRecipe : undefined;
  }
  /** Notes on the lab's recipe: why it cannot be read, and whether new labs would get a different version. */
  get recipeNotes(): Omit<LabRecipe, 'card'> {
    return this.#recipe ?? {};
  }

  /** Like `shownTime`, but updated ten times a second. */
  get preciseShownTime(): number {
    return this.pastViews.shownTime ?? tenthsClock.now + this.#clockSkewMs;
  }
  /** The time of the shown view by the backend's clock. While live, it changes once a second. */
  get shownTime(): number {
    return this.pastViews.shownTime ?? this.presentTime;
  }
  /** The current time by the backend's clock, even while a past view is shown. It changes once a second. */
  get presentTime(): number {
    return secondsClock.now + this.#clockSkewMs;
  }
  /** The present time as of the clock's last tick, for texts that must show the same duration. Only for rendering. */
  readonly tickTime = $derived.by(() => this.presentTime);

  /** The names of the selected nodes, in the order in which they were selected. */
  get selectedNodes(): readonly string[] {
    return this.#selectedNodes;
  }
  /** The selected node, or null unless exactly one is selected. */
  get selectedNode(): string | null {
    return this.#selectedNodes.length === 1 ? (this.#selectedNodes[0] ?? null) : null;
  }
  get selectedDatabaseId(): string | null {
    return this.#selectedDatabase;
  }
  /** The key of the selected tunnel or replication link. */
  get selectedLinkKey(): string | null {
    return this.#selectedLink;
  }
  /** The id of the selected logical switch, router or port. */
  get selectedObjectId(): string | null {
    return this.#selectedObject;
  }
  /** The key of the selected entity of the product, such as an instance or a storage pool. */
  get selectedEntityKey(): string | null {
    return this.#selectedEntity;
  }
  /** Whether the lab as a whole or anything in it is selected. The side panel is then open. */
  get hasSelection(): boolean {
    return this.#isLabSelected || this.#isPartSelected;
  }
  /** Whether the lab as a whole is selected, so that the side panel describes the lab itself. */
  get isLabSelected(): boolean {
    return this.#isLabSelected && !this.#isPartSelected;
  }
  /** Whether something within the lab is selected: nodes, a database, a link, a logical object or an entity. */
  get #isPartSelected(): boolean {
    return (
      this.#selectedNodes.length > 0 ||
      (this.#selectedDatabase ?? this.#selectedLink ?? this.#selectedObject ?? this.#selectedEntity) !== null
    );
  }

  /** Selects the lab as a whole, or nothing at all. */
  setLabSelected(isSelected: boolean): void {
    // This clears every selection within the lab, not only the database.
    this.selectDatabase(null);
    this.#isLabSelected = isSelected;
  }

  selectNodes(names: readonly string[]): void {
    this.#selectedNodes = names;
    this.#selectedLink = null;
    this.#selectedObject = null;
    this.#selectedEntity = null;
  }
  /** Selects only this node. With `keepsOtherNodes`, toggles its selection instead. */
  selectNode(name: string, keepsOtherNodes = false): void {
    const others = this.#selectedNodes.filter((other) => other !== name);
    const wasSelected = others.length < this.#selectedNodes.length;
    if (keepsOtherNodes) this.selectNodes(wasSelected ? others : [...others, name]);
    else this.selectNodes([name]);
  }
  /**
   * Selects a database or, with `node`, its replica on that node. Every other selection within the lab is cleared, so
   * `selectDatabase(null)` clears them all.
   */
  selectDatabase(id: string | null, node: string | null = null): void {
    this.#selectedDatabase = id;
    if (id !== null) this.#chosenDatabaseId = id;
    this.selectNodes(node === null ? [] : [node]);
  }
  /** Selects two nodes, and so shows the link between them. */
  selectPair(from: string, to: string): void {
    this.selectDatabase(null);
    this.selectNodes([from, to]);
  }
  isPairSelected(from: string, to: string): boolean {
    return this.#selectedNodes.length === 2 && this.#selectedNodes.includes(from) && this.#selectedNodes.includes(to);
  }
  selectLink(key: string): void {
    this.selectDatabase(null);
    this.#selectedLink = key;
  }
  selectObject(id: string): void {
    this.selectDatabase(null);
    this.#selectedObject = id;
  }
  selectEntity(key: string): void {
    this.selectDatabase(null);
    this.#selectedEntity = key;
  }
  /**
   * Clears one level of the selection: the nodes, link, object or entity first, then the database, then the lab.
   * Returns false if nothing was selected.
   */
  deselect(): boolean {
    if (
      this.#selectedNodes.length > 0 ||
      (this.#selectedLink ?? this.#selectedObject ?? this.#selectedEntity) !== null
    ) {
      this.selectNodes([]);
      return true;
    }
    const hadSelection = this.hasSelection;
    // At most a database and the lab are still selected. If a database is, clear only that. Otherwise clear the lab.
    if (this.#selectedDatabase === null) this.#isLabSelected = false;
    this.#selectedDatabase = null;
    return hadSelection;
  }

  get canvasMode(): CanvasMode {
    return this.#canvasMode;
  }
  /** Switches the canvas mode. The cluster mode shows no logical objects, so it deselects them. */
  setCanvasMode(mode: CanvasMode): void {
    if (mode === 'cluster') this.#selectedObject = null;
    this.#canvasMode = mode;
  }

  get layers(): Readonly<Record<CanvasLayer, boolean>> {
    return this.#shownLayers;
  }
  toggleLayer(layer: CanvasLayer): void {
    this.#layerOverrides = { ...this.#layerOverrides, [layer]: !this.layers[layer] };
    writeStored(this.storage, this.name, 'layers', this.#layerOverrides);
  }

  get sizes(): LayoutSizes {
    return this.#sizes;
  }
  updateLayout(change: Partial<LayoutSizes>): void {
    this.#sizes = { ...this.#sizes, ...change };
    writeStored(this.storage, this.name, 'sizes', this.#sizes);
  }

  /** Whether the dock replaces the canvas. This is not stored, so that a lab always opens with its canvas. */
  get isDockMaximised(): boolean {
    return this.#isDockMaximised && this.#sizes.dockShown;
  }
  maximiseDock(isMaximised: boolean): void {
    this.#isDockMaximised = isMaximised;
    this.updateLayout({ dockShown: true });
  }
}

/** The Svelte context with the open lab's state. lab.svelte sets it, and its descendants call `getLab()`. */
export const [getLab, setLab] = createContext<LabState>();
