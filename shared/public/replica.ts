import type { Advice } from './advice.ts';
import type { Observed } from './common.ts';

/**
 * The state of a replica, as its icon shows it. Besides the roles:
 * - `active`: it leads a database without votes.
 * - `frozen`: its node is paused.
 * - `unknown`: its server did not respond in time.
 * - `gone`: its node has stopped.
 * - `stopped`: its node is running, but its server is not.
 * - `none`: the node responds, but has no replica.
 */
export type ReplicaKind =
  | 'leader'
  | 'voter'
  | 'candidate'
  | 'joining'
  | 'active'
  | 'standby'
  | 'spare'
  | 'frozen'
  | 'unknown'
  | 'gone'
  | 'stopped'
  | 'none';

/** One node's copy of a database, as reported by that node. Unknown values are null. */
export interface Replica extends Observed {
  /** Short name of its node. */
  readonly node: string;
  readonly kind: ReplicaKind;
  /**
   * The role as the software names it, e.g. `leader`, `follower`, `candidate`, `voter`, `stand-by`. Null while unknown.
   */
  readonly role: string | null;
  /**
   * The status as the software prints it, e.g. `cluster member`, `disconnected from the cluster (election
   * timeout)`.
   */
  readonly status: string | null;
  /** Whether the server reports that it is connected to a majority (`_Server.Database.connected`). */
  readonly connected: boolean | null;
  /** Whether it is the leader, or the replica that accepts writes. */
  readonly leads: boolean | null;
  /**
   * Whether its files would make it accept writes at its next start. Only set while its server is down, and if the
   * files can be read.
   */
  readonly startsLeading?: boolean;
  /** Whether it has a vote in elections. */
  readonly votes: boolean | null;
  /** The Raft term, or the product's equivalent, such as a timeline (`traits.words.term`). */
  readonly term: number | null;
  /** Index of the last applied log entry. */
  readonly index: number | null;
  /** The leader according to this node. Null if the node names none, or if its response is unknown. */
  readonly leader: string | null;
  /** Node it voted for in this term. */
  readonly vote: string | null;
  /** Server id, short as printed, e.g. `a8c0`. */
  readonly serverId: string | null;
  /** Id of the cluster that it belongs to, as printed. */
  readonly clusterId: string | null;
  /**
   * Set if the engine has disconnected the node from the network of the replica's `address`. No peer can then reach the
   * replica, even if none has noticed yet.
   */
  readonly cut?: true;
  /**
   * The nodes with a replica that it cannot talk to, because a link is cut in at least one direction. Missing if there
   * are none.
   */
  readonly cutFrom?: readonly string[];
  /** The voters to which its link is so slow or lossy that an election may not succeed. Missing if there are none. */
  readonly farFrom?: readonly string[];
  /** The other running nodes whose clients can reach it. Missing if no cut link keeps any client away. */
  readonly reachedBy?: readonly string[];
  /**
   * Set if it is one of several active replicas, but cannot acknowledge writes because too few backups confirm its
   * commits.
   */
  readonly commitsWait?: true;
  /**
   * Why the server cannot vote, according to sources other than the server itself. Missing if there is no known
   * problem.
   */
  readonly impaired?: Impairment;
  /**
   * Why clients cannot use this server, without a full stop. The server still votes or replicates, but writes fail
   * while it leads.
   */
  readonly refusesClients?: string;
  /**
   * Why this backup would not be promoted although nothing is wrong with it, without a full stop, e.g.
   * `node-3 is not a synchronous standby`.
   */
  readonly passedOver?: string;
  /** Raft address, e.g. `ssl:172.28.31.12:6643`. */
  readonly address: string | null;
  /** First and last entry of the log, as printed `[2, 1403]`. */
  readonly log: string | null;
  /** Number of entries in its log that are not committed yet. */
  readonly notCommitted: number | null;
  /** Connections as printed, e.g. `->03a5`, `(->03a5)`. */
  readonly connections: readonly string[];
  /** Ids of the servers that it has a working connection to. Missing if it does not report them. */
  readonly peers?: readonly string[];
  readonly servers: readonly KnownServer[];
  /** Further values that the status script of a recipe folder reports. The app shows them in the side panel. */
  readonly facts?: readonly {
    /** E.g. `Revision`. */
    readonly label: string;
    /** As text, even if the script has printed a number. */
    readonly value: string;
  }[];
  /** Where a backup replicates from. Missing for active replicas, and in databases with votes. */
  readonly sync?: Sync;
}

