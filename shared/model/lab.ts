import type { ClientNodeView } from './client-node.ts';
import type { DatabaseView } from './database.ts';
import type { EntitiesView } from './entity.ts';
import type { NodeEvidence, SkippedCheck } from './evidence.ts';
import type { NetworkView, TunnelView } from './lab-network.ts';
import type { LogicalView } from './logical-view.ts';
import type { MemberView } from './member-view.ts';
import type { NodeState, NodeView } from './node.ts';
import type { Millis } from './observed.ts';
import type { LabRequest } from './request.ts';
import type { RecoveryCause, UnconfirmedWarning, Warning } from './warning.ts';
import type { Forming } from './forming.ts';
import type { WorkloadsView } from './workloads.ts';

/**
 * How a program on the user's computer connects to the lab. The commands contain no secret, but may fetch one from a
 * node.
 */
export interface LabConnection {
  /** What the program connects to, e.g. `OVN Northbound`. */
  readonly title: string;
  /** The TCP port in the nodes. */
  readonly port: number;
  /** The command that makes the port reachable on 127.0.0.1. It runs until Ctrl+C. */
  readonly forward: string;
  /** Lines for a POSIX shell, which use that port. */
  readonly commands: readonly string[];
}

/**
 * - `forming`: a run of this backend is changing the lab.
 * - `complete`: every node is a member, or the lab was deployed without a cluster.
 * - `incomplete`: a run was interrupted or has failed. The lab can be finished or destroyed.
 * - `unknown`: the lab has not been observed yet.
 */
export type LabState = 'forming' | 'complete' | 'incomplete' | 'unknown';

/** A snapshot that is being taken. */
export interface SnapshotPause {
  /** The state from which the headline was computed before the snapshot. Null if the lab was not observed then. */
  readonly before: Pick<LabView, 'state' | 'nodes' | 'databases' | 'workloads'> | null;
}

/** A node that has just come back, and has not caught up yet. */
export interface RecoveringNode {
  readonly node: string;
  readonly from: RecoveryCause;
  /** When its fault ended. */
  readonly since: Millis;
  /** When it no longer explains any warning. */
  readonly until: Millis;
}

/** The state of a lab at one moment. `inspect --json` prints it, and the lab screen shows it. */
export interface LabView {
  /** Name of the lab. */
  readonly name: string;
  /** Differs between labs that have had the same name. Missing while the lab has no network. */
  readonly labId?: string;
  readonly request: LabRequest;
  /** E.g. `OVN on Raft`. */
  readonly recipeTitle: string;
  /** When the lab's oldest node was created. Null if there are no nodes. */
  readonly createdAt: Millis | null;
  readonly state: LabState;
  /** The run of this backend that is changing the lab, or null. */
  readonly runId: string | null;
  /** Whether observers are running. A lab is only observed while something watches it. */
  readonly observed: boolean;
  /** The containers or virtual machines, according to the engine. */
  readonly nodes: readonly NodeView[];
  /** The containers of `quorate run`. Missing if there are none. */
  readonly clients?: readonly ClientNodeView[];
  /** The networks between the nodes. */
  readonly networks: readonly NetworkView[];
  readonly tunnels: readonly TunnelView[];
  readonly members: readonly MemberView[];
  /** Each replicated database, with its replicas. */
  readonly databases: readonly DatabaseView[];
  /** OVN's logical network. Its lists are empty for other products. */
  readonly logical: LogicalView;
  /** The product's objects, e.g. instances or resources. Null if the product has none. */
  readonly entities: EntitiesView | null;
  /** The instances that run on the nodes, with their traffic. Missing if the recipe does not observe any. */
  readonly workloads?: WorkloadsView;
  /**
   * The current settings of the whole cluster, in the product's words, e.g. `cluster.max_voters`. Missing if the
   * product has none, or they are unknown.
   */
  readonly config?: Readonly<Record<string, string>>;
  /** How to connect from the user's computer. Missing if the recipe does not say, or no member runs. */
  readonly connections?: readonly LabConnection[];
  readonly warnings: readonly Warning[];
  /** What is new in the logs and files of nodes, those in trouble first. Missing if there is nothing to show. */
  readonly evidence?: readonly NodeEvidence[];
  /**
   * Set if some checks had not finished when `inspect` timed out, so a warning may be missing. The headline is not
   * green then.
   */
  readonly unsettled?: true;
  /**
   * Set during a challenge, which hides everything that the product reports. The view then only has what the engine
   * knows.
   */
  readonly concealed?: true;
  /**
   * Set from the moment that a snapshot pauses the nodes until they respond again. `warnings` are then those from
   * before the snapshot.
   */
  readonly saving?: SnapshotPause;
  /** Set while the user forms the cluster, or joins a node, step by step. */
  readonly forming?: Forming;
  /** The checks that could not run. Missing if there are none. */
  readonly unchecked?: readonly SkippedCheck[];
  /** The conditions that are still being timed, and that no known fault explains. Missing if there are none. */
  readonly unconfirmed?: readonly UnconfirmedWarning[];
  /** Missing if there are none. The warnings that they explain have `recoversFrom`. */
  readonly recovering?: readonly RecoveringNode[];
  /** The keys (see `getRemedyKey`) of the repairs that have just failed. Missing if there are none. */
  readonly failedRepairs?: readonly string[];
  /** When this view was made. */
  readonly at: Millis;
  /** The engine target on which the lab runs, e.g. `podman`. Only set while several engines are in use. */
  readonly place?: string;
  /**
   * The command-line client for that engine target, e.g. `docker --context far`. Null while the engine does not
   * respond.
   */
  readonly cli?: string | null;
}

/**
 * A lab as it was at a moment. The nodes' `usage` and the replicas' `index` and `log` are null, because these values
 * change all the time.
 */
export interface PastView {
  /** Null if the lab was not observed at that moment, or the view was already deleted. */
  readonly view: LabView | null;
  /** When this view was recorded. Null if the moment is before the first recorded view. */
  readonly from: Millis | null;
  /** When the next view was recorded, or the current time. */
  readonly until: Millis;
}

/** A lab in a list. */
export interface LabSummary {
  readonly name: string;
  /** See {@link LabView.labId}. */
  readonly labId?: string;
  readonly recipe: string;
  readonly recipeTitle: string;
  readonly createdAt: Millis | null;
  readonly nodes: readonly {
    readonly name: string;
    readonly state: NodeState;
    readonly cut: boolean;
    /** The role of an auxiliary node, e.g. `balancer`. Missing for other nodes. */
    readonly auxiliary?: string;
    /** Set if all clients connect through this node. */
    readonly entry?: true;
    /** Set if the node is not a member: it has not joined yet, or was removed. */
    readonly outside?: true;
    /** The machine that the node runs on. Missing if the engine is a single machine. */
    readonly host?: string;
    readonly zone?: string;
  }[];
  /** From the last observation. Empty if there was none. */
  readonly databases: readonly DatabaseView[];
  /** From the last observation. Missing if there was none, or the recipe observes no instances. */
  readonly workloads?: WorkloadsView;
  readonly state: LabState;
  readonly runId: string | null;
  /** Who deployed the lab, e.g. `anna@laptop`. Missing if an earlier version of Quorate deployed it. */
  readonly owner?: { readonly name: string; readonly isYou: boolean };
  readonly warnings: readonly Warning[];
  /** Set during a challenge, which hides everything that the product reports. */
  readonly concealed?: true;
  /** Set from the moment that a snapshot pauses the nodes until they respond again. */
  readonly saving?: SnapshotPause;
  /** The engine target on which the lab runs. Only set while several engines are in use. */
  readonly place?: string;
}
