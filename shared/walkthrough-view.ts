import type { WireError } from './errors.ts';
import type { Millis } from './lab.ts';
import type { Problem, WalkthroughStep } from './walkthrough.ts';

/** `unknown`: it could not be checked, e.g. because a node does not respond. That is different from `open`. */
export type CheckState = 'open' | 'done' | 'unknown';

export interface CheckView {
  readonly state: CheckState;
  /** What was seen, and what is missing, e.g. `node-3 is not a member yet; 2 of 3 nodes are`. Empty before the first answer. */
  readonly message: string;
  /** When it got this state. */
  readonly since: Millis;
}

export interface CommandView {
  /** As it will be typed, with the lab's name and saved values filled in, and secrets masked, e.g. `microovn cluster join eyJzZWNyZXQiOi…`. */
  readonly line: string;
  /** Whether it was typed in a terminal of its node, or run by Quorate, since this step began. */
  readonly ran: boolean;
  /** Names of saved values that it needs and that are not known yet, e.g. `token`. */
  readonly missing: readonly string[];
}

/** Something that a walkthrough does with the lab at the moment. */
export interface WalkthroughWork {
  readonly kind: 'deploy' | 'solve' | 'jump';
  /** What is being done now, e.g. `microovn cluster add node-2`. */
  readonly message: string;
  /** The run that does it, if there is one. */
  readonly runId: string | null;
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
  /** By the id of the check. */
  readonly checks: Readonly<Record<string, CheckView>>;
  /** By the id of the command. */
  readonly commands: Readonly<Record<string, CommandView>>;
  /** Indices of the choices that were made, by the id of the question. */
  readonly answers: Readonly<Record<string, readonly number[]>>;
  /** All checks are done now, and all questions are answered correctly. */
  readonly complete: boolean;
  readonly work: WalkthroughWork | null;
  /** Why the last work failed; null once something else is started. */
  readonly error: WireError | null;
  /** Mistakes in a file that was changed meanwhile. The last version without mistakes is shown. */
  readonly problems: readonly Problem[];
}

export interface StepProgress {
  readonly id: string;
  readonly title: string;
  /** `skipped`: a later step was shown before this one was complete. */
  readonly state: 'todo' | 'done' | 'skipped';
  /** Whether a snapshot of its start exists, so that a jump takes seconds. Otherwise the steps before it are played first. */
  readonly saved: boolean;
}
