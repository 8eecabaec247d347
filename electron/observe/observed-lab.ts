import type { Millis } from '../../shared/model/lab.ts';
import type { LabRequest } from '../../shared/model/request.ts';
import { noLinks, type KnownLinks } from '../../shared/verdict/known-links.ts';
import type { FoundNode } from '../engines/found.ts';
import type { NodeAccess } from '../engines/node-access.ts';
import { nodeTimers } from '../lib/node-timers.ts';
import { LabSockets } from '../nodes/lab-sockets.ts';
import type { NodeSockets } from '../nodes/node-sockets.ts';
import { LabNodes } from './lab-nodes.ts';
import { Lasting, type Lasts } from './lasting.ts';
import { NodeSources, watchedNodes, type WatchedNode } from './node-sources.ts';
import type { Observations, ObserveContext, Observer } from './observer.ts';

/** Milliseconds by which a view may lag behind answers that contain nothing new. */
const confirmLag = 1500;

/** Something that lives as long as a lab is observed. It only has the members that it needs. */
export interface Part {
  /** The engine has listed the nodes. Changes are reported after all parts have followed. */
  follow?(nodes: readonly WatchedNode[]): void;
  /** Called after each change, before it is reported. */
  react?(): void;
  /** False while a view lacks answers that are still to come. Plans and `inspect` wait for them. */
  readonly settled?: boolean;
  /** True while a warning may follow soon. */
  readonly waiting?: boolean;
  close?(): void;
}

/** What a product makes of its sources. */
export interface Watch extends Part {
  /** @param lasts for problems that only count if they last. One that is not reported in a call is over. */
  current(lasts: Lasts): Observations;
}

/** Opens the sources of a product. */
export type OpenWatch = (lab: ObservedLab) => Watch;

/** A source in one node, for one start of that node. */
export interface Source {
  /** The first question has not ended. */
  readonly asking: boolean;
  readonly settled: boolean;
  freeze(frozen: boolean): void;
  close(): void;
}

/** What a source gets from the lab. */
export interface SourceOptions {
  readonly node: string;
  readonly sockets: NodeSockets;
  readonly now: () => Millis;
  readonly onChange: () => void;
}

type OpenSource<S> = (options: SourceOptions, node: WatchedNode) => S;
type NodeFilter = (node: FoundNode) => boolean;

/** A lab while it is observed, as the watch of a product sees it. */
export interface ObservedLab {
  readonly request: LabRequest;
  readonly engine: NodeAccess;
  readonly nodes: LabNodes;
  /** The verdict gets them anyway (`markLinks`). A watch only needs them for what is not a database, and for its own judgements. */
  readonly links: KnownLinks;
  readonly now: () => Millis;
  /** All sources of a node share these, also those of nested watches. @param id the engine's id of the node */
  readonly sockets: (id: string) => NodeSockets;
  /** Reports that a view would be different now. */
  readonly changed: () => void;
  /** Reports an answer that equals the last one. Only ages change, so many of these share one view. */
  readonly confirmed: () => void;
  /** Includes a part in the life cycle. Parts are called in the order in which they were added, the watch last. */
  add<P extends Part>(part: P): P;
  /**
   * Keeps one source on each node, or on those that it `includes`: opened at each start, frozen while the node is
   * paused, and waited for.
   */
  sources<S extends Source>(open: OpenSource<S>, includes?: NodeFilter): NodeSources<S>;
  /**
   * Observes another product in the same lab, on all nodes or on those that it `includes`.
   * @returns a function for its current observations
   */
  nest(open: OpenWatch, includes?: NodeFilter): () => Observations;
}

