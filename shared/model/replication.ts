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
  readonly forecast?: FaultReactions;
}

/** What is known about a product's reactions to faults. The forecasts say nothing about a reaction that is missing. */
export interface FaultReactions {
  /** The product's name for the time after which a silent leader is replaced, e.g. `election timer`, `ttl`. */
  readonly timeoutName?: string;
  /** The product's default for that time. */
  readonly defaultTimeoutMs?: number;
  /**
   * Whether the leader gives up its role when its node is shut down cleanly. If false, the others wait for their
   * timeout, as after a crash.
   */
  readonly handsOverOnStop?: boolean;
  /** Whether a primary whose process is killed is started again on its node, normally before any failover. */
  readonly restartsInPlace?: boolean;
  /**
   * What a follower does after it has lost its data.
   * - `resync`: it copies the data again by itself.
   * - `new-server`: it starts as a new server, and the others still count the vote of the old one.
   * - `replace`: it cannot rejoin by itself.
   */
  readonly afterWipe?: 'resync' | 'new-server' | 'replace';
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

/** Whether a database is quorum-based: a majority of voters elects its leader. */
export const hasElections = ({ traits }: Pick<Replication, 'traits'>): boolean => traits.decides === 'majority';
