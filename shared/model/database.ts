import type { NeededFollowers, RequiredService, FailoverPrediction } from './dependencies.ts';
import type { Observed } from './observed.ts';
import type { Advice } from '../verdict/remedy.ts';

/**
 * How a database replicates and chooses its leader, and the product's terms for that. The headline depends only on
 * these traits, not on the product.
 */
export interface ReplicationTraits {
  /**
   * `majority`: voters elect a leader. `promotion`: one replica accepts writes, and an administrator or a failover
   * manager promotes another.
   */
  readonly decides: 'majority' | 'promotion';
  /** Shown beside the title, e.g. `dqlite`, `streaming`. */
  readonly label: string;
  readonly words: ProductRoleNames;
  /**
   * Set if every server reports the list of voters (`Replica.servers`). The quorum is then unknown until a server has
   * reported it. Without this trait and without a list, Quorate counts the replicas that vote.
   */
  readonly listsVoters?: true;
  /**
   * Set if there is no leader, and every voter in the majority accepts writes. The replica kind `candidate` then means
   * a voter outside the majority.
   */
  readonly leaderless?: true;
  /**
   * Set if all voters are configured before the first election. Otherwise a cluster starts with one voter, and only a
   * leader can add more.
   */
  readonly startsWithAllVoters?: true;
  /**
   * Set if every server accepts the writes of clients and forwards them to the leader. Clients can then write as long
   * as they can use any server.
   */
  readonly forwardsWrites?: true;
  /** Set if the product decides which members vote, so a new member may get no vote. */
  readonly assignsVotes?: true;
  /**
   * Set if a cluster only forms when each member reaches every other one. Otherwise it is enough that all reach the
   * leader.
   */
  readonly needsAllLinks?: true;
  /**
   * The maximum random time that is added to the election timer, in milliseconds. By default, it equals the timer. A
   * candidate starts a new election if it has not won within the sum of both.
   */
  readonly electionSpread?: number;
  /**
   * The failover manager that acts on this quorum, e.g. `Pacemaker`. Only set if the database stands for the membership
   * of a cluster (see `DatabaseInfo`).
   */
  readonly manager?: string;
  /** How the lag of a standby is measured, for display, e.g. `compared row by row`. */
  readonly lagSource?: string;
}

/** A product's names for roles, as they appear in the middle of a sentence. */
export interface ProductRoleNames {
  /** The replica that accepts writes: `leader`, `primary`, `active`. */
  readonly leader: string;
  /** The plural of `leader`. Missing if `leader` is an adjective, such as `active`. */
  readonly leaders?: string;
  /** Any other replica: `follower`, `standby`, `backup`. Its plural ends with an s. */
  readonly follower: string;
  /** The counter that increases with each new leader: `term`, `timeline`. */
  readonly term: string;
  /** The name of that counter with its preposition: `in term`, `on timeline`. */
  readonly inTerm: string;
  /** The heading for `serverId`, e.g. `Server ID`. */
  readonly id: string;
}

/** The terms of the Raft paper. Products replace those that they do not use. */
export const raftRoleNames: ProductRoleNames = {
  leader: 'leader',
  leaders: 'leaders',
  follower: 'follower',
  term: 'term',
  inTerm: 'in term',
  id: 'Server ID',
};

/** A replication method. Each product defines its own in its `traits.ts`. */
export interface Replication {
  /** The name of the method in JSON output, e.g. `dqlite`. Quorate's own code only uses `traits`. */
  readonly protocol: string;
  readonly traits: ReplicationTraits;
}

/**
 * What is known of a database before it runs. The membership of a cluster, such as that of Corosync, is also modelled
 * as a database if its members vote.
 */
export interface DatabaseInfo extends Replication {
  /** E.g. `cluster`, `nb`, `sb`. Databases have the same order everywhere. */
  readonly id: string;
  /** E.g. `OVN Northbound`. */
  readonly title: string;
  /** Short name on cards, e.g. `OVN NB`. */
  readonly short: string;
  /** The ports of its servers. If they are missing, a link fault on a single port is not taken into account. */
  readonly ports?: DatabasePorts;
}

/** Where the servers of a database listen, on the first network of the lab. */
export interface DatabasePorts {
  /** The port for elections and replication. The port in the `address` of a voter overrides it. */
  readonly peers: number;
  /** The port for clients. Missing if it has none. */
  readonly clients?: number;
  /**
   * The role of a separate network for clients. In a lab that has this network, clients use it instead of the first
   * one.
   */
  readonly clientNetwork?: string;
}

