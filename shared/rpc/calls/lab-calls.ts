import * as v from 'valibot';
import type { CheckedFile } from '../../model/checked-file.ts';
import { labFileApplication, labFileUpload, type ExportedLabFile, type LabFilePreview } from '../../model/lab-file.ts';
import type { LabView, PastView } from '../../model/lab.ts';
import { nodeActions } from '../../model/node-action.ts';
import type { LabDocument } from '../../model/recipe.ts';
import { requestInput, settingsInput, type FollowUp, type LabRequest } from '../../model/request.ts';
import type { NodeCommandTemplates } from '../../node-command-templates.ts';
import { labNameInput, runIdInput, labAndForceFields } from '../names.ts';
import type { ResolvedTarget } from '../../verdict/targets.ts';
import type { ResizeForecast } from '../../model/resize-forecast.ts';
import { secretValuesInput } from '../../model/secret-markers.ts';

const memberRemovalInput = v.strictObject({ lab: v.string(), node: v.string(), force: v.optional(v.boolean()) });
const actionInput = v.strictObject({
  lab: v.string(),
  action: v.string(),
  node: v.optional(v.string()),
  settings: v.optional(settingsInput),
  /** The values of the markers in `settings`. */
  secrets: v.optional(secretValuesInput),
});

/** The calls for labs, their nodes and members, and the runs that change them. */
export const labCalls = {
  /** Validates a deploy request and fills in its defaults. Creates nothing. */
  'lab.check': v.strictObject({
    ...requestInput.entries,
    /** Accepts a layer or a privilege that is not allowed yet, for a form that asks when it is submitted. */
    beforeConsent: v.optional(v.boolean()),
    /** Accepts the name of the lab that the new one is to replace. */
    replace: v.optional(v.boolean()),
  }),
  /** With `replace`, the new lab takes the place of the one that `lab.setAside` has saved. */
  'lab.deploy': v.strictObject({ ...requestInput.entries, replace: v.optional(v.boolean()) }),
  /** The first phase of a replacement. It takes the request for the new lab. */
  'lab.setAside': v.strictObject({ ...requestInput.entries, name: v.string() }),
  /**
   * Validates a file of the user without creating anything. `content` is in Base64, because the backend detects the
   * encoding of the text.
   */
  'file.check': v.strictObject({
    content: v.pipe(v.string(), v.maxLength(1_048_576)),
    fileName: v.string(),
    /** The file's path, if it is known. Only then can the file refer to a recipe as `./folder`. */
    path: v.optional(v.string()),
  }),
  /** Builds a lab file that would deploy the lab again. */
  'labFile.export': labNameInput,
  /** Compares a lab with a lab file, and changes nothing. */
  'labFile.preview': labFileUpload,
  /**
   * Changes a lab to match a lab file, as one run for each change. Returns when the last run has succeeded. It
   * continues if the client disconnects, and stops if one of its runs is cancelled.
   */
  'labFile.apply': labFileApplication,
  /** Returns the lab's view once its observer has polled everything. */
  'lab.inspect': v.strictObject({
    lab: v.string(),
    /** Whether to measure the nodes' resource usage. Default: true. */
    usage: v.optional(v.boolean()),
    /** Whether to wait for the warnings that take time to detect. Default: true. */
    warnings: v.optional(v.boolean()),
    /** Whether to read the logs and files of the nodes. Default: as `warnings`. */
    evidence: v.optional(v.boolean()),
    /** Whether to ignore what was observed before, and so see what a new process would see. Default: false. */
    afresh: v.optional(v.boolean()),
  }),
  /** Returns the lab's view at an earlier time, which is in milliseconds on the backend's clock. */
  'lab.past': v.strictObject({ lab: v.string(), at: v.pipe(v.number(), v.finite()) }),
  /** The commands that deploy a lab, or a recipe's default lab, as a POSIX shell script. */
  'lab.script': v.union([labNameInput, v.pick(requestInput, ['recipe', 'recipeVersion'])]),
  /** The files that the lab was deployed with, e.g. preseeds. */
  'lab.documents': labNameInput,
  /** The engine's command templates for actions on the lab's nodes, as a user would type them. */
  'lab.nodeLines': labNameInput,
  /** The lab's follow-ups, with their states. */
  'lab.followUps': labNameInput,
  /** Completes an unfinished lab, then runs its follow-ups. */
  'lab.finish': v.strictObject({
    lab: v.string(),
    /** The number of the follow-up to start with, from 1. Default: the first that has not run. */
    from: v.optional(v.pipe(v.number(), v.integer(), v.minValue(1))),
    /** Whether to run the remaining steps of a cluster that the user forms by hand. */
    form: v.optional(v.boolean()),
  }),
  /** Destroys a lab. Also removes its snapshots, unless `keepSnapshots` is set. */
  'lab.destroy': v.strictObject({ lab: v.string(), keepSnapshots: v.optional(v.boolean()) }),
  /** Stops, starts or restarts all nodes. */
  'lab.act': v.strictObject({ ...labAndForceFields, action: v.picklist(['stop', 'start', 'restart']) }),
  /** Changes the state of one node, e.g. kills or pauses it. */
  'node.act': v.strictObject({ ...labAndForceFields, node: v.string(), action: v.picklist(nodeActions) }),
  /** Changes the state of a zone's nodes, as `node.resolve` has listed them. If the guard refuses, none is changed. */
  'zone.act': v.strictObject({
    ...labAndForceFields,
    zone: v.string(),
    nodes: v.array(v.string()),
    action: v.picklist(nodeActions),
  }),
  /**
   * Resolves `words`, which are nodes, zones or roles such as `leader`, to nodes. With `port`, a role refers to the
   * database that serves that port.
   */
  'node.resolve': v.strictObject({
    lab: v.string(),
    words: v.array(v.string()),
    port: v.optional(v.number()),
    /** Whether a client node can be named, also as part of its zone. */
    acceptsClients: v.optional(v.boolean()),
  }),
  'member.add': v.strictObject({ lab: v.string(), zone: v.optional(v.string()), stepByStep: v.optional(v.boolean()) }),
  'member.remove': memberRemovalInput,
  'member.replace': v.strictObject({ ...memberRemovalInput.entries, stepByStep: v.optional(v.boolean()) }),
  /** Forecasts `member.add`, and changes nothing. If the addition would be refused, throws that refusal. */
  'member.previewAdd': v.strictObject({ lab: v.string(), zone: v.optional(v.string()) }),
  /** Forecasts `member.remove`, and changes nothing. If the removal would be refused, throws that refusal. */
  'member.previewRemove': memberRemovalInput,
  /** Runs an action of the recipe (`RecipeInfo.actions`). */
  'lab.action': actionInput,
  /**
   * Returns the caution that the user must confirm before an action runs, or null. If the action would be refused,
   * throws that refusal.
   */
  'action.caution': actionInput,
  /**
   * Lists the actions that can be started now on a node or, without `node`, on the whole lab. An action that would have
   * nothing to do is left out.
   */
  'lab.possibleActions': v.strictObject({ lab: v.string(), node: v.optional(v.string()) }),
  'run.cancel': runIdInput,
  'run.retry': runIdInput,
  /** Ends a failed run, and keeps what it has created. */
  'run.keep': runIdInput,
  'run.undo': runIdInput,
  /**
   * Returns the command line and output of one command of a step, with its secrets unmasked. `command` is its index.
   */
  'run.reveal': v.strictObject({
    runId: v.string(),
    step: v.string(),
    command: v.pipe(v.number(), v.integer(), v.minValue(0)),
  }),
} as const;

/** A deploy that has begun, with the name and the id (`LabView.labId`) of its lab. */
export interface StartedDeploy {
  readonly runId: string;
  readonly lab: string;
  readonly labId: string;
}

/** The run that saves the lab which is to be replaced, and its snapshot. Each is null if there is none. */
export interface StartedSetAside {
  readonly runId: string | null;
  readonly snapshot: string | null;
}

/** The results of {@link labCalls}. */
export interface LabOutputs {
  'lab.check': LabRequest;
  'lab.deploy': StartedDeploy;
  'lab.setAside': StartedSetAside;
  'file.check': CheckedFile;
  'labFile.export': ExportedLabFile;
  'labFile.preview': LabFilePreview;
  'labFile.apply': void;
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
  'zone.act': void;
  'node.resolve': readonly ResolvedTarget[];
  'member.add': { readonly runId: string; readonly node: string };
  'member.remove': { readonly runId: string };
  'member.replace': { readonly runId: string };
  'member.previewAdd': ResizeForecast;
  'member.previewRemove': ResizeForecast;
  'lab.action': { readonly runId: string };
  'action.caution': { readonly caution: string | null };
  /** The ids of actions in `RecipeInfo.actions`. */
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
