import type { LinkState } from '../../shared/model/link.ts';
import type { NodeState } from '../../shared/model/node.ts';
import type { Millis } from '../../shared/model/observed.ts';

export interface FoundNode {
  readonly id: string;
  readonly name: string;
  readonly lab: string;
  readonly node: string;
  readonly state: NodeState;
  readonly since: Millis | null;
  /** Of a stopped node, if its engine does not know `since`. */
  readonly lastStartedAt?: Millis | null;
  readonly exitCode: number | null;
  readonly createdAt: Millis;
  readonly memoryMiB: number;
  readonly labels: Readonly<Record<string, string>>;
  /** `EngineTraits.timeoutFactor` of its engine, for those who watch the node. Default 1. */
  readonly timeoutFactor?: number;
  /** Only set while several engines are in use. */
  readonly place?: TargetInUse;
  /** The member of a cluster that it runs on, e.g. `m2`. Missing if the engine is a single machine. */
  readonly host?: string;
  /** Its current networks and its address in each, also while it is stopped. */
  readonly attached: readonly { readonly network: string; readonly address: string }[];
  /** The Ethernet address of its interface in each network. Only containers that run have this. */
  readonly macs?: Readonly<Record<string, string>>;
}

/** Where a lab runs. */
export interface TargetInUse {
  /** `EngineTarget.name`, e.g. `podman`. */
  readonly name: string;
  /** `EngineTraits.cli`; null while its engine does not respond. */
  readonly cli: string | null;
}

export interface FoundNetwork {
  readonly id: string;
  readonly name: string;
  readonly lab: string;
  readonly subnet: string;
  readonly labels: Readonly<Record<string, string>>;
  /** The faults of `EngineLinks` that act now. Missing if there are none. */
  readonly links?: readonly LinkState[];
  /** See `FoundNode.place`. */
  readonly place?: TargetInUse;
}

/**
 * The result of a listing. `missing` says why an engine could not be asked, since an unreachable engine is not an empty
 * one.
 */
export interface Found {
  readonly nodes: readonly FoundNode[];
  readonly networks: readonly FoundNetwork[];
  readonly missing: readonly string[];
}

export interface EngineEvent {
  readonly at: Millis;
  readonly kind: 'node' | 'network';
  /**
   * `create` `start` `die` `kill` `stop` `pause` `unpause` `destroy` `oom` `connect` `disconnect`. The last two are
   * events of the node (kind `node`) and also occur each time it starts and ends. `unreachable` and `reachable`: the
   * host of a node was lost or is back. `links` (kind `network`): the faults of the lab may have changed; `name` and
   * `id` can be those of a sidecar. Podman reports no `stop`, and no `create` or `destroy` of networks.
   */
  readonly action: string;
  readonly lab: string;
  /** Short node name, or full network name. */
  readonly name: string;
  readonly id: string;
  readonly exitCode: number | null;
}

/** An image that Quorate built. */
export interface FoundImage {
  /** E.g. `quorate/ovn:3f2a9c81`. */
  readonly tag: string;
  /** Names of all containers and snapshots based on it, running or not, also those that Quorate did not create. */
  readonly usedBy: readonly string[];
}

export interface SnapshotId {
  readonly lab: string;
  /** Unique in its lab. */
  readonly name: string;
}

/** An operation that moves data between a lab and a snapshot. */
export type SnapshotWork = 'take' | 'restore';

/** A snapshot as the engine holds it. */
export interface FoundSnapshot extends SnapshotId {
  /** The text passed to `snapshots.begin`; null if only parts of the snapshot are left. */
  readonly record: string | null;
  /** Saved nodes, with the disk space that each one uses. With `unmeasured`, their volumes use more than that. */
  readonly saved: readonly { readonly node: string; readonly bytes: number; readonly unmeasured?: true }[];
  /** The operation that has started and not finished. */
  readonly underWay: SnapshotWork | null;
}
