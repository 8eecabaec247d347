import type { Millis } from '../../../shared/model/observed.ts';
import type { LabRequest } from '../../../shared/model/request.ts';
import type { KnownLinks } from '../../../shared/verdict/known-links.ts';
import type { FoundNode } from '../../engines/found.ts';
import type { NodeAccess } from '../../engines/node-access.ts';
import type { NodeSockets } from '../../engines/nodes/node-sockets.ts';
import type { LabNodes } from './lab-nodes.ts';
import type { Lasts } from './lasting.ts';
import type { NodeSources, WatchedNode } from './node-sources.ts';
import type { Observations } from './observer.ts';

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

export type OpenSource<S> = (options: SourceOptions, node: WatchedNode) => S;
export type NodeFilter = (node: FoundNode) => boolean;

/** A lab while it is observed, as the watch of a product sees it. */
export interface ObservedLab {
  readonly request: LabRequest;
  readonly engine: NodeAccess;
  readonly nodes: LabNodes;
  /**
   * The verdict gets them anyway (`markLinks`). A watch only needs them for what is not a database, and for its own
   * judgements.
   */
  readonly links: KnownLinks;
  readonly now: () => Millis;
  /**
   * Milliseconds since all sources had their first result, and 0 until then. In a large lab, that can be seconds after
   * it was opened.
   */
  readonly settledFor: () => number;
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
