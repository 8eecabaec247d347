import type { DrillParameters, DrillView } from '../../../../shared/model/drill.ts';
import type { WithChangedTimers } from '../../../../shared/model/timer.ts';
import type { FailoverResource } from '../../../core/recipes/workloads.ts';

/**
 * The fixed facts of one drill, chosen when it is planned: which lab and node it breaks, where it writes from, and what
 * the user requested.
 */
export interface DrillSubject extends WithChangedTimers {
  readonly lab: string;
  readonly recipe: string;
  /** The method by which clients reach the servers, if the recipe has several. */
  readonly clientRoute?: string;
  /** The database that the clients write to. */
  readonly database: { readonly id: string; readonly title: string };
  /** The node to break. */
  readonly target: string;
  /** Whether `target` led the database before the fault. */
  readonly wasLeader: boolean;
  /** The node on which the canary runs. */
  readonly writerNode: string;
  /** The event shown once the fault is injected, e.g. `node-1 killed`. */
  readonly faultEventText: string;
  /**
   * Returns the commands that repair the node: they bring it back, and make it a standby in each database where another
   * node has been promoted by hand. Null if a supervisor restarts the node's server.
   */
  readonly getRepairCommands: (() => DrillView['remedy']) | null;
  /** What has to move off the broken node before traffic flows again, such as a gateway. */
  readonly failoverResources: readonly FailoverResource[];
  readonly parameters: DrillParameters;
}
