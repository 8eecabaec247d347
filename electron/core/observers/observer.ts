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
import type { WorkloadsView } from '../../../shared/model/workloads.ts';
import type { Pace } from '../../lib/pace.ts';

/** What an observer knows about a lab. Together with the engine's labels it makes a LabView. */
export interface Observations {
  readonly databases: readonly DatabaseView[];
  /** Absent if the product has no list of members. */
  readonly members?: readonly MemberView[];
  readonly tunnels?: readonly TunnelView[];
  /** A summary of the logical network. Absent or null if the product has no logical network of its own. */
  readonly logical?: LogicalView | null;
  /** The complete logical network. It is the same object until it changes. */
  readonly network?: LogicalNetwork | undefined;
  /** What the cluster stores or runs. Absent or null while that is unknown, and if it is not observed. */
  readonly entities?: EntitiesView | null;
  /** Absent if the recipe observes no instances, and while they are unknown. */
  readonly workloads?: WorkloadsView;
  /** By node: its services as the product lists them. */
  readonly services: ReadonlyMap<string, readonly string[]>;
  /** By node: whether it responds. */
  readonly answers: ReadonlyMap<string, Observed>;
  /** By node and program: the version that it reports, if it does. */
  readonly versions?: ReadonlyMap<string, Readonly<Record<string, string | null | undefined>>>;
  /** By node: its zone according to the product, or `noZone`. It takes precedence over the node's label. */
  readonly zones?: ReadonlyMap<string, string>;
  /** By node: the faults that its disk has now. */
  readonly disks?: ReadonlyMap<string, DiskFaults>;
  /** Nodes that belong to the cluster although they have no database server, e.g. a chassis. */
  readonly nodesWithoutServer?: readonly string[];
  /** Members that are in no list of voters, e.g. a learner. */
  readonly otherMembers?: readonly string[];
  /**
   * Unresponsive nodes that may be members, while the product's list of members cannot be read. They get the same
   * warnings and remedies as members.
   */
  readonly possibleMembers?: readonly string[];
  /** Members that are not completely set up; absent if this is not observed. */
  readonly unfinishedMembers?: ReadonlySet<string>;
  readonly warnings: readonly Warning[];
  /**
   * The warnings that will follow if their conditions last. The observer finds those that a watch times by
   * `hasPersisted`, so a watch only lists those that it delays by other means.
   */
  readonly unconfirmed?: readonly Warning[];
  /** The current settings of the whole cluster, under the product's names, e.g. `cluster.max_voters`. */
  readonly config?: Readonly<Record<string, string>>;
}

export interface ObserveContext {
  readonly request: LabRequest;
  readonly engine: NodeAccess;
  /** Called immediately after every change. */
  readonly onChange: () => void;
  readonly now: () => Millis;
  /**
   * Returns the current link faults. When they change, `Observer.updateNodes` is called. Missing if the lab never has
   * any.
   */
  readonly getLinks?: () => KnownLinks;
  /** See `ObservedLab.isFormed`. Missing if the lab always is. */
  readonly isFormed?: () => boolean;
  /** Missing if the lab is always polled at the full pace. */
  readonly pace?: Pace;
}

/** Observes one lab: keeps connections to its servers open, or polls them, and reports what they say. */
export interface Observer {
  /**
   * Opens and closes sources to match the current nodes. Called before the other methods, and after each event of the
   * engine.
   */
  updateNodes(nodes: readonly FoundNode[]): void;
  current(): Observations;
  /** True once every source of the running nodes has responded, or is known not to exist or not to respond. */
  isSettled(): boolean;
  /** True if a warning may follow soon, because a problem has not persisted long enough or is still being measured. */
  awaitsWarnings?(): boolean;
  close(): void;
}