/** Whether a database is quorum-based: a majority of voters elects its leader. */
export const hasElections = ({ traits }: Pick<Replication, 'traits'>): boolean => traits.decides === 'majority';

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

/** Why clients cannot write to a database although it has a primary. */
export interface DatabaseOutage {
  /** The reason, without a full stop, e.g. `VirtualIP is on no node`. */
  readonly why: string;
  /** Only some writes fail. */
  readonly partly?: true;
  /** Set if clients have never been able to write, because a run is still setting up what they connect to. */
  readonly initial?: true;
}

/** The result of a test write, which is sent over the route that clients use and is not committed. */
export interface ClientCheck {
  /** The node of the client. */
  readonly from: string;
  /** What it connected to, e.g. `tcp:172.28.31.11:6641`. */
  readonly address: string;
  /** Whether the server would have committed it. */
  readonly works: boolean;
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

/** Creates a replica from the given fields, with all others unknown. */
export function createReplica(knownFields: Pick<Replica, 'node' | 'kind'> & Observed & Partial<Replica>): Replica {
  const { node, kind, ...otherFields } = knownFields;
  return { node, kind, ...unknownFields, ...otherFields };
}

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

/** The observed state of a database, with its replicas. */
export interface DatabaseView extends DatabaseInfo {
  /** In milliseconds. Null while unknown. */
  readonly electionTimer: number | null;
  /** The size of the quorum, if it is not a majority, e.g. with Corosync's `two_node`. */
  readonly needed?: number;
  /**
   * What the failover manager does when the cluster's membership has no quorum.
   * - `continues`: everything as before.
   * - `freezes`: the running servers continue, but no standby is promoted.
   * - Missing: the manager stops the databases, so that clients cannot write.
   */
  readonly withoutQuorum?: 'continues' | 'freezes';
  /**
   * The failover manager that promotes standbys, e.g. `Pacemaker`. Missing if promotion is manual, or the database is
   * quorum-based.
   */
  readonly promotedBy?: string;
  /**
   * The ids of the databases whose quorum the failover manager needs in order to promote. Missing if it needs that of
   * every quorum-based database in the lab.
   */
  readonly promotionNeeds?: readonly string[];
  /**
   * How many eligible standbys the failover manager has to compare before it promotes one. Missing if one is enough.
   */
  readonly successorsNeeded?: number;
  /** Set if the failover manager only promotes a standby that is in sync. Otherwise it may choose any that runs. */
  readonly promotesInSync?: true;
  /**
   * What the failover manager predicts it would do after the loss of certain nodes. If it could not fail over after
   * losing some nodes, it could not after losing further ones either. Missing if the manager was not queried.
   */
  readonly predictions?: readonly FailoverPrediction[];
  /** The programs without which writes to the database take no effect, such as northd. Missing if there are none. */
  readonly parts?: readonly RequiredService[];
  /** How many standbys have to confirm a commit. Missing if none has to. */
  readonly needsFollowers?: NeededFollowers;
  /** The last test write to the present leader. Missing if there was none. */
  readonly clientCheck?: ClientCheck;
  /** Why clients cannot write. Missing if they can, and if that is unknown. */
  readonly outage?: DatabaseOutage;
  /**
   * Standbys without which commits would wait forever, because synchronous replication needs them. Missing if
   * there are none.
   */
  readonly commitsNeed?: readonly string[];
  /** The commands that show the state of replication at each of its ends. Missing in quorum-based databases. */
  readonly linkCommands?: {
    /** For the node that sends. */
    readonly source?: string;
    /** For the node that receives. */
    readonly standby: string;
  };
  /** When the last leader disappeared. Missing while there is a leader, and if none was ever seen. */
  readonly leaderlessSince?: number;
  readonly replicas: readonly Replica[];
}

/** Returns the database with the impairments of these kinds removed from its replicas. */
export function withoutImpairments(database: DatabaseView, causes: readonly Impairment['cause'][]): DatabaseView {
  const replicas = database.replicas.map((replica) => {
    const { impaired, ...unimpairedReplica } = replica;
    return impaired !== undefined && causes.includes(impaired.cause) ? unimpairedReplica : replica;
  });
  return { ...database, replicas };
}
