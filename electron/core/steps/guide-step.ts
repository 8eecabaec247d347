import type { LabView } from '../../../shared/model/lab.ts';
import type { Millis } from '../../../shared/model/observed.ts';

/** An unused join token that the cluster has issued. */
export interface IssuedToken {
  /** Null if neither the cluster nor the output of a typed command has its text. */
  readonly text: string | null;
  readonly expiresAt: Millis | null;
}

/**
 * Marks consecutive commands on one node as a step of the product's guide, as opposed to Quorate's plumbing. A deploy
 * lists these steps, and a user who forms the cluster by hand types them. The plumbing is then left to
 * `quorate finish --form`, so it must be idempotent.
 */
export interface GuideStepOf<Command> {
  /** Unique in the plan. */
  readonly id: string;
  /** What it achieves together with other steps, e.g. `Add node-2`. */
  readonly result: string;
  readonly title: string;
  /** One sentence on what it does. */
  readonly explanation: string;
  /** The node that it brings into the cluster. */
  readonly subject: string;
  /**
   * Whether the view shows the step's result. By default, that is so once `subject` is a member.
   * @param hasPassedProbe whether the probe of the step with this id has succeeded
   */
  readonly isDone?: (view: LabView, hasPassedProbe: (id: string) => boolean) => boolean;
  /** Succeeds if the result exists, for a result that the view shows late or never. It changes nothing. */
  readonly probe?: Command;
  /**
   * Set if the step issues a join token, which `probe` then lists. Returns null if there is no valid one.
   * @param printedTexts the output of the commands that the user has typed
   */
  readonly readToken?: (probeOutput: string, printedTexts: readonly string[]) => IssuedToken | null;
  /** Returns why the step would fail at the moment, as a clause, or null. The user is then told to wait. */
  readonly findObstacle?: (view: LabView) => string | null;
  /** Removes what an earlier attempt has left, if that would make the next one fail. */
  readonly cleanUp?: readonly Command[];
}
