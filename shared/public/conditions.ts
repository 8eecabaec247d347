import type { Database } from './database.ts';
import type { Lab } from './inspection.ts';
import type { Entity } from './lab.ts';
import type { LabLink } from './link.ts';

/**
 * The data against which the conditions of walkthroughs and of `quorate wait` are evaluated. It is the lab as `inspect`
 * prints it, with three differences: each database has its `quorum`, `entities` is a plain list, and `links` has the
 * faults of all networks.
 */
export interface LabFacts extends Omit<Lab, 'entities'> {
  readonly databases: readonly (Database & { readonly quorum: Quorum })[];
  readonly entities: readonly Entity[];
  readonly links: readonly LabLink[];
}

/** The quorum of one database, calculated from the responses of its replicas. */
export interface Quorum {
  /**
   * The state of the database. In a database without elections, `quorum` means that exactly one replica accepts writes,
   * `no-leader` that none does, and `split` that several do.
   */
  readonly state: 'quorum' | 'no-leader' | 'lost' | 'split' | 'unknown';
  /** Whether the database elects its leader by a majority. If not, `voters` and `needed` are 0. */
  readonly votes: boolean;
  /** Number of servers with a vote. 0 while unknown. */
  readonly voters: number;
  /** Number of votes that make a majority. */
  readonly needed: number;
  /** Number of voters that respond, are connected to each other, and are not impaired. */
  readonly answering: number;
  /** How many nodes can fail at once, whichever they are, while this database keeps its quorum and accepts writes. */
  readonly canLose: number;
  /** The leader. If several nodes claim to lead, the one with the newest term. */
  readonly leader: string | null;
  /** The nodes that accept writes: the leader or, in a database without elections, all primaries. */
  readonly leaders: readonly string[];
  /** The nodes with a vote or, in a database without elections, those with a replica. */
  readonly members: readonly string[];
  /** The newest term of all voters. */
  readonly term: number | null;
}
