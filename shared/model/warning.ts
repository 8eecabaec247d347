import type { WarningCode } from './warning-codes.ts';
import type { Advice } from '../verdict/remedy.ts';

/** A warning for the user. */
export interface Warning extends Advice {
  /** Names the cause, for scripts, e.g. `database/no-quorum`. */
  readonly code: WarningCode;
  /** What was observed. */
  readonly message: string;
  /** The node that the warning is about. */
  readonly node?: string;
  /** In the warning about a restart of the engine: the nodes that it has stopped. They are no faults of their own. */
  readonly stoppedNodes?: readonly string[];
  /** The id of the database that the warning is about. */
  readonly database?: string;
  /**
   * Marks a warning about a step of the setup that has not been done yet. Such a warning is hidden while the cluster is
   * being formed.
   */
  readonly unfinished?: true;
  /**
   * Marks a warning that a link fault could cause. Such a warning is hidden while the link from `node` to one of these
   * nodes is cut. An empty list stands for the link from `node` to the leader of any database.
   */
  readonly peers?: readonly string[];
}
