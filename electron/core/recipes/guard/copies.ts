import type { DatabaseView, Replica } from '../../../../shared/model/database.ts';
import type { Operator } from '../../steps/step.ts';

/** Two copies of a database, by their nodes. The writes of `source` only survive a change if `keeper` has them. */
export interface Pair {
  readonly database: DatabaseView;
  readonly source: string;
  readonly keeper: string;
}

/** Something that a change would lose. */
export interface Loss {
  /** What and how much, in a sentence without its full stop. */
  readonly what: string;
  /** A sentence that says how to keep it. */
  readonly instead: string;
}

/** How a product reads its copies for the guard. Each method throws LabError if a command fails. */
export interface Copies {
  /**
   * What `keeper` lacks of the writes that `source` has now, in a sentence without its full stop. A follower gets some
   * seconds for those that are on their way. Null only if it is certain that it lacks nothing.
   */
  lacks(operator: Operator, pair: Pair): Promise<string | null>;
  /**
   * Which copies `lacks` can compare, whatever their roles: those of all servers that respond, or also those of stopped
   * servers on running nodes. Without it, a copy that is to be erased is only compared with the one primary.
   */
  readonly compares?: 'servers' | 'running nodes';
  /**
   * Whether a copy is known to be empty, or to have only what the primary has sent. Without it, the guard goes by the
   * roles and terms that it has seen.
   * @param primary undefined if no other node is one
   */
  hasNothingOwn?(
    operator: Operator,
    database: DatabaseView,
    own: Replica,
    primary: Replica | undefined,
  ): Promise<boolean>;
  /** What only this node stores outside the databases. */
  stored?(operator: Operator, node: string): Promise<Loss | null>;
  /**
   * Data on a node that no other copy gets. That of a primary is gone after a crash or a change of roles, e.g. unlogged
   * tables. It is also asked about an old primary that does not respond.
   */
  unreplicated?(operator: Operator, database: DatabaseView, node: string): Promise<Loss | null>;
  /** Data that a server only has in memory, so that it comes back without it. */
  unsaved?(operator: Operator, database: DatabaseView, node: string): Promise<Loss | null>;
  /**
   * Why a server would start without its writes, as the files of its node show, also while that is stopped. A sentence
   * without its full stop.
   */
  readonly startsEmpty?: (operator: Operator, database: DatabaseView, node: string) => Promise<string | null>;
  /** The recipe does not say whether its servers start with their writes. */
  readonly isDiskUnknown?: true;
  /** Whether a server that responds is known to hold no data at all. */
  isEmpty?(operator: Operator, database: DatabaseView, node: string): Promise<boolean>;
  /** Why the manager wants to replace a primary that responds. Null if it does not. */
  givenUp?(operator: Operator, database: DatabaseView, node: string): Promise<string | null>;
  /**
   * Whether the manager's records on a node name it as the last primary. For {@link Copies.takesOver} while there is
   * none.
   */
  wasPromoted?(operator: Operator, node: string): Promise<boolean>;
  /**
   * What is lost if a manager promotes `keeper` as soon as it is back, before it has copied from the primary `source`.
   */
  takesOver?(operator: Operator, pair: Pair): Promise<Loss | null>;
}

/** A digest of the data on a node, apart from the rows of test clients. @throws LabError if it cannot be read */
export type Digest = (operator: Operator, node: string) => Promise<string>;
