import type { DrillView } from './drill.ts';
import type { WireError } from '../errors.ts';
import type { LoadResult } from './data.ts';
import type { ExperimentView } from './experiment.ts';
import type { Millis } from './observed.ts';
import type { ProofView } from './proof.ts';

export type StepState = 'todo' | 'running' | 'done' | 'skipped' | 'failed' | 'cancelled' | 'undone';

/** One command of a step. Secrets are masked; `run.reveal` returns them. */
export interface CommandView {
  /** Where it runs: `engine`, or the name of a node. */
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
  /** The step of the product's guide that it belongs to. Missing for Quorate's plumbing. */
  readonly guide?: {
    readonly id: string;
    /** What the step achieves together with others, e.g. `Add node-2`. */
    readonly result: string;
    readonly title: string;
    readonly explanation: string;
    /** Set on the command that stands for the step: its line without stdin. */
    readonly shown?: string;
  };
}

export interface StepView {
  /**
   * The step's id in the plan. The app recognises two forms: `add:NODE` creates a token for a node, and `join:NODE`
   * lets the node join.
   */
  readonly id: string;
  readonly title: string;
  /** Where it runs: `engine`, the name of a node, or `all`. */
  readonly on: string;
  readonly state: StepState;
  readonly startedAt: Millis | null;
  readonly endedAt: Millis | null;
  readonly commands: readonly CommandView[];
  /** What a waiting step is still missing, or a remark, e.g. `3 nodes at once`. */
  readonly note: string;
  /** Set if `note` is what the step found out, e.g. which node took over a role. */
  readonly hasResult?: true;
  /** Set while the machine is so slow that the step gets more time. `note` then begins by saying so. */
  readonly isSlow?: true;
  readonly error?: WireError;
}

/** What the app and the command line say while a step `isSlow`. */
export const slowMachineNotice = 'This computer or the engine is slow, so Quorate waits longer.';

export type RunKind =
  | 'deploy'
  | 'finish'
  | 'add-node'
  | 'remove-node'
  | 'action'
  | 'drill'
  | 'experiment'
  | 'prove'
  | 'take-snapshot'
  | 'restore-snapshot'
  | 'load-data'
  | 'destroy';

/** Returns a run's kind as JSON output, events and the stored command history spell it: they call an action `flow`. */
export const toPublicRunKind = (kind: RunKind) => (kind === 'action' ? 'flow' : kind);

/**
 * The state of a run. The less obvious ones:
 * - `failed`: it waits until the user chooses to retry, keep or undo it.
 * - `kept`: it has failed, and nothing was removed.
 * - `undone`: it has failed or was cancelled, and everything that it had created was removed.
 */
export type RunState = 'running' | 'failed' | 'undoing' | 'done' | 'kept' | 'undone' | 'cancelled';

export interface RemovedObject {
  readonly kind: 'container' | 'network' | 'volume' | 'snapshot';
  readonly name: string;
}

/** The objects that a destroy or an undo removed, and those that it could not remove. */
export interface RemovalReceipt {
  readonly removed: readonly RemovedObject[];
  readonly remained: readonly (RemovedObject & { readonly why: string })[];
  /** Names of the snapshots that were kept at the user's request. Missing if there are none. */
  readonly keptSnapshots?: readonly string[];
  /** Number of terminals that were closed. */
  readonly closedTerminals: number;
  /** How long the removal took. */
  readonly ms: number;
}

/** Everything that is known about a run at one moment. */
export interface RunView {
  readonly id: string;
  readonly lab: string;
  readonly kind: RunKind;
  /** E.g. `Deploy microovn-1`. */
  readonly title: string;
  /** The name of the snapshot that it takes or restores. */
  readonly snapshot?: string;
  readonly state: RunState;
  readonly startedAt: Millis;
  readonly endedAt: Millis | null;
  readonly steps: readonly StepView[];
  /** Set if its next steps depend on results, so their number is not known. */
  readonly addsSteps?: true;
  readonly error?: WireError;
  /** The numbers of objects that this run has created. Cancelling the run removes them. */
  readonly made: { readonly containers: number; readonly networks: number };
  readonly receipt?: RemovalReceipt;
  /** The state or result of a drill. */
  readonly drill?: DrillView;
  /** The state or result of an experiment. */
  readonly experiment?: ExperimentView;
  /** The state or result of a proof. */
  readonly proof?: ProofView;
  /** The result of a `load-data` run. Null unless it has succeeded. */
  readonly loaded?: LoadResult | null;
}

/** The id of a restore's last step, which changes nothing and only waits until the lab works as before. */
export const restoreWaitStepId = 'settled';

/** Whether a run is a restore that has completed every step before its final wait. */
export const hasRestoredEverything = ({ kind, steps }: Pick<RunView, 'kind' | 'steps'>): boolean =>
  kind === 'restore-snapshot' &&
  steps.at(-1)?.id === restoreWaitStepId &&
  steps.slice(0, -1).every(({ state }) => state === 'done' || state === 'skipped');
