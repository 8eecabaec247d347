import type { DatabaseView } from '../../../../shared/model/database.ts';
import type { Replica } from '../../../../shared/model/replica.ts';
import type { Operator } from '../../steps/step.ts';

/**
 * Two replicas of a database, identified by their nodes. The writes of `source` only survive a change if `survivor` has
 * them.
 */
export interface ReplicaPair {
  readonly database: DatabaseView;
  readonly source: string;
  readonly survivor: string;
}

/** Data that a change would lose. */
export interface DataLoss {
  /** What is lost and how much, in a sentence without its full stop. */
  readonly description: string;
  /** A sentence that says how to avoid the loss. */
  readonly advice: string;
}

/**
 * The product-specific queries with which the guard finds out whether a change would lose data. Each method throws
 * LabError if a command fails.
 */
export interface ReplicaComparer {
  /**
   * Describes the writes that `source` has and `survivor` lacks, in a sentence without its full stop. Waits a few
   * seconds for writes that are still being replicated. Returns null only if it is certain that nothing is missing.
   */
  findMissingWrites(operator: Operator, pair: ReplicaPair): Promise<string | null>;
  /**
   * Which replicas `findMissingWrites` can compare with each other, whatever their roles.
   * - `servers`: the replicas of all responding servers.
   * - `running nodes`: also the replicas of stopped servers, if their nodes are running.
   * - missing: a replica can only be compared with the primary, and there must be exactly one primary.
   */
  readonly comparableReplicas?: 'servers' | 'running nodes';
  /**
   * Whether a replica is known to be empty, or to have only what the primary has sent. Without this method, the guard
   * decides from the observed roles and terms.
   * @param primary undefined if no other node is a primary
   */
  hasNoUniqueWrites?(
    operator: Operator,
    database: DatabaseView,
    replica: Replica,
    primary: Replica | undefined,
  ): Promise<boolean>;
  /** Returns the data that only this node stores outside the databases, or null. */
  findNodeLocalData?(operator: Operator, node: string): Promise<DataLoss | null>;
  /**
   * Returns the data on a node that is never replicated, e.g. unlogged tables, or null. A primary loses such data in a
   * crash or a change of roles. This is also called for an old primary that does not respond.
   */
  findUnreplicatedData?(operator: Operator, database: DatabaseView, node: string): Promise<DataLoss | null>;
  /** Returns the data that a server only has in memory, and so loses in a restart, or null. */
  findUnsavedData?(operator: Operator, database: DatabaseView, node: string): Promise<DataLoss | null>;
  /**
   * Returns why a server would start without its writes, in a sentence without its full stop, or null. It reads the
   * node's files, which also works while the node is stopped.
   */
  readonly explainEmptyStart?: (operator: Operator, database: DatabaseView, node: string) => Promise<string | null>;
  /** Set if the recipe does not say whether its servers still have their writes after a restart. */
  readonly isPersistenceUnknown?: true;
  /** Whether a server that responds is known to hold no data at all. */
  isEmpty?(operator: Operator, database: DatabaseView, node: string): Promise<boolean>;
  /**
   * Returns why the failover manager (Patroni, Sentinel, Pacemaker) wants to replace a primary that responds, or null
   * if it does not.
   */
  explainPendingFailover?(operator: Operator, database: DatabaseView, node: string): Promise<string | null>;
  /**
   * Whether the failover manager's records on a node name that node as the last primary. While there is no primary, the
   * guard uses this to choose the `source` for {@link ReplicaComparer.findTakeoverLoss}.
   */
  wasPromoted?(operator: Operator, node: string): Promise<boolean>;
  /**
   * Returns what is lost if the failover manager promotes the returning node `survivor` before that node has replicated
   * from the primary `source`.
   */
  findTakeoverLoss?(operator: Operator, pair: ReplicaPair): Promise<DataLoss | null>;
}

/**
 * Computes a digest of the data on a node, apart from the rows of test clients.
 * @throws LabError if it cannot be read
 */
export type ReplicaDigester = (operator: Operator, node: string) => Promise<string>;
