import { createContext } from 'svelte';
import type { WireError } from '../../shared/errors.ts';
import { overviewOf, type LinkOverview } from '../../shared/links/overview.ts';
import type { LabEvent } from '../../shared/model/event.ts';
import { followLab } from '../../shared/rpc/follow-lab.ts';
import type { LabView } from '../../shared/model/lab.ts';
import type { NodeLines } from '../../shared/node-lines.ts';
import type { LabRecipe, RecipeCard } from '../../shared/model/recipe-card.ts';
import type { Client } from '../../shared/rpc/client.ts';
import { seconds, tenths } from '../lib/clock.svelte.ts';
import { cardsOf, noCards, type Card } from './canvas/card.ts';
import { defaultLayers, type Layer } from './canvas/layers.ts';
import { linksOf, type ReplicationLink } from './canvas/replication/links.ts';
import { Past } from './past.svelte.ts';
import { sharedParts } from './shared-parts.ts';
import { keepStored, layersSchema, readStored, sizesSchema } from './stored.ts';

/** The views of the canvas. Only labs with OVN have the second one. */
export type CanvasView = 'cluster' | 'network';

const noFaults: LinkOverview = { all: [], sides: null, others: [] };

/** In CSS pixels. Null for the default size. */
interface Sizes {
  readonly side: number | null;
  /** Width of a walkthrough. */
  readonly steps: number | null;
  readonly dock: number | null;
  readonly dockShown: boolean;
}

/**
 * The shared state of a lab's screen: the observed lab, the selection and the sizes. `view` and `cards` are what is
 * shown, which may be a past view. `live` is always the present, and is what actions use.
 */
