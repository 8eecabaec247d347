import * as v from 'valibot';
import { labNameInput, walkthroughName } from '../names.ts';
import type { WalkthroughDraft } from '../../walkthrough/walkthrough.ts';

/** A step of the walkthrough of a lab, by its index. */
const walkthroughStep = v.strictObject({ lab: v.string(), step: v.pipe(v.number(), v.integer(), v.minValue(0)) });
const walkthroughCommand = v.strictObject({ lab: v.string(), command: v.string() });

/** The calls for walkthroughs. */
export const walkthroughCalls = {
  /**
   * Starts a walkthrough, or continues it. With `lab`, it uses that lab if it is suitable. Without `lab`, it uses the
   * lab in which the walkthrough last ran, or deploys one if that lab is gone. `confirmed` means that the user has seen
   * the commands of a walkthrough that is not part of Quorate.
   */
  'walkthrough.start': v.strictObject({
    ...walkthroughName,
    lab: v.optional(v.string()),
    confirmed: v.optional(v.boolean()),
    /** The user has also agreed to the privileges that its labs have over the host. */
    hostRights: v.optional(v.boolean()),
  }),
  /** Shows another step. Changes nothing in the lab. */
  'walkthrough.show': walkthroughStep,
  /**
   * Puts the lab into the state in which a step begins, and shows that step. Later changes are lost. Returns when it is
   * done, but continues if its caller disconnects.
   */
  'walkthrough.jump': walkthroughStep,
  /**
   * Runs the commands of the current step that are still to do, in terminals of their nodes if a page opens them.
   * Returns when it is done.
   */
  'walkthrough.solve': labNameInput,
  /** Stops `walkthrough.solve`, which also continues if its caller disconnects. */
  'walkthrough.stop': labNameInput,
  /** The text of a command with its saved values, to be typed into a terminal of `node`. It can contain secrets. */
  'walkthrough.fill': walkthroughCommand,
  /** Runs a command that has an `action`, e.g. `quorate kill`. The user has confirmed it. Returns when it is done. */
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
   * Stores a copy of a walkthrough whose path is not known, because a browser does not reveal it. The copy replaces an
   * earlier one of a file with the same name. Returns the name for other calls.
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
  /** `runId` is the deploy; null if an existing lab is used. */
  'walkthrough.start': { readonly lab: string; readonly runId: string | null };
  'walkthrough.show': void;
  'walkthrough.jump': void;
  'walkthrough.solve': void;
  'walkthrough.stop': void;
  /**
   * `busy`: the keys of terminals in which another program would get the text, e.g. an editor. Missing if there are
   * none.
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
