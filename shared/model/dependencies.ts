/**
 * A program that has no replica of the database, but that must run for changes in the database to take effect. One
 * working instance is enough.
 */
export interface RequiredService {
  /** E.g. `northd`. */
  readonly name: string;
  /** The nodes on which it works, or would take over automatically. */
  readonly nodes: readonly string[];
  /** Why it does not work on the other nodes, without a full stop, e.g. `northd is paused on node-2 and node-3`. */
  readonly why?: string;
  /** Set while some node has not responded yet, so that `nodes` can still grow. */
  readonly asking?: true;
  /** Set if the program has not worked yet because a run is still setting it up. */
  readonly initial?: true;
}

/** A client that is configured with only some servers of a database that elects its leader. */
export interface RestrictedClient {
  /** The client's program, e.g. `ovn-controller`. */
  readonly name: string;
  /** The node on which it runs. */
  readonly node: string;
  /** The nodes whose servers it knows. */
  readonly servers: readonly string[];
  /** The running nodes whose relays or proxies serve it as well. They need not have a server. */
  readonly relays?: readonly string[];
  /** Whether it only works while one of them is the leader. Otherwise any of them serves it. */
  readonly needsLeader: boolean;
}

/** What the cluster's own failover manager predicts it would do after the loss of some nodes. */
export interface FailoverPrediction {
  /** The nodes that are assumed to be lost; usually one. */
  readonly without: readonly string[];
  /**
   * Why clients could not write after that loss, without a full stop, e.g.
   * `Pacemaker would promote no copy: fencing is not configured`. Missing if they could write.
   */
  readonly fails?: string;
  /** The node whose replica would accept writes. Missing if the manager does not say. */
  readonly active?: string;
}

/** How many backups have to confirm a commit, and which of them can. */
export interface NeededFollowers {
  /** With fewer confirmations, writes fail or wait. */
  readonly count: number;
  /** The nodes that can confirm a commit now. If this is missing, every backup that is in sync can. */
  readonly among?: readonly string[];
}
