/**
 * The state of a database with votes:
 * - `quorum`: a majority responds and has a leader.
 * - `no-leader`: a majority responds, but has no leader.
 * - `lost`: fewer voters than needed respond.
 * - `unknown`: no voter responds, or not every voter was polled yet.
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
   * Whether the database has votes. If not, `voters` and `needed` are 0, and the lists below contain the nodes with
   * replicas.
   */
  readonly votes: boolean;
  /** Number of servers with a vote, from the most reliable list of servers. 0 while unknown. */
  readonly voters: number;
  /** floor(voters / 2) + 1 */
  readonly needed: number;
  /** Number of voters that respond, are connected to each other, and are not impaired. */
  readonly answering: number;
  /** The leader. If several nodes claim to lead, the one with the newest term, then the newest response. */
  readonly leader: string | null;
  /** The nodes that accept writes: the leader, or all active replicas. */
  readonly leaders: readonly string[];
  /** In a split brain: the `leaders` that acknowledge no write. Missing if all do. */
  readonly waiting?: readonly string[];
  /** The newest term of all voters. */
  readonly term: number | null;
  /** The nodes that are counted in `answering`. */
  readonly voting: readonly string[];
  /** Why voters that respond are not counted, one sentence each. */
  readonly impaired: readonly string[];
  /**
   * The nodes with a vote, responding or not. There can be fewer than `voters`, because a server may not belong
   * to a node of the lab.
   */
  readonly members: readonly string[];
  /** Whether the first response of a voter is still missing, so that nothing can be concluded yet. */
  readonly asking: boolean;
  /** The nodes that name another leader than the others. */
  readonly disagreeing: readonly string[];
  /** One sentence with the leader according to each node. Null if they agree. */
  readonly disagreement: string | null;
}
