import type { Observed } from './observed.ts';
import type { Advice } from '../verdict/remedy.ts';

/**
 * The state of a replica, as its icon shows it.
 * - `leader`, `voter`, `candidate`, `joining`: the roles in a quorum-based database.
 * - `active`: the primary of any other database.
 * - `standby`: the server replicates, but has no vote.
 * - `spare`: a member with neither a vote nor data.
 * - `none`: the node responds but has no replica.
 * - `gone`: the node has stopped.
 * - `stopped`: the node is running, but the server is not.
 * - `frozen`: the node is paused.
 * - `unknown`: the server did not respond in time.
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

/** Why a server cannot vote or replicate, although its node responds. */
export interface Impairment extends Advice {
  /**
   * - `unreachable`: the leader gets no messages from the server.
   * - `behind`: its replica does not keep up.
   * - `cannot-write`: e.g. its disk is full.
   * - `offline`, `blocked`: the product reports this state.
   * - `damaged`: the server cannot start.
   */
  readonly cause: 'unreachable' | 'behind' | 'cannot-write' | 'offline' | 'blocked' | 'damaged';
  /** One sentence without a full stop, e.g. `node-2 cannot write: disk full`. */
  readonly message: string;
  /** Set if nothing is broken and the server only waits, e.g. for `the upgrade of node-3`. */
  readonly waitsFor?: string;
}

/**
 * One node's copy of a database, as reported by that node. Unknown values are null.
 *
 * Here and below, "as printed" means in the product's own notation.
 */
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
  /** Whether the server reports that it is connected to a majority, e.g. OVSDB's `_Server.Database.connected`. */
  readonly connected: boolean | null;
  /** Whether it is the leader or primary. */
  readonly leads: boolean | null;
  /**
   * Whether the server would start as the primary, according to its files. Only set while the server is down, and if
   * the files can be read.
   */
  readonly startsLeading?: boolean;
  /**
   * What the server's files say about its cluster. `none` means that it has no member list. Only set in a quorum-based
   * database while one of its servers is away, and not on a server that follows a leader.
   */
  readonly stored?: StoredMembership | 'none' | 'unreadable';
  /** Whether it has a vote in elections. */
  readonly votes: boolean | null;
  /** The Raft term, or the product's equivalent, such as a timeline (`traits.words.term`). */
  readonly term: number | null;
  /** Index of the last applied log entry. */
  readonly index: number | null;
  /** The leader according to this node. Null if it names none, or is not known. */
  readonly leader: string | null;
  /** The node that it voted for in this term. */
  readonly vote: string | null;
  /** The server's short id as printed, e.g. `a8c0`. */
  readonly serverId: string | null;
  /** Id of the cluster that it belongs to, as printed. */
  readonly clusterId: string | null;
  /**
   * Set if it belongs to another cluster than the rest of the lab. It then has no vote in this one, whatever its role
   * there.
   */
  readonly foreign?: true;
  /**
   * Set if its cluster is known to have been created without data, and not from a backup or from the files of another
   * cluster. Products need only find this out for a foreign replica.
   */
  readonly startedEmpty?: true;
  /**
   * Set if the engine has disconnected the node from the network of the replica's `address`. No peer can then reach it,
   * even if none has noticed yet.
   */
  readonly cut?: true;
  /** The nodes of the other replicas to which its link is cut in at least one direction. Missing if there are none. */
  readonly cutFrom?: readonly string[];
  /** The voters to which its link is so slow or lossy that an election may not succeed. Missing if there are none. */
  readonly farFrom?: readonly string[];
  /** The other running nodes whose clients can still reach this replica. Missing if no link to a client is cut. */
  readonly reachedBy?: readonly string[];
  /**
   * Set if this is one of several primaries, but it acknowledges no write, because too few standbys confirm its
   * commits.
   */
  readonly commitsWait?: true;
  /**
   * Why the server cannot vote or replicate, according to other sources than the server itself. Missing if there is no
   * known problem.
   */
  readonly impaired?: Impairment;
  /** The server responds, but refuses to report its state, e.g. without a password. */
  readonly refusesStatus?: true;
  /**
   * Set if the status script of a recipe folder prints JSON that is not a valid status. `status` then has the
   * validation error.
   */
  readonly hasInvalidStatus?: true;
  /** Set if the status script of a recipe folder keeps failing, so it is unknown whether the server votes. */
  readonly mayVote?: true;
  /**
   * Why clients cannot use this server, without a full stop. It still votes or replicates, but writes fail while it
   * leads.
   */
  readonly refusesClients?: string;
  /**
   * Why this replica would not be promoted or elected although nothing is wrong with it, without a full stop, e.g.
   * `node-3 is not a synchronous standby`.
   */
  readonly passedOver?: string;
  /** Raft address, e.g. `ssl:172.28.31.12:6643`. */
  readonly address: string | null;
  /** Where clients reach it while it accepts writes, e.g. `ssl:172.28.31.12:6641`, if `address` does not say that. */
  readonly clientAddress?: string;
  /** The folder with the server's data. Only set if it was observed to be another one than the recipe has deployed. */
  readonly dataFolder?: string;
  /** First and last entry of the log, as printed `[2, 1403]`. */
  readonly log: string | null;
  /** Number of entries in its log that are not committed yet. */
  readonly notCommitted: number | null;
  /** The connections to other servers as printed, e.g. `->03a5`. */
  readonly connections: readonly string[];
  /** Ids of the servers that it has a working connection to. Missing if it does not report them. */
  readonly peers?: readonly string[];
  readonly servers: readonly KnownServer[];
  /** What else the status script of a recipe folder reports, for the side panel. */
  readonly facts?: readonly {
    /** E.g. `Revision`. */
    readonly label: string;
    /** As text, even if the script has printed a number. */
    readonly value: string;
  }[];
  /** Where a standby replicates from. Missing for primaries, and in quorum-based databases. */
  readonly sync?: ReplicaSync;
}

