import type { WarningCode } from './warning-codes.ts';
import type { Advice } from '../verdict/remedy.ts';

/** A warning for the user. */
export interface Warning extends Advice {
  /** Names the cause, for scripts, e.g. `database/no-quorum`. */
  readonly code: WarningCode;
  /** What was observed. */
  readonly message: string;
  /** The node that it is about. */
  readonly node?: string;
  /** Id of the database that it is about. */
  readonly database?: string;
  /** Set if it is about a part of the setup that is missing, so it is left out while the cluster is being formed. */
  readonly unfinished?: true;
  /**
   * Set if a link fault could be the cause. It lists the nodes at the other end of the link from `node`; an empty list
   * stands for any leader. The warning is left out while that link is cut.
   */
  readonly peers?: readonly string[];
}