export class LabState {
  #live = $state.raw<LabView | null>(null);
  #recipe = $state.raw<LabRecipe | null>(null);
  /** The recipe and version that `#recipe` follows. */
  #followed: { readonly version: string; readonly stop: () => void } | null = null;
  #events = $state.raw<readonly LabEvent[]>([]);
  #nodeLines = $state.raw<NodeLines | null>(null);
  /** The engine's command for which `#nodeLines` were asked. Null if they have to be asked again. */
  #linesAsked: Pick<LabView, 'cli'> | null = null;
  #cards: ReadonlyMap<string, Card> = noCards;
  readonly #shownCards = $derived.by(() => {
    this.#cards = this.view === null ? noCards : cardsOf(this.view, this.#cards);
    return this.#cards;
  });
  readonly #links = $derived.by(() => (this.view === null ? [] : linksOf(this.view)));
  #faults = noFaults;
  readonly #shownFaults = $derived.by(() => {
    this.#faults = this.view === null ? noFaults : sharedParts(this.#faults, overviewOf(this.view));
    return this.#faults;
  });
  #end = $state.raw<{ readonly error: WireError | null } | null>(null);
  #nodes = $state.raw<readonly string[]>([]);
  #database = $state.raw<string | null>(null);
  #link = $state.raw<string | null>(null);
  #object = $state.raw<string | null>(null);
  #entity = $state.raw<string | null>(null);
  #isWhole = $state(false);
  #canvas = $state.raw<CanvasView>('cluster');
  /** The layers that the user has turned on or off. */
  #layers = $state.raw<Partial<Record<Layer, boolean>>>({});
  readonly #shownLayers = $derived.by(() => ({ ...defaultLayers(this.#live), ...this.#layers }));
  #sizes = $state.raw<Sizes>({
    side: null,
    steps: null,
    dock: null,
    dockShown: true,
  });
  #isDockMaximised = $state(false);
  /** Milliseconds by which the backend's clock is ahead of this page's. */
  #skew = 0;
  readonly past: Past;

  constructor(
    readonly client: Client,
    readonly name: string,
    private readonly storage: Storage,
    private readonly recipeOf: (kind: string) => RecipeCard | undefined,
  ) {
    this.past = new Past(client, name);
    this.#layers = readStored(storage, name, 'layers', layersSchema) ?? this.#layers;
    this.#sizes = readStored(storage, name, 'sizes', sizesSchema) ?? this.#sizes;
  }

  /** Starts watching the lab. Returns a function that stops it. */
  watch(): () => void {
    const undo = [
      followLab(
        this.client,
        this.name,
        (view) => this.#take(view),
        (error) => (this.#end = { error }),
        { boundPortsOnly: true },
      ),
      this.client.subscribe('events', { lab: this.name }, (batch) => this.#record(batch)),
      () => this.#followed?.stop(),
    ];
    return () => undo.forEach((stop) => stop());
  }

  #take(next: LabView): void {
    const view = this.#live === null ? next : sharedParts(this.#live, next);
    this.#skew = view.at - Date.now();
    this.#end = null;
    this.#live = view;
    this.#followRecipe(view);
    if (this.#linesAsked === null || this.#linesAsked.cli !== view.cli) void this.#askLines(view);
    const present = this.#nodes.filter((name) => view.nodes.some((node) => node.name === name));
    if (present.length !== this.#nodes.length) this.#nodes = present;
  }

  /** A restore, or a new lab with the same name, can bring another version. */
  #followRecipe({ request }: LabView): void {
    const version = `${request.recipe} ${request.recipeVersion ?? ''}`;
    if (version === this.#followed?.version) return;
    this.#followed?.stop();
    this.#recipe = null;
    const stop = this.client.subscribe(
      'labRecipe',
      { lab: this.name },
      (recipe) => (this.#recipe = recipe),
      // The next view asks again.
      () => (this.#followed = null),
    );
    this.#followed = { version, stop };
  }

  async #askLines(asked: Pick<LabView, 'cli'>): Promise<void> {
    this.#linesAsked = asked;
    this.#nodeLines = null;
    // It fails while the engine does not respond, which the view shows.
    const lines = await this.client.call('lab.nodeLines', { lab: this.name }).catch(() => null);
    if (this.#linesAsked !== asked) return;
    this.#nodeLines = lines;
    if (lines === null) this.#linesAsked = null;
  }

  /** After a reconnect, the backend sends all events again from the first one. */
  #record(batch: readonly LabEvent[]): void {
    const first = batch[0];
    const again = first !== undefined && this.#events[0]?.timestamp === first.timestamp;
    this.#events = again ? batch : [...this.#events, ...batch];
  }

  /** The view that is shown. Null before the first one, and for a time that was not recorded. */
  get view(): LabView | null {
    return this.past.shown === null ? this.#live : this.past.view;
  }
  /** The newest view, even if a past one is shown. */
  get live(): LabView | null {
    return this.#live;
  }
  /** What a user would type for actions on nodes. Null while the lab's engine has not said it. */
  get nodeLines(): NodeLines | null {
    return this.#nodeLines;
  }
  get events(): readonly LabEvent[] {
    return this.#events;
  }
  get cards(): ReadonlyMap<string, Card> {
    return this.#shownCards;
  }
  get links(): readonly ReplicationLink[] {
    return this.#links;
  }
  /** The bad links and the partition of the shown view. */
  get faults(): LinkOverview {
    return this.#shownFaults;
  }
  /** Set when the lab was destroyed, or if there is none with this name. */
  get end(): { readonly error: WireError | null } | null {
    return this.#end;
  }
  /** The version that this lab has. Until the backend responds, that of the list if it is the same. */
  get recipe(): RecipeCard | undefined {
    if (this.#recipe !== null) return this.#recipe.card ?? undefined;
    const request = this.#live?.request;
    const listed = request === undefined ? undefined : this.recipeOf(request.recipe);
    return listed?.version?.hash === request?.recipeVersion ? listed : undefined;
  }
  /** Why the recipe cannot be read, and whether new labs would get another one. */
  get recipeNotes(): Omit<LabRecipe, 'card'> {
    return this.#recipe ?? {};
  }

  /** The time of the shown view by the backend's clock. While live, it changes ten times a second. */
  get nowFine(): number {
    return this.past.shown ?? tenths.now + this.#skew;
  }
  /** The time of the shown view by the backend's clock. While live, it changes once a second. */
  get now(): number {
    return this.past.shown ?? this.present;
  }
  /** The present by the backend's clock. It changes once a second. */
  get present(): number {
    return seconds.now + this.#skew;
  }

  /** Names of the selected nodes, in the order of their selection. */
  get nodes(): readonly string[] {
    return this.#nodes;
  }
  /** The selected node. Null if there is none or several. */
  get node(): string | null {
    return this.#nodes.length === 1 ? (this.#nodes[0] ?? null) : null;
  }
  get database(): string | null {
    return this.#database;
  }
  /** Key of the selected tunnel or replication link. */
  get link(): string | null {
    return this.#link;
  }
  /** Id of the selected switch, router or port. */
  get object(): string | null {
    return this.#object;
  }
  /** Key of the selected instance, pool or the like. */
  get entity(): string | null {
    return this.#entity;
  }
  /** Whether anything is selected, or the lab as a whole. The side panel is open then. */
  get hasSelection(): boolean {
    return this.#isWhole || this.#hasPart;
  }
  /** Whether the side panel describes the lab. */
  get isWhole(): boolean {
    return this.#isWhole && !this.#hasPart;
  }
  get #hasPart(): boolean {
    return this.#nodes.length > 0 || (this.#database ?? this.#link ?? this.#object ?? this.#entity) !== null;
  }

  /** Selects the lab as a whole, or nothing at all. */
  selectWhole(isSelected: boolean): void {
    this.selectDatabase(null);
    this.#isWhole = isSelected;
  }

  selectNodes(names: readonly string[]): void {
    this.#nodes = names;
    this.#link = null;
    this.#object = null;
    this.#entity = null;
  }
  /** Selects only this node, or with `add` adds it to the selection or removes it. */
  selectNode(name: string, add = false): void {
    const others = this.#nodes.filter((other) => other !== name);
    this.selectNodes(!add ? [name] : others.length < this.#nodes.length ? others : [...others, name]);
  }
  /** Selects a database, and with `node` its copy on that node. */
  selectDatabase(id: string | null, node: string | null = null): void {
    this.#database = id;
    this.selectNodes(node === null ? [] : [node]);
  }
  /** Selects two nodes, and so shows the link between them. */
  selectPair(from: string, to: string): void {
    this.selectDatabase(null);
    this.selectNodes([from, to]);
  }
  /** Whether exactly these two nodes are selected. */
  isPair(from: string, to: string): boolean {
    return this.#nodes.length === 2 && this.#nodes.includes(from) && this.#nodes.includes(to);
  }
  selectLink(key: string): void {
    this.selectDatabase(null);
    this.#link = key;
  }
  selectObject(id: string): void {
    this.selectDatabase(null);
    this.#object = id;
  }
  selectEntity(key: string): void {
    this.selectDatabase(null);
    this.#entity = key;
  }
  /**
   * Clears the selected nodes, link or object, or else the selected database, or else the lab. Returns false if nothing
   * was selected.
   */
  deselect(): boolean {
    if (this.#nodes.length > 0 || (this.#link ?? this.#object ?? this.#entity) !== null) {
      this.selectNodes([]);
      return true;
    }
    const had = this.hasSelection;
    if (this.#database === null) this.#isWhole = false;
    this.#database = null;
    return had;
  }

  get canvas(): CanvasView {
    return this.#canvas;
  }
  /** What the other view does not show is deselected. */
  showCanvas(view: CanvasView): void {
    if (view === 'cluster') this.#object = null;
    this.#canvas = view;
  }

  get layers(): Readonly<Record<Layer, boolean>> {
    return this.#shownLayers;
  }
  toggleLayer(layer: Layer): void {
    this.#layers = { ...this.#layers, [layer]: !this.layers[layer] };
    keepStored(this.storage, this.name, 'layers', this.#layers);
  }

  get sizes(): Sizes {
    return this.#sizes;
  }
  resize(change: Partial<Sizes>): void {
    this.#sizes = { ...this.#sizes, ...change };
    keepStored(this.storage, this.name, 'sizes', this.#sizes);
  }

  /** Whether the dock has the place of the canvas. Not stored, so that a lab always opens with its canvas. */
  get isDockMaximised(): boolean {
    return this.#isDockMaximised && this.#sizes.dockShown;
  }
  maximiseDock(isMaximised: boolean): void {
    this.#isDockMaximised = isMaximised;
    this.resize({ dockShown: true });
  }
}

/** lab.svelte sets it, and the components below it call `getLab()`. */
export const [getLab, setLab] = createContext<LabState>();