/** Whether a cut link separates this replica from the one on `node`. */
export const isCutFrom = (replica: Replica | undefined, node: string): boolean =>
  replica?.cutFrom?.includes(node) === true;

const unknownFields = {
  role: null,
  status: null,
  connected: null,
  leads: null,
  votes: null,
  term: null,
  index: null,
  leader: null,
  vote: null,
  serverId: null,
  clusterId: null,
  address: null,
  log: null,
  notCommitted: null,
  connections: [],
  servers: [],
} as const;

/** Creates a replica from the given fields, with all others unknown. */
export function createReplica(knownFields: Pick<Replica, 'node' | 'kind'> & Observed & Partial<Replica>): Replica {
  const { node, kind, ...otherFields } = knownFields;
  return { node, kind, ...unknownFields, ...otherFields };
}

/** The server that a standby replicates from (its *source*), and how far the standby is behind. */
export interface ReplicaSync {
  /** The source as printed, e.g. `tcp:172.28.31.11:6641`. */
  readonly from: string;
  /** Set if the standby has no source at all. `from` is then a text that says so. */
  readonly unset?: true;
  /** The source's node. Null if no node of the lab has the address `from`. */
  readonly node: string | null;
  /** Whether the standby's node has an open socket to the source. Null while unknown. */
  readonly connected: boolean | null;
  /** The number of rows that are missing or different compared with the source. Null while not measured. */
  readonly behind: number | null;
  /**
   * The tables that are not replicated, as printed, e.g. `OVN_Northbound:Address_Set`. Their rows do not count in
   * `behind`.
   */
  readonly exclude: readonly string[];
  /**
   * Set if the product supports cascading replication: the source may itself be a standby, and passes on every change
   * at once. This standby is then in sync if its source is.
   */
  readonly cascades?: true;
  /**
   * Set if the standby still receives changes but applies none, so its readers see old data. A promotion applies them.
   */
  readonly paused?: true;
  /** PostgreSQL's measure of lag, in place of `behind`. Null while unknown. */
  readonly lag?: ReplicationLag | null;
  /** The replication mode as the source last printed it, e.g. `async`, `sync`, `quorum`. Missing while unknown. */
  readonly mode?: string;
  /** Set if commits wait for this replica, or for any of a group that it belongs to. */
  readonly synchronous?: true;
  /**
   * The bytes that another standby has received and this one has not. Only set while no primary responds, and the
   * standbys can be compared.
   */
  readonly lacks?: number;
}

/** How much of the write-ahead log a standby has not applied yet, according to the primary (`pg_stat_replication`). */
export interface ReplicationLag {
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

/** The cluster in which a server starts, according to its files. */
export interface StoredMembership {
  /** As printed. Null if the product stores none. */
  readonly clusterId: string | null;
  readonly servers: readonly KnownServer[];
  /** For a monitor, such as Sentinel: the node that it takes for the primary, and the term of that choice. */
  readonly primary?: { readonly node: string | null; readonly term: number };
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
