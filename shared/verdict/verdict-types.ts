import type { DatabaseView } from '../model/database.ts';
import type { LabState, SnapshotPause } from '../model/lab.ts';
import type { NetworkView } from '../model/lab-network.ts';
import type { NodeExitReason, NodeState } from '../model/node.ts';
import type { Millis, Observed } from '../model/observed.ts';
import type { Warning } from '../model/warning.ts';
import type { SeverityColour, StripCell } from './strip-cell.ts';
import type { Forming } from '../model/forming.ts';
import type { WorkloadsView } from '../model/workloads.ts';

/**
 * A status in the app, with its icon. `ok`: a check. `warn`: a triangle. `danger`: an octagon. `run`: an arc. `todo`: a
 * dot. `stopped`: a square.
 */
export type StatusMark = 'ok' | 'warn' | 'danger' | 'run' | 'todo' | 'stopped';

/** The headline of a lab: how many nodes can it lose now? */
export interface Verdict {
  /** E.g. `Can lose any 1 node`. */
  readonly text: string;
  /**
   * Which nodes writes can do without, as a clause for the middle of a sentence, e.g. `can lose any 1 node`. Only set
   * if that is known. Unlike `text`, it says nothing about instances or their traffic.
   */
  readonly clause?: string;
  /** The second line of the headline. Can be empty. */
  readonly detail: string;
  readonly mark: StatusMark;
  /** The background colour of the strip. */
  readonly background: SeverityColour;
  /** The strip's summary of each database. */
  readonly databaseCells: readonly StripCell[];
  /** The running members whose loss, one at a time, would not stop writes. */
  readonly expendable: readonly string[];
  /** The zones with a running node whose loss, one at a time, would not stop writes. Missing if none can be named. */
  readonly expendableZones?: readonly string[];
  /** The end of `text` that names the zones which the lab cannot lose, e.g. `but not east`. */
  readonly zoneLimit?: string;
  /** How many members can fail at once, whichever they are. */
  readonly margin: number;
  /**
   * Whether every node and server works, clients can write, and no warning reports a fault. The lab can still be too
   * small to lose a node.
   */
  readonly healthy: boolean;
  /** Set if it depends on silent nodes whether clients can write, or what the lab can lose. */
  readonly isUnobserved?: true;
}

/** The parts of a LabView or LabSummary that the verdict needs. */
export interface VerdictInput {
  readonly state: LabState;
  readonly nodes: readonly {
    readonly name: string;
    readonly state: NodeState;
    /** When that state began, and how the node last exited. Missing in a LabSummary. */
    readonly since?: Millis | null;
    readonly exitCode?: number | null;
    readonly ended?: NodeExitReason | null;
    readonly cut?: boolean;
    readonly auxiliary?: string;
    /** Set if clients reach the cluster through this node, e.g. a load balancer. */
    readonly entry?: true;
    /** Set if the product reports that the node is not a member of the cluster. */
    readonly outside?: true;
    /** Its address in each network, in the order of the recipe. Missing in a LabSummary. */
    readonly addresses?: readonly { readonly network: string; readonly address: string }[];
    /** The machine that runs the node. */
    readonly host?: string;
    readonly zone?: string;
    /** The result of polling the node. Missing in a LabSummary. */
    readonly answers?: Pick<Observed, 'answers' | 'asking' | 'silentSince'>;
  }[];
  /** Missing in a LabSummary. */
  readonly networks?: readonly Pick<NetworkView, 'name' | 'role' | 'links'>[];
  readonly databases: readonly DatabaseView[];
  readonly workloads?: WorkloadsView | undefined;
  readonly warnings?: readonly Warning[];
  /** Set while some checks that could lower the margin are still running. */
  readonly unsettled?: true;
  /** Set while the user forms the cluster step by step. */
  readonly forming?: Forming;
  /** Set if a challenge hides the lab's status. */
  readonly concealed?: true;
  /** Set while a snapshot pauses the nodes. */
  readonly saving?: SnapshotPause;
  /** The keys (`getRemedyKey`) of the repairs that have just failed. */
  readonly failedRepairs?: readonly string[];
}
