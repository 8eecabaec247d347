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
  /** When it got this state. */
  readonly since: Millis;
}

/** The state of a walkthrough's command, whether the learner typed it or Quorate ran it. */
export interface CommandState {
  /**
   * `done`: the command has succeeded once, or has failed once if it is meant to fail. A later run does not reset that.
   */
  readonly state: 'todo' | 'running' | 'done' | 'failed';
  /** About its last run, e.g. `It failed with exit code 1.` Can have `code`. Empty if there is nothing to say. */
  readonly note: string;
  /** The end of what it printed, if it failed or did not run in a terminal. Secrets are masked. */
  readonly output: string;
}

export interface WalkthroughCommandView extends CommandState {
  /** As it can be typed, e.g. `microovn cluster join $token`. */
  readonly line: string;
  /** The saved outputs that it uses. */
  readonly values: readonly SavedValue[];
}

export interface SavedValue {
  /** E.g. `token`. */
  readonly name: string;
  /** Secrets are masked, e.g. `eyJzZWNyZXQiOi…`. Null while it is not known. */
  readonly shown: string | null;
  /** Index of the step whose command prints it. */
  readonly step: number;
}

/** A task that a walkthrough is performing on the lab. */
export interface WalkthroughWork {
  readonly kind: 'deploy' | 'solve' | 'jump';
  /** What is being done now, e.g. `microovn cluster add node-2`. */
  readonly message: string;
  /** The run that does it, if there is one. */
  readonly runId: string | null;
  /**
   * Where a command is typed now. `key` is that of the terminal; null while the node has none that waits for a command.
   */
  readonly terminal?: { readonly node: string; readonly key: string | null };
}

/** The walkthrough of a lab, at the step that is shown. */
export interface WalkthroughView {
  readonly lab: string;
  readonly name: string;
  readonly title: string;
  readonly shipped: boolean;
  readonly steps: readonly StepProgress[];
  /** Index of the step that is shown. */
  readonly at: number;
  readonly step: WalkthroughStep;
  /** The node of the step's first command that is not done; null if there is none. */
  readonly firstNode: string | null;
  /** By the id of the check. */
  readonly checks: Readonly<Record<string, CheckView>>;
  /** By the id of the command. */
  readonly commands: Readonly<Record<string, WalkthroughCommandView>>;
  /** Indices of the choices that were made, by the id of the question. */
  readonly answers: Readonly<Record<string, readonly number[]>>;
  /** All checks are done now, and all questions are answered correctly. */
  readonly complete: boolean;
  /** Indices of earlier steps that were skipped without running their commands, so that this step may not work. */
  readonly missed: readonly number[];
  /** True while nodes that the step names, e.g. the leader, are still being looked up, so it cannot be shown yet. */
  readonly waiting: boolean;
  /** The closing summary. Set after the last step, in whose place it is shown. */
  readonly end: WalkthroughEnd | null;
  readonly work: WalkthroughWork | null;
  /**
   * Why the last task (`work`) failed. Null again once another task starts, or the learner has done the failed task by
   * hand.
   */
  readonly error: WireError | null;
  /** Validation errors in a file that was changed meanwhile. The last valid version is shown. */
  readonly problems: readonly ValidationProblem[];
}

export interface WalkthroughEnd {
  /** Sentences that sum it up. They can have `code`. */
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
   * Whether a snapshot of its start exists, so that a jump takes seconds. Otherwise the steps before it are played
   * first.
   */
  readonly saved: boolean;
}
