/**
 * A program that has no replica of the database, but without which its changes take no effect. One working instance is
 * enough.
 */
export interface NeededPart {
  /** E.g. `northd`. */
  readonly name: string;
  /** The nodes on which it works, or would take over automatically. */
  readonly nodes: readonly string[];
  /** Why it does not work on the other nodes, without a full stop, e.g. `northd is paused on node-2 and node-3`. */
  readonly why?: string;
  /** Not every node has responded yet, so `nodes` can still grow. */
  readonly asking?: true;
  /** It has never worked so far, because a run is still setting it up. */
  readonly initial?: true;
}

/** What the cluster's own failover manager predicts it would do after the loss of some nodes. */
export interface FailoverPrediction {
  /** The lost nodes; usually one. */
  readonly without: readonly string[];
  /**
   * Why clients could not write then, without a full stop, e.g.
   * `Pacemaker would promote no copy: fencing is not configured`. Missing if they could.
   */
  readonly fails?: string;
  /** The node whose replica would accept writes. Missing if the manager does not say. */
  readonly active?: string;
}

/** The backups that have to confirm a commit. */
export interface NeededFollowers {
  /** With fewer than these, writes fail or wait. */
  readonly count: number;
  /** The nodes that can confirm now. Missing if every backup that is in sync can. */
  readonly among?: readonly string[];
}
