import type { Millis } from './common.ts';
import type { ChangedTimer } from './timer.ts';

/** The result of a drill. Fields of the type `Millis` are timestamps. Fields called `ms` are relative to the fault. */
export interface Drill {
  readonly lab: string;
  /** The recipe's name, such as `postgres`. */
  readonly recipe: string;
  /** How clients reach the servers, if the recipe has several routes, e.g. `vip` or `haproxy`. */
  readonly way?: string;
  /** The injected fault. `process` kills only the node's database server. */
  readonly fault: 'kill' | 'pause' | 'cut' | 'process';
  readonly target: {
    /** The value of `--target`. */
    readonly asked: string;
    /** The node that got the fault. */
    readonly node: string;
    /** Whether that node was the leader. */
    readonly led: boolean;
  };
  /** Title of the database that the canary writes to. */
  readonly database: string;
  /** When the injection of the fault began. Null before that. */
  readonly at: Millis | null;
  /** Null until the drill has ended. */
  readonly outcome: Outcome | null;
  /** When the drill was cancelled or failed. It then has no outcome. */
  readonly stoppedAt?: Millis;
  /** The events of the drill, in chronological order. */
  readonly laps: readonly Lap[];
  /** The writes of the canary. `lost` also includes the writes of the per-node clients in `clients`. */
  readonly writes: {
    readonly attempted: number;
    readonly acknowledged: number;
    /** Writes that were refused, timed out, or had no server to go to. */
    readonly failed: number;
    /** Null until the writes have been read back. */
    readonly lost: readonly LostWrite[] | null;
    /** When the writes were read back. */
    readonly checkedAt?: Millis;
    /** The number of writes that were stored although the client got no acknowledgement. */
    readonly unacknowledged: number | null;
    /**
     * Longest time between two acknowledged writes, in milliseconds. Null until a write is acknowledged after
     * the fault.
     */
    readonly longestGap: number | null;
    /** Why the last failed write failed. */
    readonly why: string | null;
  };
  /**
   * One further test client on each node, which writes only to that node's server. Missing in results of earlier
   * versions.
   */
  readonly clients?: readonly DrillClient[];
  readonly reads: readonly ReadState[];
  readonly canary: {
    /** The node that it writes from. */
    readonly from: string;
    /** Time between two writes, in ms. */
    readonly every: number;
    readonly ticks: readonly Tick[];
  };
  /** The pings that test the data path. Null if the lab has no suitable ports, or `ping` printed nothing. */
  readonly path: Pings | null;
  /**
   * Why the canary's rows were left in the database, or null if they were removed. The next drill removes leftover
   * rows.
   */
  readonly left: string | null;
  /** Whether the fault was repaired. */
  readonly restored: boolean;
  /** When the fault was repaired. */
  readonly restoredAt?: Millis;
  /**
   * The commands that repair the fault. `on` says where each runs: `engine`, or a node's name. Empty if a supervisor
   * restarts the server.
   */
  readonly remedy: readonly { readonly on: string; readonly line: string }[];
  /** The product's timers that differ from its defaults. Missing if the recipe declares none. */
  readonly timers?: readonly ChangedTimer[];
}

/** An event during a drill. */
export interface Lap {
  /**
   * What happened:
   * - `last-write`: the last acknowledged write before the outage
   * - `broken`: the fault was injected
   * - `closed`: the canary's connection to the target was closed
   * - `candidate`: a server began an election
   * - `leader`: a new leader was elected or promoted
   * - `address`: the address that clients write to moved
   * - `promote`: a manual promotion began
   * - `gateway`: an OVN gateway moved
   * - `first-write`: the first acknowledged write after the outage
   * - `settled`: the roles are stable again
   * - `other-1`, `other-2` and so on: a node or a link changed, and not through the drill
   */
  readonly id: string;
  readonly title: string;
  /** Milliseconds after the fault was started. Negative for events before it, e.g. the last good write. */
  readonly ms: number;
}

/** One write of the canary, or one ping. */
export interface Tick {
  /** When it was sent, in milliseconds after the fault. */
  readonly ms: number;
  /** Milliseconds until the response or the timeout. Null while there is no response. */
  readonly took: number | null;
  /** Whether the server acknowledged it. Null while there is no response. */
  readonly ok: boolean | null;
}

/** An acknowledged write whose row does not exist any more. */
export interface LostWrite {
  /** The number of the write. */
  readonly n: number;
  /** When it was acknowledged, in milliseconds after the fault. */
  readonly ms: number;
  /** The node of its client. Missing if the canary wrote it. */
  readonly node?: string;
}

/** The counts of the writes of the client on one node. */
export interface DrillClient {
  readonly node: string;
  readonly acknowledged: number;
  readonly refused: number;
  /** Writes that got no response in time. */
  readonly unknown: number;
  /** Null until the writes have been read back. */
  readonly lost: number | null;
}

/**
 * Whether a server has the canary's last acknowledged row. A `stale` server responds without that row, and a `silent`
 * one does not respond.
 */
export interface ReadState {
  readonly node: string;
  readonly state: 'current' | 'stale' | 'silent';
}

/**
 * `recovered`: writes failed and work again. `uninterrupted`: no write failed. `limit`: the drill timed out before
 * writes worked again and the roles were stable.
 */
export type Outcome = 'recovered' | 'uninterrupted' | 'limit';

/** Pings between two logical ports on surviving nodes. They show whether traffic flows while the databases are down. */
export interface Pings {
  /** Ports, e.g. `vm2` and `vm3`. */
  readonly from: string;
  readonly to: string;
  /** The number of pings since the fault. */
  readonly sent: number;
  /** How many of them got their response before the next ping was sent. */
  readonly answered: number;
  /**
   * The longest interruption since the fault, in milliseconds from one answered ping to the next. Missing if no ping
   * was missed, or the interruption has not ended.
   */
  readonly gap?: number;
  /** All pings, including those before the fault. */
  readonly ticks: readonly Tick[];
}
