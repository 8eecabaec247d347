import type { LinkState } from '../../shared/model/link.ts';
import type { NodeState } from '../../shared/model/node.ts';
import type { Millis } from '../../shared/model/observed.ts';

/** A node as its engine reports it, with its state, labels and network attachments. */
export interface FoundNode {
  readonly id: string;
  /** The name of the container or virtual machine in the engine. */
  readonly name: string;
  readonly lab: string;
  /** The node's name within its lab, e.g. `node-1`. */
  readonly node: string;
  readonly state: NodeState;
  /** When this state began. Null if the engine does not report it. */
  readonly since: Millis | null;
  /** When a stopped node was last started. Only set if its engine does not know when it stopped. */
  readonly lastStartedAt?: Millis | null;
  readonly exitCode: number | null;
  /**
   * Set if the node is stopped, and its engine was restarted since it last ran. Docker and Podman only set it in the
   * listing of a stopped lab.
   */
  readonly restart?: EngineRestart | undefined;
  readonly createdAt: Millis;
  readonly memoryMiB: number;
  readonly labels: Readonly<Record<string, string>>;
  /** The `EngineTraits.timeoutFactor` of the node's engine, by which observers scale their timeouts. Default 1. */
  readonly timeoutFactor?: number;
  /** The engine target that the node runs on. Only set while several engines are in use. */
  readonly place?: TargetInUse;
  /** The member of an Incus or LXD cluster that hosts the node, e.g. `m2`. Absent if the engine is a single machine. */
  readonly host?: string;
  /** The networks that the node is attached to and its address in each, even while it is stopped. */
  readonly attachedNetworks: readonly { readonly network: string; readonly address: string }[];
  /** The MAC address of the node's interface in each network. Only set for running containers. */
  readonly macs?: Readonly<Record<string, string>>;
}

/** A restart of an engine, as it concerns one stopped node. */
export interface EngineRestart {
  /** What was restarted, for the start of a sentence, e.g. `Docker`. */
  readonly subject: string;
  /** Whether the node is known to have run until then. If not, it exited earlier, perhaps as the engine shut down. */
  readonly hasStoppedNode: boolean;
  /** Set if the engine does not tell whether it shut such a node down or found it dead. */
  readonly mayHaveShutNodeDown?: true;
}

/** The engine target on which a lab runs. */
export interface TargetInUse {
  /** `EngineTarget.name`, e.g. `podman`. */
  readonly name: string;
  /** The engine's command-line program (`EngineTraits.cli`); null while the engine does not respond. */
  readonly cli: string | null;
}

/** A network of a lab as its engine reports it. */
export interface FoundNetwork {
  readonly id: string;
  readonly name: string;
  readonly lab: string;
  readonly subnet: string;
  /** The `NetworkSpec.internal` that it was created with. Absent if its engine does not keep that, as on Incus. */
  readonly internal?: boolean;
  readonly labels: Readonly<Record<string, string>>;
  /** The link faults (see `EngineLinks`) that are in effect between nodes. Absent if there are none. */
  readonly links?: readonly LinkState[];
  /** The client nodes (see `EngineClients`) in this network. Absent if there are none. */
  readonly clients?: readonly FoundNode[];
  /** The link faults that have one of `clients` at an end. */
  readonly clientLinks?: readonly LinkState[];
  /** The engine target that the network is on. Only set while several engines are in use. */
  readonly place?: TargetInUse;
}

/** The nodes and networks that a listing returned. */
export interface FoundResources {
  readonly nodes: readonly FoundNode[];
  readonly networks: readonly FoundNetwork[];
  /** One message for each engine that could not be queried, so that it is not mistaken for an empty one. */
  readonly listingErrors: readonly string[];
}

/** A change to a node or network, as reported by its engine. */
export interface EngineEvent {
  readonly at: Millis;
  readonly kind: 'node' | 'network';
  /**
   * One of `create`, `start`, `die`, `kill`, `stop`, `pause`, `unpause`, `destroy`, `oom`, or:
   * - `connect`, `disconnect` (kind `node`): also emitted each time the node starts and exits.
   * - `unreachable`, `reachable`: the host of a node was lost or is back.
   * - `links` (kind `network`): the lab's link faults or client nodes may have changed; `name` and `id` can be those
   *   of a sidecar.
   * Podman reports no `stop`, and no `create` or `destroy` for networks.
   */
  readonly action: string;
  readonly lab: string;
  /** The node's name within its lab, or the network's name in the engine. */
  readonly name: string;
  readonly id: string;
  readonly exitCode: number | null;
}

/** An image that Quorate built. */
export interface FoundImage {
  /** E.g. `quorate/ovn:3f2a9c81`. */
  readonly tag: string;
  /**
   * The names of all containers and snapshots based on the image, running or not, including those that Quorate did not
   * create.
   */
  readonly usedBy: readonly string[];
}

/** Identifies a snapshot. */
export interface SnapshotId {
  readonly lab: string;
  /** Unique in its lab. */
  readonly name: string;
}

/** An operation that moves data between a lab and a snapshot. */
export type SnapshotOperation = 'take' | 'restore';

/** A snapshot as the engine stores it. */
export interface FoundSnapshot extends SnapshotId {
  /** The description of the lab that was passed to `snapshots.begin`; null if only parts of the snapshot are left. */
  readonly record: string | null;
  /**
   * The saved nodes, with the disk space that each uses. Volumes that were not measured are not included in `bytes`.
   */
  readonly savedNodes: readonly {
    readonly node: string;
    readonly bytes: number;
    readonly hasUnmeasuredVolumes?: true;
  }[];
  /** The operation that has started and not finished. */
  readonly operationInProgress: SnapshotOperation | null;
}
