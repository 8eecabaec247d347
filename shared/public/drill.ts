import type { Millis } from './common.ts';

/** The result of a drill. Times are relative to the fault. */
export interface Drill {
  readonly lab: string;
  /** Kind of the recipe, so that drills of different recipes can be compared. */
  readonly recipe: string;
  /** How clients reach the servers, if the recipe has several routes, e.g. `vip` or `haproxy`. */
  readonly way?: string;
  /** How the node was broken. `process`: only its database server was killed. */
  readonly fault: 'kill' | 'pause' | 'cut' | 'process';
  readonly target: {
    /** The value of `--target`. */
    readonly asked: string;
    /** The node that was broken. */
    readonly node: string;
    /** Whether it was the leader. */
    readonly led: boolean;
  };
  /** Title of the database that the canary writes to. */
  readonly database: string;
  /** When the fault was started. Null before that. */
  readonly at: Millis | null;
  /** Null until the drill has ended. */
  readonly outcome: Outcome | null;
  /** When a drill ended without an outcome, because it was cancelled or failed. */
  readonly stoppedAt?: Millis;
  /** In chronological order. */
  readonly laps: readonly Lap[];
  /** The writes of the canary, the drill's main test client. `lost` also includes the writes of the other clients. */
  readonly writes: {
    readonly attempted: number;
    readonly acknowledged: number;
    /** Refused, timed out, or there was no server to write to. */
    readonly failed: number;
    /** Null until the writes were checked. */
    readonly lost: readonly LostWrite[] | null;
    /** When the writes were checked. */
    readonly checkedAt?: Millis;
    /** Rows whose write was never acknowledged. They show that a write without a response can still succeed. */
    readonly unacknowledged: number | null;
    /**
     * Longest time between two acknowledged writes, in milliseconds. Null until a write is acknowledged after
     * the fault.
     */
    readonly longestGap: number | null;
    /** Why the last failed write failed. */
    readonly why: string | null;
  };
  /** The client on each node, which only uses the server there. Missing in results of earlier versions. */
  readonly clients?: readonly DrillClient[];
  readonly reads: readonly ReadState[];
  readonly canary: {
    /** The node that it writes from. */
    readonly from: string;
    /** Time between two writes, in ms. */
    readonly every: number;
    readonly ticks: readonly Tick[];
  };
  /** Null if the lab has no suitable ports, or `ping` printed nothing. */
  readonly path: Pings | null;
  /** Why the canary's rows could not be removed, or null if they were. The next drill removes leftover rows. */
  readonly left: string | null;
  /** Whether the broken node was brought back. */
  readonly restored: boolean;
  /** When it was brought back. */
  readonly restoredAt?: Millis;
  /** The commands that bring the node back. `on` is `engine` or a node. Empty if a supervisor restarts the server. */
  readonly remedy: readonly { readonly on: string; readonly line: string }[];
}

/** An event during a drill. */
export interface Lap {
  /**
   * `last-write`, `broken` (the fault was applied), `closed` (the canary's connection to the target),
   * `candidate`, `leader` (the new one, or the promotion), `address` (the address that clients write to moved),
   * `promote` (a promotion by hand started), `gateway` (one of OVN's has moved), `first-write`, `settled`.
   */
  readonly id: string;
  readonly title: string;
  /** Milliseconds after the fault was started. Negative for events before it, e.g. the last good write. */
  readonly ms: number;
}

/** One write of the canary (the drill's test client), or one ping. */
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
  /** Null until the writes were checked. */
  readonly lost: number | null;
}

/** Whether a server has the canary's last acknowledged row. `stale`: it responds, but does not have it. */
export interface ReadState {
  readonly node: string;
  readonly state: 'current' | 'stale' | 'silent';
}

/**
 * `recovered`: writes failed and work again. `uninterrupted`: no write failed. `limit`: writes did not work again, or
 * the roles were not stable, before the timeout.
 */
export type Outcome = 'recovered' | 'uninterrupted' | 'limit';

/** Pings between two logical ports on surviving nodes. They show whether traffic flows while the databases are down. */
export interface Pings {
  /** Ports, e.g. `vm2` and `vm3`. */
  readonly from: string;
  readonly to: string;
  /** Number of pings since the fault. `answered`: the response arrived before the next ping was sent. */
  readonly sent: number;
  readonly answered: number;
  /**
   * The longest interruption since the fault: the milliseconds between the last answered ping before it and the first
   * one after it. Missing if no ping was missed, or the interruption has not ended.
   */
  readonly gap?: number;
  /** All pings, including those before the fault. */
  readonly ticks: readonly Tick[];
}
