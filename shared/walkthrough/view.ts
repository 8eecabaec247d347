import type { WireError } from '../errors.ts';
import type { Millis } from '../model/observed.ts';
import type { ValidationProblem, WalkthroughStep } from './walkthrough.ts';

/**
 * The state of a walkthrough's check. `open`: not met yet. `unknown`: it could not be checked, e.g. because a node does
 * not respond.
 */
export type CheckState = 'open' | 'done' | 'unknown';

export interface CheckView {
  readonly state: CheckState;
  /**
   * What was observed, and what is missing, e.g. `node-3 is not a member yet; 2 of 3 nodes are`. Empty before the first
   * result.
   */
  readonly message: string;
  /** When the check entered this state. */
  readonly since: Millis;
}

/** The state of a walkthrough's command, whether the learner typed it or Quorate ran it. */
export interface CommandState {
  /**
   * `done`: the command has had its expected outcome once, which for some commands is a failure. Running it again does
   * not reset that.
   */
  readonly state: 'todo' | 'running' | 'done' | 'failed';
  /** A remark on its last execution, e.g. `It failed with exit code 1.` Backticks mark code. Empty if there is none. */
  readonly note: string;
  /** The end of the command's output, with secrets masked. Only set if the command failed or ran outside a terminal. */
  readonly output: string;
}

export interface WalkthroughCommandView extends CommandState {
  /** The command line as the learner can type it, e.g. `microovn cluster join $token`. */
  readonly line: string;
  /** The variables that the command line uses. */
  readonly values: readonly SavedValue[];
}

/** The output of a command, saved in a variable for later commands. */
export interface SavedValue {
  /** The variable's name, e.g. `token`. */
  readonly name: string;
  /** The value for display, shortened if it is a secret, e.g. `eyJzZWNyZXQiOi…`. Null while it is not known. */
  readonly maskedValue: string | null;
  /** The index of the step whose command prints the value. */
  readonly step: number;
}

/**
 * Work that Quorate is doing on the lab for a walkthrough: deploying the lab (`deploy`), running the current step's
 * remaining commands (`solve`), or putting the lab into the state in which another step begins (`jump`).
 */
export interface WalkthroughWork {
  readonly kind: 'deploy' | 'solve' | 'jump';
  /** What is being done now, e.g. `microovn cluster add node-2`. */
  readonly message: string;
  /** The run that does the work, if there is one. */
  readonly runId: string | null;
  /** The terminal in which Quorate is typing a command. Its `key` is null while the node has no idle terminal. */
  readonly terminal?: { readonly node: string; readonly key: string | null };
}

/** The state of a lab's walkthrough, with the details of its current step. */
export interface WalkthroughView {
  readonly lab: string;
  readonly name: string;
  readonly title: string;
  /** Whether the walkthrough is part of Quorate, rather than a user's file. */
  readonly shipped: boolean;
  readonly steps: readonly StepProgress[];
  /** The index of the current step. */
  readonly at: number;
  readonly step: WalkthroughStep;
  /** The node of the step's first command that is not done; null if there is none. */
  readonly nextCommandNode: string | null;
  /** By the id of the check. */
  readonly checks: Readonly<Record<string, CheckView>>;
  /** By the id of the command. */
  readonly commands: Readonly<Record<string, WalkthroughCommandView>>;
  /** The indices of the choices that the learner has selected, by the id of the question. */
  readonly answers: Readonly<Record<string, readonly number[]>>;
  /** Whether all checks of the current step are done, and all its questions are answered correctly. */
  readonly complete: boolean;
  /**
   * The indices of earlier steps that were skipped without running their commands. The current step may then not work.
   */
  readonly missedStepIndices: readonly number[];
  /**
   * True while the current step cannot be shown, because a node that it names by role, e.g. the leader, is not known
   * yet.
   */
  readonly isResolvingNodes: boolean;
  /** The closing summary, which replaces the step once the last one is finished. Null until then. */
  readonly end: WalkthroughEnd | null;
  readonly work: WalkthroughWork | null;
  /** Why the last `work` failed. Null again once other work starts, or the learner has done the failed work by hand. */
  readonly error: WireError | null;
  /** Set if `error` is that of the lab's deploy, so that no step can be done. */
  readonly hasDeployFailed?: true;
  /** Validation errors, if the walkthrough's file was edited after the start. The last valid version stays in use. */
  readonly problems: readonly ValidationProblem[];
}

export interface WalkthroughEnd {
  /** Sentences that sum up the walkthrough. Backticks mark code. */
  readonly learned: readonly string[];
  /** Name of the next walkthrough of the course; null if there is none. */
  readonly next: string | null;
}

export interface StepProgress {
  readonly id: string;
  readonly title: string;
  /** `skipped`: a later step was shown before this one was complete. */
  readonly state: 'todo' | 'done' | 'skipped';
  /**
   * Whether a snapshot of the step's start exists, so that a jump to it takes seconds. Otherwise a jump runs the
   * earlier steps first.
   */
  readonly hasSnapshot: boolean;
  /** Set if a jump to the step destroys the lab with its snapshots, and deploys a new one. */
  readonly jumpDeploysLab?: true;
}
