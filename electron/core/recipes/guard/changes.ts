import type { DatabaseView } from '../../../../shared/model/database.ts';
import type { ReplicaPair } from './replica-comparer.ts';

/**
 * What a command is about to do to the replicas of a database. The guard checks each change for acknowledged writes
 * that it would lose.
 */
export type GuardedChange = DatabaseChange | NodeRemoval;

/** A node is removed, along with the data that only it stores outside the databases, e.g. LXD instances. */
type NodeRemoval = { readonly does: 'remove'; readonly node: string };

type DatabaseChange = { readonly database: DatabaseView } & (
  | {
      /** Another replica becomes the primary. */
      readonly does: 'promote';
      /** The node to promote. If missing, it can be any that the failover manager or the administrator chooses. */
      readonly candidate?: string;
      /** Nodes that keep their replica and role, because they are on the other side of a partition. */
      readonly exceptNodes?: readonly string[];
      /**
       * Set if faults can take the best replica away before the promotion. Every other replica then has to be up to
       * date, too.
       */
      readonly afterFaults?: true;
    }
  /**
   * The replica on this node is erased, or replaced by the primary's.
   * `isNew`: the node has never been a full member.
   */
  | { readonly does: 'erase'; readonly node: string; readonly isNew?: boolean }
  /**
   * The server on this node is killed.
   * `restartsInOldRole`: the server restarts in its old role, either because no other replica has taken over yet, or
   * because all replicas restart.
   */
  | { readonly does: 'crash'; readonly node: string; readonly restartsInOldRole: boolean }
  /**
   * The primary on this node loses its role, or is woken as a follower after it was replaced. This change only covers
   * data that is never replicated; a separate change compares the commits.
   */
  | { readonly does: 'demote'; readonly node: string }
  /**
   * The server on this node starts or restarts.
   * `keepsMemory`: the server is only resumed or reconnected.
   * `isImplied`: the start is a side effect of what the user requested.
   */
  | { readonly does: 'start'; readonly node: string; readonly keepsMemory?: boolean; readonly isImplied?: boolean }
  /**
   * The cut links of this node are healed, so the failover manager can reach it again.
   * `after`: set if the links only heal when a timed fault ends. Lists the nodes of which one takes over during that
   * fault.
   */
  | { readonly does: 'reunite'; readonly node: string; readonly after?: readonly string[] }
  /** The servers on these nodes shut down together. */
  | { readonly does: 'stop'; readonly nodes: readonly string[] }
  /**
   * The replica of `source` is replaced by the replica of `survivor`. Used where the recipe names the pair, stops the
   * writes and compares again. The two nodes need not be connected.
   */
  | ({ readonly does: 'replace' } & ReplicaPair)
);

/** The member of {@link GuardedChange} with this value of `does`. */
export type GuardedChangeOfKind<D extends GuardedChange['does']> = Extract<GuardedChange, { readonly does: D }>;
