import type { DatabaseView } from '../../../../shared/model/database.ts';
import type { Pair } from './copies.ts';

/** What a command is about to do to the copies of a database. */
export type Change = DatabaseChange | NodeRemoval;

/** A node goes away with what only it stores outside the databases, e.g. instances. */
type NodeRemoval = { readonly does: 'remove'; readonly node: string };

type DatabaseChange = { readonly database: DatabaseView } & (
  | {
      /** Another copy becomes the primary. */
      readonly does: 'promote';
      /** Without it, any that the manager or the operator chooses. */
      readonly heir?: string;
      /** Nodes that keep their copy and role, because they are beyond a partition. */
      readonly except?: readonly string[];
      /** Faults can take the best copy away first, so every other one has to be current, too. */
      readonly afterFaults?: true;
    }
  /** The copy on this node is erased, or replaced by that of the primary. `isNew`: it has never been a full member. */
  | { readonly does: 'erase'; readonly node: string; readonly isNew?: boolean }
  /**
   * The server on this node is killed. `returnsAsItWas`: it starts again before another copy has taken over, or all
   * copies start again.
   */
  | { readonly does: 'crash'; readonly node: string; readonly returnsAsItWas: boolean }
  /**
   * The primary on this node loses its role, or has been replaced and is woken as a follower. Its commits are compared
   * by another change.
   */
  | { readonly does: 'demote'; readonly node: string }
  /**
   * The server on this node starts or restarts. `keepsMemory`: it is only resumed or reconnected. `isImplied`: the user
   * has asked for something else.
   */
  | { readonly does: 'start'; readonly node: string; readonly keepsMemory?: boolean; readonly isImplied?: boolean }
  /**
   * A manager gets this node back, whose links were cut. `after`: only when a fault ends by itself, during which one of
   * these nodes takes over.
   */
  | { readonly does: 'reunite'; readonly node: string; readonly after?: readonly string[] }
  /** The servers on these nodes shut down together. */
  | { readonly does: 'stop'; readonly nodes: readonly string[] }
  /**
   * For a product that chooses the copies itself, because it stops the writes and compares again. They need not be
   * connected then.
   */
  | ({ readonly does: 'replace' } & Pair)
);

export type ChangeOf<D extends Change['does']> = Extract<Change, { readonly does: D }>;
