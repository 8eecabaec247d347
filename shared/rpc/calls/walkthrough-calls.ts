import * as v from 'valibot';
import { labNameInput, walkthroughNameField } from '../names.ts';
import type { WalkthroughDraft } from '../../walkthrough/walkthrough.ts';

/** A step of the walkthrough of a lab, by its index. */
const walkthroughStep = v.strictObject({ lab: v.string(), step: v.pipe(v.number(), v.integer(), v.minValue(0)) });
const walkthroughCommand = v.strictObject({ lab: v.string(), command: v.string() });

/** The calls for walkthroughs. */
export const walkthroughCalls = {
  /** Starts a walkthrough, or continues it. */
  'walkthrough.start': v.strictObject({
    ...walkthroughNameField,
    /**
     * The lab to use, if it is suitable. Default: the lab in which the walkthrough last ran, or a new one if that lab
     * is gone.
     */
    lab: v.optional(v.string()),
    /** The user has seen the commands of a walkthrough that does not ship with Quorate. */
    confirmed: v.optional(v.boolean()),
    /** The user has also agreed to the privileges that its labs have over the host. */
    hostRights: v.optional(v.boolean()),
  }),
  /** Shows another step. Changes nothing in the lab. */
  'walkthrough.show': walkthroughStep,
  /**
   * Puts the lab into the state in which a step begins, and shows that step. Later changes are lost. The call returns
   * when the jump is done. The jump continues even if the caller disconnects.
   */
  'walkthrough.jump': walkthroughStep,
  /**
   * Runs the remaining commands of the current step, and returns when they are done. If a page of the app opens
   * terminals for them, they run there. They continue even if the caller disconnects.
   */
  'walkthrough.solve': labNameInput,
  /** Stops `walkthrough.solve`. */
  'walkthrough.stop': labNameInput,
  /**
   * Returns the text of a command, with its saved values filled in, and the node in whose terminal to type it. The text
   * can contain secrets.
   */
  'walkthrough.fill': walkthroughCommand,
  /**
   * Runs a Quorate command of the walkthrough, e.g. `quorate kill`, which the user has confirmed. Returns when it is
   * done.
   */
  'walkthrough.run': walkthroughCommand,
  'walkthrough.answer': v.strictObject({
    lab: v.string(),
    question: v.string(),
    choice: v.pipe(v.number(), v.integer(), v.minValue(0)),
  }),
  /**
   * Shows the walkthrough's closing page in place of the last step, until another step is shown or the walkthrough is
   * left.
   */
  'walkthrough.finish': labNameInput,
  /** Ends the walkthrough of a lab. The lab and the progress are kept. */
  'walkthrough.leave': labNameInput,
  /**
   * Stores a copy of a walkthrough file that was chosen in a browser, which does not reveal the file's path. It
   * replaces an earlier copy with the same file name. Returns the name by which other calls refer to the walkthrough.
   */
  'walkthrough.keepFile': v.strictObject({
    fileName: v.pipe(v.string(), v.minLength(1), v.maxLength(200)),
    base64: v.pipe(v.string(), v.maxLength(1_400_000)),
  }),
  /** Begins to record what is typed and done in a lab, as the draft of a walkthrough. */
  'walkthrough.record': labNameInput,
  /** Ends the recording. The draft is also stored as a file, which can be started as a walkthrough. */
  'walkthrough.endRecording': labNameInput,
} as const;

/** The results of {@link walkthroughCalls}. */
export interface WalkthroughOutputs {
  /** `runId` identifies the run that deploys the lab. It is null if an existing lab is used. */
  'walkthrough.start': { readonly lab: string; readonly runId: string | null };
  'walkthrough.show': void;
  'walkthrough.jump': void;
  'walkthrough.solve': void;
  'walkthrough.stop': void;
  /**
   * `busy` lists the keys of the terminals in which a program other than the shell, e.g. an editor, would get the text.
   * It is missing if there are none.
   */
  'walkthrough.fill': { readonly node: string; readonly text: string; readonly busy?: readonly string[] };
  'walkthrough.run': void;
  'walkthrough.answer': void;
  'walkthrough.finish': void;
  'walkthrough.leave': void;
  'walkthrough.keepFile': { readonly name: string };
  'walkthrough.record': void;
  'walkthrough.endRecording': WalkthroughDraft;
}
