import type { LabView } from '../../../shared/model/lab.ts';
import type { Millis } from '../../../shared/model/observed.ts';
import type { NodeCommand } from './step.ts';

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
export interface GuideStep {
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
  readonly probe?: NodeCommand;
  /**
   * Set if the step issues a join token, which `probe` then lists. Returns null if there is no valid one.
   * @param printedTexts the output of the commands that the user has typed
   */
  readonly readToken?: (probeOutput: string, printedTexts: readonly string[]) => IssuedToken | null;
  /** Removes what an earlier attempt has left, if that would make the next one fail. */
  readonly cleanUp?: readonly NodeCommand[];
}

/**
 * Returns commands as one step of the guide.
 * @param mainIndex the command that stands for the step in a list; by default the last one
 */
export const guided = (guide: GuideStep, commands: readonly NodeCommand[], mainIndex = -1): readonly NodeCommand[] =>
  commands.map((command) => ({ ...command, guide, ...(command === commands.at(mainIndex) && { isMain: true }) }));

/** Returns the result, subject and id of a step by which `node` creates the cluster. */
export const bootstrapOf = (node: string, id: string): Pick<GuideStep, 'id' | 'result' | 'subject'> => ({
  id: `${id}:${node}`,
  result: `Bootstrap ${node}`,
  subject: node,
});

/** Returns the result, subject and id of a step by which `node` joins the cluster. */
export const joinOf = (node: string, id: string): Pick<GuideStep, 'id' | 'result' | 'subject'> => ({
  id: `${id}:${node}`,
  result: `Add ${node}`,
  subject: node,
});

/** The `isDone` of a step whose result only its probe can see. */
export const onlyByProbe = (): boolean => false;
