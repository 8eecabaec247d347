import * as v from 'valibot';
import type { CheckedFile } from '../../model/checked-file.ts';
import type { LabView, PastView } from '../../model/lab.ts';
import { nodeActions } from '../../model/node-action.ts';
import type { LabDocument } from '../../model/recipe.ts';
import { requestInput, settingsInput, type FollowUp, type LabRequest } from '../../model/request.ts';
import type { NodeCommandTemplates } from '../../node-lines.ts';
import { labNameInput, runIdInput, labAndForceFields } from '../names.ts';
import type { ResolvedNode } from '../../verdict/roles.ts';

const memberRemovalInput = v.strictObject({ lab: v.string(), node: v.string(), force: v.optional(v.boolean()) });
const actionInput = v.strictObject({
  lab: v.string(),
  action: v.string(),
  node: v.optional(v.string()),
  settings: v.optional(settingsInput),
});

/** The calls for labs, their nodes and members, and the runs that change them. */
export const labCalls = {
  /** Checks the input and fills in the defaults. Creates nothing. */
  'lab.check': requestInput,
  'lab.deploy': requestInput,
  /**
   * Checks a file of the user without creating anything. `content` is in Base64, because the backend finds out the
   * encoding of the text.
   */
  'file.check': v.strictObject({
    content: v.pipe(v.string(), v.maxLength(1_048_576)),
    fileName: v.string(),
    /** Where the file is, if that is known. It can then name a recipe as `./folder`. */
    path: v.optional(v.string()),
  }),
  /**
   * Returns the lab's view once all checks have finished. With `usage: false`, the nodes' usage is not measured. With
   * `warnings: false`, warnings that need some time are not waited for.
   */
  'lab.inspect': v.strictObject({
    lab: v.string(),
    usage: v.optional(v.boolean()),
    warnings: v.optional(v.boolean()),
    /** Leaves out what was observed before, as a new process would. */
    afresh: v.optional(v.boolean()),
  }),
  /** The lab as it was at a moment, in milliseconds of the backend's clock. */
  'lab.past': v.strictObject({ lab: v.string(), at: v.pipe(v.number(), v.finite()) }),
  /** The commands that deploy a lab, or a recipe's default lab, as a POSIX shell script. */
  'lab.script': v.union([labNameInput, v.pick(requestInput, ['recipe', 'recipeVersion'])]),
  /** The files that the lab was deployed with, e.g. preseeds. */
  'lab.documents': labNameInput,
  /** The engine's command templates for actions on the lab's nodes, as a user would type them. */
  'lab.nodeLines': labNameInput,
  /** The actions after the deploy, with their states. Can be empty. */
  'lab.followUps': labNameInput,
  /**
   * Completes the lab, then runs the actions after the deploy: from the first one that has not run, or from
   * number `from` (1 is the first).
   */
  'lab.finish': v.strictObject({
    lab: v.string(),
    from: v.optional(v.pipe(v.number(), v.integer(), v.minValue(1))),
  }),
  /** Also removes the lab's snapshots, unless `keepSnapshots` is set. */
  'lab.destroy': v.strictObject({ lab: v.string(), keepSnapshots: v.optional(v.boolean()) }),
  'lab.act': v.strictObject({ ...labAndForceFields, action: v.picklist(['stop', 'start', 'restart']) }),
  'node.act': v.strictObject({ ...labAndForceFields, node: v.string(), action: v.picklist(nodeActions) }),
  /**
   * Resolves node names and roles such as `leader` to nodes. With `port`, roles are those of the database that serves
   * it.
   */
  'node.resolve': v.strictObject({ lab: v.string(), words: v.array(v.string()), port: v.optional(v.number()) }),
  'member.add': labNameInput,
  'member.remove': memberRemovalInput,
  'member.replace': memberRemovalInput,
  /** Runs an action of the recipe (`RecipeInfo.actions`). */
  'lab.action': actionInput,
  /**
   * Returns the caution that the user must confirm before an action runs, or null. It throws the same refusal as the
   * action would.
   */
  'action.caution': actionInput,
  /**
   * Lists the actions that can be started now on a node or, without `node`, on the whole lab. An action that would have
   * nothing to do is left out.
   */
  'lab.possibleActions': v.strictObject({ lab: v.string(), node: v.optional(v.string()) }),
  'run.cancel': runIdInput,
  'run.retry': runIdInput,
  'run.keep': runIdInput,
  'run.undo': runIdInput,
  /** Returns the command line and output of one command, with its secrets unmasked. */
  'run.reveal': v.strictObject({
    runId: v.string(),
    step: v.string(),
    command: v.pipe(v.number(), v.integer(), v.minValue(0)),
  }),
} as const;

/** The results of {@link labCalls}. */
export interface LabOutputs {
  'lab.check': LabRequest;
  /** `warning` reports a side task that has failed, although the deploy is running. */
  'lab.deploy': { readonly runId: string; readonly lab: string; readonly warning?: string };
  'file.check': CheckedFile;
  'lab.inspect': LabView;
  'lab.past': PastView;
  'lab.script': { readonly script: string };
  'lab.documents': LabDocuments;
  'lab.nodeLines': NodeCommandTemplates;
  'lab.followUps': readonly FollowUp[];
  'lab.finish': { readonly runId: string };
  'lab.destroy': { readonly runId: string };
  'lab.act': void;
  'node.act': void;
  'node.resolve': readonly ResolvedNode[];
  'member.add': { readonly runId: string; readonly node: string };
  'member.remove': { readonly runId: string };
  'member.replace': { readonly runId: string };
  'lab.action': { readonly runId: string };
  'action.caution': { readonly caution: string | null };
  /** Ids, as in `RecipeInfo.actions`. */
  'lab.possibleActions': readonly string[];
  'run.cancel': void;
  'run.retry': { readonly runId: string };
  'run.keep': void;
  'run.undo': void;
  'run.reveal': { readonly line: string; readonly output: string };
}

/** The request that a lab was deployed with, and its files. */
export interface LabDocuments {
  readonly request: LabRequest;
  readonly documents: readonly LabDocument[];
}