/** Makes the `observe` of a recipe from a watch. */
export function observeWith(open: OpenWatch): (context: ObserveContext) => Observer {
  return (context) => {
    const sockets = new LabSockets(context.engine);
    const cycle = new LifeCycle(context, sockets, open);
    return {
      nodes: (nodes) => {
        sockets.setTimeoutFactors(nodes);
        cycle.follow(nodes);
        sockets.keep(nodes);
      },
      current: () => cycle.current(),
      settled: () => cycle.settled,
      awaitsWarnings: () => cycle.waiting,
      close: () => {
        cycle.close();
        sockets.close();
      },
    };
  };
}

/** The life of one watch and its parts. */
class LifeCycle implements ObservedLab {
  readonly request: LabRequest;
  readonly engine: NodeAccess;
  readonly now: () => Millis;
  readonly nodes = new LabNodes();
  readonly #parts: Part[] = [];
  readonly #lasting: Lasting;
  readonly #watch: Watch;
  /** No change is reported before the first list of nodes, and while parts follow a list. */
  #isQuiet = true;
  #closed = false;
  #stopConfirm: (() => void) | null = null;

  constructor(
    private readonly context: ObserveContext,
    private readonly shared: LabSockets,
    open: OpenWatch,
  ) {
    this.request = context.request;
    this.engine = context.engine;
    this.now = context.now;
    this.#lasting = this.add(new Lasting(this.changed));
    this.#watch = this.add(open(this));
  }

  get links(): KnownLinks {
    return this.context.links?.() ?? noLinks;
  }

  readonly sockets = (id: string): NodeSockets => this.shared.of(id);

  readonly changed = (): void => {
    this.#stopConfirm?.();
    this.#stopConfirm = null;
    if (this.#isQuiet || this.#closed) return;
    for (const part of this.#parts) part.react?.();
    this.context.onChange();
  };

  readonly confirmed = (): void => {
    if (!this.#closed) this.#stopConfirm ??= nodeTimers.after(confirmLag, this.changed);
  };

  add<P extends Part>(part: P): P {
    this.#parts.push(part);
    return part;
  }

  sources<S extends Source>(open: OpenSource<S>, includes: NodeFilter = () => true): NodeSources<S> {
    const { now, changed: onChange } = this;
    const sources = new NodeSources((node) =>
      open({ node: node.name, sockets: this.sockets(node.id), now, onChange }, node),
    );
    this.add({
      follow: () => {
        const nodes = watchedNodes(this.nodes.all.filter(includes));
        sources.set(nodes);
        // An engine that does not respond says nothing about its nodes.
        for (const { name, state } of nodes) if (state !== 'unreachable') sources.of(name)?.freeze(state === 'paused');
      },
      get settled() {
        return sources.nodes.every(({ name, state }) => state !== 'running' || sources.of(name)?.settled !== false);
      },
      close: () => sources.close(),
    });
    return sources;
  }

  nest(open: OpenWatch, includes: NodeFilter = () => true): () => Observations {
    const inner = new LifeCycle({ ...this.context, onChange: this.changed }, this.shared, open);
    this.add({
      follow: () => inner.follow(this.nodes.all.filter(includes)),
      get settled() {
        return inner.settled;
      },
      get waiting() {
        return inner.waiting;
      },
      close: () => inner.close(),
    });
    return () => inner.current();
  }

  follow(nodes: readonly FoundNode[]): void {
    this.nodes.set(nodes);
    const watched = watchedNodes(nodes);
    // Reported as one change, since a view in between would show a node in two states at once.
    this.#isQuiet = true;
    for (const part of this.#parts) part.follow?.(watched);
    this.#isQuiet = false;
    this.changed();
  }

  current(): Observations {
    return this.#lasting.round(this.now(), (lasts) => this.#watch.current(lasts));
  }

  get settled(): boolean {
    return this.#parts.every(({ settled }) => settled !== false);
  }

  get waiting(): boolean {
    return this.#parts.some(({ waiting }) => waiting === true);
  }

  close(): void {
    this.#closed = true;
    this.#stopConfirm?.();
    for (const part of this.#parts) part.close?.();
  }
}
