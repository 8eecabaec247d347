import type { Millis } from '../../../shared/model/observed.ts';
import type { LabRequest } from '../../../shared/model/request.ts';
import type { KnownLinks } from '../../../shared/verdict/known-links.ts';
import type { FoundNode } from '../../engines/found-resources.ts';
import type { NodeAccess } from '../../engines/node-access.ts';
import type { NodeSockets } from '../../engines/nodes/node-sockets.ts';
import type { LabNodes } from './lab-nodes.ts';
import type { HasPersisted } from './problem-debouncer.ts';
import type { NodeSources, WatchedNode } from './node-sources.ts';
import type { Observations } from './observer.ts';
import type { Pace } from '../../lib/pace.ts';

/**
 * A component of an observer, e.g. a poller or a probe, which lives as long as the lab is observed. All its members are
 * optional.
 */
export interface ObserverPart {
  /**
   * Called with each new list of nodes from the engine. The observer reports a change only after it has called all
   * parts.
   */
  follow?(nodes: readonly WatchedNode[]): void;
  /** Called after the observations have changed, before the observer reports that. */
  reactToChange?(): void;
  /** False while the first responses are outstanding. Plans and `inspect` wait until it is true. */
  readonly settled?: boolean;
  /** True while the part has seen a problem that may soon become a warning. */
  readonly waiting?: boolean;
  /** True while such a problem has lasted long enough to be shown as not yet confirmed. */
  readonly hasSuspects?: boolean;
  close?(): void;
}

/** A watch: the product-specific part of an observer, which turns what its sources have read into observations. */
export interface ProductWatch extends ObserverPart {
  /**
   * Returns the current observations.
   * @param hasPersisted tells whether a problem has lasted long enough to count. Pass it every current problem on each
   *   call, since a problem that is left out counts as over.
   */
  getObservations(hasPersisted: HasPersisted): Observations;
}

/** Opens the sources of a product, and returns its watch. */
export type OpenWatch = (lab: ObservedLab) => ProductWatch;

/** A source of status (a poller or a connection) in one node, for one start of that node. */
export interface ObserverSource {
  /** True until the initial poll has finished. */
  readonly asking: boolean;
  readonly settled: boolean;
  setPaused(isPaused: boolean): void;
  close(): void;
}

/** What a source gets from the lab. */
export interface SourceOptions {
  readonly node: string;
  readonly sockets: NodeSockets;
  readonly now: () => Millis;
  readonly onChange: () => void;
}

export type OpenSource<S> = (options: SourceOptions, node: WatchedNode) => S;
export type NodeFilter = (node: FoundNode) => boolean;

/** The services that an observer provides to a product's watch. */
export interface ObservedLab {
  readonly request: LabRequest;
  readonly engine: NodeAccess;
  readonly nodes: LabNodes;
  /**
   * The known link faults. The headline already takes their effect on databases into account, so a watch only needs
   * them for other things, such as tunnels.
   */
  readonly links: KnownLinks;
  /**
   * False while the user forms the cluster. What the recipe's steps create, such as roles, may be missing until then.
   */
  readonly isFormed: boolean;
  readonly now: () => Millis;
  /** Schedules every routine poll, so that a lab on Home costs little. The nodes' sockets have the same pace. */
  readonly pace: Pace;
  /**
   * Returns the milliseconds since the last source got its first result, and 0 until then. In a large lab, that result
   * can come seconds after observation began.
   */
  readonly getSettledMs: () => number;
  /**
   * Returns a node's sockets, which all its sources share, including those of nested watches.
   * @param id the engine's id of the node
   */
  readonly getSockets: (id: string) => NodeSockets;
  /** Reports that the observations have changed. */
  readonly reportChange: () => void;
  /**
   * Reports a response that equals the last one. Only timestamps change, so many of these are batched into one view.
   */
  readonly reportUnchanged: () => void;
  /**
   * Registers a part with the observer. Parts are called in the order in which they were added, and the watch is called
   * last.
   */
  addPart<P extends ObserverPart>(part: P): P;
  /**
   * Maintains one source on each node, or on the nodes that `nodeFilter` accepts. A source is opened when its node
   * starts, and paused while its node is paused. The observer is not settled until every source has a first result.
   */
  openSources<S extends ObserverSource>(open: OpenSource<S>, nodeFilter?: NodeFilter): NodeSources<S>;
  /**
   * Observes another product in the same lab, on all nodes or on those that `nodeFilter` accepts.
   * @returns a function that returns the other product's current observations
   */
  nestWatch(open: OpenWatch, nodeFilter?: NodeFilter): () => Observations;
}