/**
 * Why a server that responds cannot vote. The causes are:
 * - `unreachable`: the leader gets no messages from it.
 * - `behind`: its replica does not keep up.
 * - `cannot-write`: e.g. its disk is full.
 * - `offline`, `blocked`: the product reports this state.
 * - `damaged`: it cannot start.
 */
export interface Impairment extends Advice {
  /** The kind of the problem. */
  readonly cause: 'unreachable' | 'behind' | 'cannot-write' | 'offline' | 'blocked' | 'damaged';
  /** One sentence without a full stop, e.g. `node-2 cannot write: disk full`. */
  readonly message: string;
  /** Set if nothing is broken and the server only waits, e.g. for `the upgrade of node-3`. */
  readonly waitsFor?: string;
}

/** The source of a backup's contents, and how far the backup is behind. */
export interface Sync {
  /** The source as printed, e.g. `tcp:172.28.31.11:6641`. */
  readonly from: string;
  /** Set if the backup has no source at all. `from` then holds a text that says so. */
  readonly unset?: true;
  /** The node that has the source's address. Null if no node of the lab has it. */
  readonly node: string | null;
  /** Whether the node's list of sockets has a connection to the source. Null while unknown. */
  readonly connected: boolean | null;
  /** Number of rows that are missing or different, compared with the source. Null while not measured. */
  readonly behind: number | null;
  /**
   * Tables that are not replicated, as printed, e.g. `OVN_Northbound:Address_Set`. Their rows do not count in `behind`.
   */
  readonly exclude: readonly string[];
  /**
   * Set if its source may itself be a backup, which passes on each change at once (cascading replication). This replica
   * is then in sync if its source is.
   */
  readonly cascades?: true;
  /**
   * Set if the backup still receives changes but does not apply them, so its readers see old data. A promotion applies
   * them.
   */
  readonly paused?: true;
  /**
   * How far the backup is behind, in PostgreSQL, where `behind` is always null. Null while unknown, and missing for
   * other products.
   */
  readonly lag?: Lag | null;
  /**
   * The replication mode, as the source printed it in its last response, e.g. `async`, `sync`, `quorum`. Missing while
   * unknown.
   */
  readonly mode?: string;
  /** Set if commits wait for this replica, or for any of a group that it belongs to. */
  readonly synchronous?: true;
  /**
   * Bytes that another standby has received and this one has not. Only set while no active replica responds, and
   * standbys can be compared.
   */
  readonly lacks?: number;
}

/** How much of the write-ahead log a standby has not applied yet, according to the primary (`pg_stat_replication`). */
export interface Lag {
  /** Size of what it has not applied. */
  readonly bytes: number;
  /** Age of the newest change that it has applied. Null if it has nothing to apply. */
  readonly seconds: number | null;
  /**
   * The stages that a change passes through on its way to the standby, in order. Missing if the source does not report
   * them.
   */
  readonly stages?: readonly LagStage[];
}

/** How far a standby is in one stage of replication. */
export interface LagStage {
  /** E.g. `Sent`, `Flushed`. */
  readonly name: string;
  /** As printed, e.g. `0/5A3C000`. */
  readonly position: string;
  /** Bytes behind the source. */
  readonly bytes: number;
}

/** A server in a replica's list of servers. */
export interface KnownServer {
  /** Short id, as printed. */
  readonly id: string;
  /** As printed. */
  readonly address: string;
  /** The node with this address. Null if no node of the lab has it. */
  readonly node: string | null;
  /** As printed, e.g. `voter`, `stand-by`. Missing if every server votes. */
  readonly role?: string;
}
