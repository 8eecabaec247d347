import type { ChangedTimer } from './timer.ts';

/** The result of a proof. */
export interface Proof {
  readonly lab: string;
  /** The headline when the proof began. */
  readonly headline: string;
  /** Title of the database that the test client writes to. */
  readonly database: string;
  /** The nodes and zones to kill, in this order. */
  readonly nodes: readonly string[];
  readonly skipped: readonly SkippedNode[];
  /** The node that is being tested or brought back. */
  readonly current: string | null;
  readonly trials: readonly TrialResult[];
  /** The worst judgement of the trials. Null until all have ended, and if there were none. */
  readonly judgement: Judgement | null;
  /** Nodes that were killed and started again. */
  readonly restarted: readonly string[];
  /** Always empty, because a proof never restores its snapshot. If it keeps the snapshot, `changes` says so. */
  readonly restores: readonly string[];
  /**
   * The observed differences from the lab's initial state, a sentence each. Null until the lab has been rolled back at
   * the end.
   */
  readonly changes: readonly string[] | null;
  /** The product's timers that differ from its defaults. Missing if the recipe declares none. */
  readonly timers?: readonly ChangedTimer[];
}

/** The result for one node or zone that was killed, or was about to be. */
export interface TrialResult {
  /** The name of the node or zone. */
  readonly node: string;
  /** The headline just before the kill. It can differ from the one with which the proof began. */
  readonly headline: string;
  /** Only for a zone: its nodes that were killed together. */
  readonly zoneNodes?: readonly string[];
  /**
   * Whether the headline said that clients can write without the node. If `happened` is `no-first-write`, it is instead
   * whether the headline said that they can write with the node still running.
   */
  readonly predicted: boolean;
  /** Why the headline predicted that writes fail, without a full stop. Null if `predicted` is true. */
  readonly reason: string | null;
  /**
   * Set if writes were only predicted to fail for some choices of the replica that takes over. Writes that continue
   * then do not refute the headline.
   */
  readonly maybe?: true;
  readonly happened: Happened;
  readonly judgement: Judgement;
  /**
   * The longest time without an acknowledged write, in seconds, rounded to 0.1. It is 0 if no write failed or waited.
   * If writes did not work again, it is how long the proof waited for them.
   */
  readonly secondsWithoutWrites: number;
  /** The node of the test client. */
  readonly from: string;
  /**
   * The evidence: the client's last error, the number of lost writes, or the red headline. Null if `happened` is
   * `writes`.
   */
  readonly why: string | null;
}

/**
 * `writes`: writes worked after the kill, and the earlier ones were still there. `no-writes`: they did not work again
 * in time. `lost-writes`: they worked, but earlier ones were gone. `other-outage`: they worked, but the headline stayed
 * red for something that the test client does not use, e.g. another database. `no-first-write`: they failed before the
 * kill, so the node was not killed.
 */
export type Happened = 'writes' | 'no-writes' | 'lost-writes' | 'other-outage' | 'no-first-write';

/** How accurate the headline was. `too-much`: it promised more than the lab did. `too-careful`: it promised less. */
export type Judgement = 'right' | 'too-much' | 'too-careful';

/** A node that is not killed. */
export interface SkippedNode {
  readonly node: string;
  /** Why it is not killed, without a full stop, e.g. `it is paused`. */
  readonly why: string;
}
