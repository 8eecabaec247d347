import type { DatabaseView } from '../../../../shared/model/database.ts';
import type { ReplicaPair } from './replica-comparer.ts';

/**
 * What a command is about to do to the replicas of a database. The guard checks each change for acknowledged writes
 * that it would lose.
 */
export type GuardedChange = DatabaseChange | NodeRemoval;

/** A node is removed, along with the data that only it stores outside the databases, e.g. LXD instances. */
type NodeRemoval = { readonly kind: 'remove'; readonly node: string };

type DatabaseChange = { readonly database: DatabaseView } & (
  | {
      /** Another replica becomes the primary. */
      readonly kind: 'promote';
      /** The node to promote. If missing, it can be any that the failover manager or the administrator chooses. */
      readonly candidate?: string;
      /** Nodes that keep their replica and role, because they are on the other side of a partition. */
      readonly exceptNodes?: readonly string[];
      /**
       * Set if other faults can take the most up-to-date replica away before the promotion. Every other replica then
       * has to be up to date, too.
       */
      readonly followsOtherFaults?: true;
    }
  /** The replica on this node is erased, or replaced by the primary's. */
  | {
      readonly kind: 'erase';
      readonly node: string;
      /** Whether the node has never been a full member. */
      readonly wasNeverMember?: boolean;
    }
  /** The server on this node is killed. */
  | {
      readonly kind: 'crash';
      readonly node: string;
      /** True if no other replica has taken over by the time it restarts, or if all replicas restart. */
      readonly restartsInOldRole: boolean;
    }
  /**
   * The primary on this node loses its role, or an old primary returns as a follower after a failover. This change only
   * covers data that is never replicated; a separate change compares the commits.
   */
  | { readonly kind: 'demote'; readonly node: string }
  /** The server on this node starts or restarts. */
  | {
      readonly kind: 'start';
      readonly node: string;
      /** Whether the server is only resumed or reconnected. */
      readonly keepsMemory?: boolean;
      /** Whether the start is part of another command, rather than requested by the user. */
      readonly isSideEffect?: boolean;
    }
  /** The cut links of this node are healed, so the failover manager can reach it again. */
  | {
      readonly kind: 'reunite';
      readonly node: string;
      /** Set if the links only heal when a timed fault ends. One of these nodes takes over during that fault. */
      readonly promotionCandidates?: readonly string[];
    }
  /** The servers on these nodes shut down together. */
  | { readonly kind: 'stop'; readonly nodes: readonly string[] }
  /**
   * The replica on the node `source` is replaced by the replica on the node `survivor`. Unlike `erase`, this names the
   * replica that is kept, and the two nodes need not be connected.
   */
  | ({ readonly kind: 'replace' } & ReplicaPair)
);

/** The member of {@link GuardedChange} with this `kind`. */
export type GuardedChangeOfKind<Kind extends GuardedChange['kind']> = Extract<GuardedChange, { readonly kind: Kind }>;
