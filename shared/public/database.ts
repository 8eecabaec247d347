import type { Replica } from './replica.ts';

/**
 * What is known of a database before it runs. A cluster's membership service, such as Corosync, counts as a database if
 * its members vote.
 */
export interface DatabaseInfo {
  /** How it replicates, for scripts, e.g. `dqlite`. Quorate itself decides by `traits`. */
  readonly protocol: string;
  readonly traits: Traits;
  /** E.g. `cluster`, `nb`, `sb`. Databases have the same order everywhere. */
  readonly id: string;
  /** E.g. `OVN Northbound`. */
  readonly title: string;
  /** Short name on cards, e.g. `OVN NB`. */
  readonly short: string;
  /** The ports of its servers. If they are missing, a link fault on a single port is not taken into account. */
  readonly ports?: Ports;
}

/**
 * How a database replicates and chooses its leader, and the product's terms for that. Quorate's verdict depends only on
 * these traits, not on the product.
 */
export interface Traits {
  /**
   * `majority`: voters elect a leader. `promotion`: one replica accepts writes, and an administrator or a cluster
   * manager promotes another.
   */
  readonly decides: 'majority' | 'promotion';
  /** Shown beside the title, e.g. `dqlite`, `streaming`. */
  readonly label: string;
  readonly words: RoleWords;
  /**
   * Set if every server reports the list of voters (`servers`). The quorum is then unknown until that list is
   * available, and a listed server without a node causes a warning. In other databases, the voting replicas are counted
   * until there is a list.
   */
  readonly listsVoters?: true;
  /**
   * Set if every voter of the majority accepts writes, and none leads. A `candidate` is then a voter outside that
   * majority.
   */
  readonly leaderless?: true;
  /**
   * Set if the voters are configured before the first election. Otherwise a leader adds them, so a second voter proves
   * that there has been a leader.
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
   * Set if a group only forms when each member reaches every other one. Otherwise it is enough that all reach the
   * leader.
   */
  readonly needsAllLinks?: true;
  /**
   * The range in milliseconds of the random time that is added to the election timer. A candidate starts a new election
   * if collecting the votes takes longer than its timer.
   */
  readonly electionSpread?: number;
  /** For the membership of a cluster: the program that acts on its quorum, e.g. `Pacemaker`. */
  readonly manager?: string;
  /** Where `sync.behind` or `sync.lag` of a replica comes from, e.g. `compared row by row`. */
  readonly lagSource?: string;
}

/** A product's names for roles, as they appear in the middle of a sentence. */
export interface RoleWords {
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

/** Where the servers of a database listen, on the first network of the lab. */
export interface Ports {
  /** The port for elections and replication. The port in the `address` of a voter overrides it. */
  readonly peers: number;
  /** The port for clients. Missing if it has none. */
  readonly clients?: number;
  /** The role of a separate network for clients, in labs that have one. */
  readonly clientNetwork?: string;
}

/** A replicated database, as its servers report it. */
export interface Database extends DatabaseInfo {
  /** In milliseconds. Null while unknown. */
  readonly electionTimer: number | null;
  /** Number of votes needed for a quorum, if that is not a plain majority (e.g. with `two_node` of Corosync). */
  readonly needed?: number;
  /**
   * What the failover manager does without a quorum, if clients can still write then. `continues`: everything works as
   * before. `freezes`: it keeps what runs, but promotes no other replica. Missing if the manager stops the databases.
   */
  readonly withoutQuorum?: 'continues' | 'freezes';
  /**
   * The failover manager that promotes replicas in a database without votes, e.g. `Pacemaker`. Missing if promotion is
   * manual.
   */
  readonly promotedBy?: string;
  /**
   * Ids of the databases whose quorum the failover manager needs in order to promote. Missing if it needs all that have
   * votes.
   */
  readonly promotionNeeds?: readonly string[];
  /** Set if the failover manager only promotes a standby that is in sync. Otherwise it may choose any that runs. */
  readonly promotesInSync?: true;
  /**
   * What the failover manager predicts it would do after the loss of certain nodes. If it predicts a failure for some
   * nodes, that also holds when further nodes are lost. Missing if the manager was not queried.
   */
  readonly predictions?: readonly Prediction[];
  /**
   * The other programs without which changes to the database take no effect, e.g. northd. Missing if there are none.
   */
  readonly parts?: readonly NeededPart[];
  /** How many standbys have to confirm a commit. Missing if none has to. */
  readonly needsFollowers?: NeededFollowers;
  /**
   * The last test write, which Quorate tries as a client without committing it. Missing if none has been tried on the
   * present leader.
   */
  readonly clientCheck?: ClientCheck;
  /** Why clients cannot write. Missing if they can, and if that is unknown. */
  readonly outage?: Outage;
  /**
   * Standbys without which commits would wait forever, because synchronous replication needs them. Missing if
   * there are none.
   */
  readonly commitsNeed?: readonly string[];
  /** The commands that show a replication link at each of its ends. Missing in databases with votes. */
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

/** Why clients cannot write to a database although one replica is active. */
export interface Outage {
  /** The reason, without a full stop, e.g. `VirtualIP is on no node`. */
  readonly why: string;
  /** Only some writes fail. */
  readonly partly?: true;
  /** A run is still setting up what clients connect to: they could never write so far. */
  readonly initial?: true;
}

/** The result of a test write over the route that clients use. */
export interface ClientCheck {
  /** The node of the client. */
  readonly from: string;
  /** What it connected to, e.g. `tcp:172.28.31.11:6641`. */
  readonly address: string;
  /** Whether the server would have committed it. */
  readonly works: boolean;
}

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
export interface Prediction {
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

/** The standbys that have to confirm a commit. */
export interface NeededFollowers {
  /** With fewer confirmations than this, writes fail or wait. */
  readonly count: number;
  /** The nodes that can confirm now. Missing if every standby that is in sync can. */
  readonly among?: readonly string[];
}
