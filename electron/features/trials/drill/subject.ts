import type { DrillAsked, DrillView } from '../../../../shared/model/drill.ts';
import type { Move } from '../../../core/recipes/workloads.ts';

/** The lab and the node of a drill. */
export interface DrillSubject {
  readonly lab: string;
  readonly recipe: string;
  /** How clients reach the servers, if the recipe has several ways. */
  readonly way?: string;
  /** The database that the clients write to. */
  readonly database: { readonly id: string; readonly title: string };
  /** The node to break. */
  readonly target: string;
  /** Whether `target` led the database. */
  readonly led: boolean;
  /** The node of the writer. */
  readonly from: string;
  /** Shown once the fault is made, e.g. `node-1 killed`. */
  readonly done: string;
  /**
   * The commands that bring the node back, and make it follow in the databases that were promoted by hand so far. Null
   * if a supervisor does.
   */
  readonly remedy: (() => DrillView['remedy']) | null;
  /** What has to leave the broken node until traffic flows again. */
  readonly moves: readonly Move[];
  readonly asked: DrillAsked;
}
