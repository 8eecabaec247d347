import type { Millis } from './common.ts';
import type { Failure } from './error.ts';

/** One change of a lab, with its steps. */
export interface Run {
  readonly id: string;
  readonly lab: string;
  readonly kind: RunKind;
  /** E.g. `Deploy microovn-1`. */
  readonly title: string;
  readonly state: RunState;
  readonly startedAt: Millis;
  readonly endedAt: Millis | null;
  readonly steps: readonly Step[];
  /** Set if the run adds steps as it goes, so that their number is not known in advance. */
  readonly addsSteps?: true;
  readonly error?: Failure;
  /** How many objects this run has created. Cancelling the run removes them. */
  readonly made: { readonly containers: number; readonly networks: number };
  readonly receipt?: Receipt;
}

/** What a run does. `flow` is an action of the recipe. */
export type RunKind =
  | 'deploy'
  | 'finish'
  | 'add-node'
  | 'remove-node'
  | 'flow'
  | 'drill'
  | 'experiment'
  | 'prove'
  | 'take-snapshot'
  | 'restore-snapshot'
  | 'load-data'
  | 'destroy';

/**
 * The state of a run.
 * - `failed`: the run waits until the user chooses to retry, keep or undo it.
 * - `kept`: the run has failed, and what it had created was kept.
 * - `undone`: the run has failed or was cancelled, and what it had created was removed.
 */
export type RunState = 'running' | 'failed' | 'undoing' | 'done' | 'kept' | 'undone' | 'cancelled';

/** The state of a step or a command. */
export type StepState = 'todo' | 'running' | 'done' | 'skipped' | 'failed' | 'cancelled' | 'undone';

/** A step of a run. */
export interface Step {
  /** Unique in the run. */
  readonly id: string;
  readonly title: string;
  /** Where the step runs: the name of a node, `all` for several nodes, or `engine`. */
  readonly on: string;
  readonly state: StepState;
  readonly startedAt: Millis | null;
  readonly endedAt: Millis | null;
  readonly commands: readonly Command[];
  /** What a waiting step is still missing, or a remark such as `3 nodes at once`, or the step's result. */
  readonly note: string;
  /** Set if `note` is the step's result, e.g. which node took over a role. */
  readonly hasResult?: true;
  readonly error?: Failure;
}

/** One command of a step. Secrets are masked. */
export interface Command {
  /** Where the command runs: the name of a node, or `engine`. */
  readonly on: string;
  /** The command line, e.g. `microovn cluster join eyJzZWNyZXQiOi…`. */
  readonly line: string;
  readonly state: StepState;
  readonly startedAt: Millis | null;
  readonly endedAt: Millis | null;
  readonly exitCode: number | null;
  /** The last 16 kB of stdout and stderr, with masked secrets. */
  readonly output: string;
  readonly hasSecret: boolean;
}

/** The objects that a destroy or an undo removed, and those that it could not remove. */
export interface Receipt {
  readonly removed: readonly RemovedThing[];
  readonly remained: readonly (RemovedThing & { readonly why: string })[];
  /** Names of the snapshots that were kept at the user's request. Missing if there are none. */
  readonly keptSnapshots?: readonly string[];
  /** Number of terminals that were closed. */
  readonly closedTerminals: number;
  /** How long the removal took, in milliseconds. */
  readonly ms: number;
}

/** A container, network, volume or snapshot of a lab. */
export interface RemovedThing {
  readonly kind: 'container' | 'network' | 'volume' | 'snapshot';
  readonly name: string;
}
