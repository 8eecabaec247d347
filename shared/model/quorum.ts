/**
 * The state of a database with votes:
 * - `quorum`: a majority responds and has a leader.
 * - `no-leader`: a majority responds, but has no leader.
 * - `lost`: fewer voters than needed respond.
 * - `unknown`: no voter responds, or it depends on voters that are unobserved.
 *
 * A database without votes is never `lost`. It has `quorum` if one replica is active, `no-leader` if none is, and
 * `split` if several are.
 */
export type QuorumState = 'quorum' | 'no-leader' | 'lost' | 'split' | 'unknown';

/** The quorum of one database, calculated from the responses of its replicas. */
export interface Quorum extends Tally {
  /** How many nodes this database can lose, whichever they are, and keep its quorum and its writes. */
  readonly canLose: number;
}

/** Which replicas of a database currently work, and which lead. */
export interface Tally {
  readonly state: QuorumState;
  /**
   * Whether the database elects its leader by votes. If not, `voters` and `needed` are 0, and `voting` and `members`
   * treat each replica as a voter.
   */
  readonly votes: boolean;
  /** Number of servers with a vote, from the most reliable list of servers. 0 while unknown. */
  readonly voters: number;
  /** The number of voters that make a majority: floor(voters / 2) + 1. */
  readonly needed: number;
  /** The number of working voters: they respond, are connected to each other, and are not impaired. */
  readonly answering: number;
  /** The leader. If several nodes claim to lead, the one with the newest term, then the newest response. */
  readonly leader: string | null;
  /** The nodes that act as leaders: the elected leader or, without votes, all active replicas. */
  readonly leaders: readonly string[];
  /** In a split brain: the `leaders` that acknowledge no write. Missing if all do. */
  readonly waiting?: readonly string[];
  /** The newest term of all voters. */
  readonly term: number | null;
  /** The nodes of the working voters. */
  readonly voting: readonly string[];
  /** One sentence for each voter that responds but does not work, with the reason. */
  readonly impaired: readonly string[];
  /**
   * The nodes of all voters, working or not. There can be fewer than `voters`, because a voter may be outside the lab.
   */
  readonly members: readonly string[];
  /** Whether a voter is unobserved, so that no margin can be concluded. */
  readonly asking: boolean;
  /** The members on silent nodes, which do not count in `answering`. Missing if no replica is on one. */
  readonly silent?: readonly string[];
  /** The nodes that name another leader than the others. */
  readonly disagreeing: readonly string[];
  /** One sentence with the leader according to each node. Null if they agree. */
  readonly disagreement: string | null;
}
