import type { DatabaseView } from '../../../shared/model/database.ts';
import type { EntitiesView } from '../../../shared/model/entity.ts';
import type { TunnelView } from '../../../shared/model/lab-network.ts';
import type { LogicalView } from '../../../shared/model/logical-view.ts';
import type { MemberView } from '../../../shared/model/member-view.ts';
import type { Millis, Observed } from '../../../shared/model/observed.ts';
import type { Warning } from '../../../shared/model/warning.ts';
import type { LogicalNetwork } from '../../../shared/network/network.ts';
import type { LabRequest } from '../../../shared/model/request.ts';
import type { KnownLinks } from '../../../shared/verdict/known-links.ts';
import type { FoundNode } from '../../engines/found-resources.ts';
import type { NodeAccess } from '../../engines/node-access.ts';
import type { DiskFaults } from '../../../shared/model/disk.ts';

/** What an observer knows about a lab. Together with the engine's labels it makes a LabView. */
export interface Observations {
  readonly databases: readonly DatabaseView[];
  /** Absent if the product has no list of members. */
  readonly members?: readonly MemberView[];
  readonly tunnels?: readonly TunnelView[];
  /** Absent or null if the product has no logical network of its own. */
  readonly logical?: LogicalView | null;
  /** The complete logical network. It is the same object until it changes. */
  readonly network?: LogicalNetwork | undefined;
  /** What the cluster stores or runs. Absent or null while that is unknown, and if it is not observed. */
  readonly entities?: EntitiesView | null;
  /** By node: its services as the product lists them, and whether it responds. */
  readonly services: ReadonlyMap<string, readonly string[]>;
  readonly answers: ReadonlyMap<string, Observed>;
  /** By node and program: the version that it reports, if it does. */
  readonly versions?: ReadonlyMap<string, Readonly<Record<string, string | null | undefined>>>;
  /** By node: the faults that its disk has now. */
  readonly disks?: ReadonlyMap<string, DiskFaults>;
  /** Nodes that belong to the cluster although they have no database server, e.g. a chassis. */
  readonly clients?: readonly string[];
  /** Members that no list of voters has, e.g. a learner. */
  readonly otherMembers?: readonly string[];
  /**
   * Unresponsive nodes that may be members, while the product's list cannot be read. They get a member's warnings and
   * repairs.
   */
  readonly possibleMembers?: readonly string[];
  /** Members that are not completely set up; absent if this is not observed. */
  readonly unfinished?: ReadonlySet<string>;
  readonly warnings: readonly Warning[];
  /** See `LabView.config`. */
  readonly config?: Readonly<Record<string, string>>;
}

export interface ObserveContext {
  readonly request: LabRequest;
  readonly engine: NodeAccess;
  /** Called immediately after every change. */
  readonly onChange: () => void;
  readonly now: () => Millis;
  /** Returns the current link faults. `Observer.nodes` is called after each change. Missing if there are never any. */
  readonly links?: () => KnownLinks;
}

/** Observes one lab: keeps connections to its servers open, or polls them, and reports what they say. */
export interface Observer {
  /** Opens and closes sources for the current nodes. Called first, and after each event of the engine. */
  nodes(nodes: readonly FoundNode[]): void;
  current(): Observations;
  /** True once every source of the running nodes has responded, or is known not to exist or not to respond. */
  settled(): boolean;
  /**
   * True while a problem has not persisted long enough for a warning, or is still being measured: then the warning may
   * follow soon.
   */
  awaitsWarnings?(): boolean;
  close(): void;
}
