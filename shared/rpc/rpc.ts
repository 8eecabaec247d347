import * as v from 'valibot';
import { captureInput, type FilePart, type PacketRow, type Sequence } from '../model/capture.ts';
import type { CheckedFile } from '../model/checked-file.ts';
import { dataPart, dataRequest, transferId, type DataPreview, type SavedData } from '../model/data.ts';
import { drillInput } from '../model/drill.ts';
import type { EngineHealth, PlaceInfo } from '../model/engine.ts';
import type { WireError } from '../errors.ts';
import {
  experimentSource,
  type ExperimentCard,
  type ExperimentPreview,
  type ExperimentReport,
} from '../model/experiment.ts';
import type { LabView, PastView } from '../model/lab.ts';
import type { LogicalFlows, LogicalNetwork } from '../network/network.ts';
import { traceInput, type Trace } from '../network/trace.ts';
import {
  linkInput,
  linkSeconds,
  partitionInput,
  type KernelCheck,
  type LinksChanged,
  type LinksPreview,
} from '../model/link.ts';
import type { LabDocument, OldImage, RemovedImage } from '../model/recipe.ts';
import {
  recipeApproval,
  recipeHash,
  recipeSource,
  recipeTestResult,
  type LookedAtRecipe,
  type RecipeReview,
} from '../model/recipe-folder.ts';
import { requestInput, settingsInput, type FollowUp, type LabRequest } from '../model/request.ts';
import type { NodeLines } from '../node-lines.ts';
import type { ResultReport } from '../model/result-report.ts';
import { resultKind } from '../model/result.ts';
import { proofInput, type ProofPreview } from '../model/proof.ts';
import type { Snapshot } from '../model/snapshot.ts';
import { uploadPart, uploadStart, uploadTarget } from '../model/upload.ts';
import type { WalkthroughDraft } from '../walkthrough/walkthrough.ts';
import { nodeActions } from '../model/node-action.ts';
import type { Resolved } from '../verdict/roles.ts';
import type { TerminalStream } from './terminal-stream.ts';
import type { LabRecipe, RecipeCard } from '../model/recipe-card.ts';
import type { TerminalInfo } from '../model/terminal.ts';
import { labName, runId, terminalId, walkthroughName } from './names.ts';
import type { TopicInput, TopicName, TopicValue } from './topics.ts';
import { diskBreak } from '../model/disk.ts';
import { challengeCalls, type ChallengeOutputs } from './challenge-calls.ts';

/**
 * The RPC contract between the backend and its clients: browser, desktop app and command line. A *call* takes
 * one object and returns one result. A *topic* (`topics.ts`) sends the current value immediately, then again after changes.
 * Terminals are byte streams. The backend checks all inputs against these schemas.
 */

const leavingMember = v.strictObject({ lab: v.string(), node: v.string(), force: v.optional(v.boolean()) });
const askedAction = v.strictObject({
  lab: v.string(),
  action: v.string(),
  node: v.optional(v.string()),
  settings: v.optional(settingsInput),
});
const snapshotName = v.strictObject({ lab: v.string(), name: v.string() });
/** A step of the walkthrough of a lab, by its index. */
const walkthroughStep = v.strictObject({ lab: v.string(), step: v.pipe(v.number(), v.integer(), v.minValue(0)) });
const walkthroughCommand = v.strictObject({ lab: v.string(), command: v.string() });
const index = v.pipe(v.number(), v.integer(), v.minValue(0));
const rowCount = v.pipe(index, v.maxValue(2000));
/** With `force`: also if the guard sees that writes would be lost. */
const forcedLab = { lab: v.string(), force: v.optional(v.boolean()) };
const labLinks = v.strictObject({
  ...forcedLab,
  links: v.pipe(v.array(linkInput), v.minLength(1), v.maxLength(10_000)),
  seconds: linkSeconds,
});
const labPartition = v.strictObject({
  ...forcedLab,
  partition: partitionInput,
  network: v.optional(v.string()),
  seconds: linkSeconds,
});
const size = {
  cols: v.pipe(v.number(), v.integer(), v.minValue(2), v.maxValue(1000)),
  rows: v.pipe(v.number(), v.integer(), v.minValue(1), v.maxValue(500)),
};

export const callSchemas = {
  ...challengeCalls,
  'engine.look': v.strictObject({}),
  /** Where labs can run. With `check` also the state of each engine, which can take some seconds. */
  'engine.places': v.strictObject({ check: v.optional(v.boolean()) }),
  /** Forgets the labs of engines that were removed from this machine, and returns their names. */
  'engine.forget': v.strictObject({}),
  /** Deletes one of the files of the topic `damaged`. */
  'damaged.remove': v.strictObject({ path: v.string() }),
  'recipe.list': v.strictObject({}),
  /** Reads a recipe that is a folder, and runs nothing of it. From then on, this backend knows its hash. */
  'recipe.look': recipeSource,
  /** Lets a version of `recipe.look` run, and keeps a copy of it. Until then, calls that need it fail with `input/unapproved`. */
  'recipe.approve': recipeApproval,
  /** Takes an added recipe off the list, and ends its approvals. Its labs keep working. */
  'recipe.remove': v.strictObject({ name: v.string() }),
  /** Keeps the result of `quorate recipe test` for a version. */
  'recipe.keepTest': v.strictObject({ hash: recipeHash, result: recipeTestResult }),
  /** The version of its recipe that a lab has. */
  'lab.recipe': labName,
  /** Node images from other versions of Quorate. */
  'image.old': v.strictObject({}),
  /** Removes the old images that no container uses. */
  'image.removeOld': v.strictObject({}),
  /** Checks the input and fills in the defaults. Creates nothing. */
  'lab.check': requestInput,
  'lab.deploy': requestInput,
  /** Checks a file of the user without creating anything. `content` is in Base64, because the backend finds out the encoding of the text. */
  'file.check': v.strictObject({
    content: v.pipe(v.string(), v.maxLength(1_048_576)),
    fileName: v.string(),
    /** Where the file is, if that is known. It can then name a recipe as `./folder`. */
    path: v.optional(v.string()),
  }),
  /** The lab once all checks have ended. With `usage: false`, the engine is not asked for the usage of the nodes. With
   * `warnings: false`, warnings that need some time are not waited for. */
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
  'lab.script': v.union([labName, v.pick(requestInput, ['recipe', 'recipeVersion'])]),
  /** The files that the lab was deployed with, e.g. preseeds. */
  'lab.documents': labName,
  /** What a user would type for actions on its nodes. */
  'lab.nodeLines': labName,
  /** The actions after the deploy, with their states. Can be empty. */
  'lab.followUps': labName,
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
  'lab.act': v.strictObject({ ...forcedLab, action: v.picklist(['stop', 'start', 'restart']) }),
  'node.act': v.strictObject({ ...forcedLab, node: v.string(), action: v.picklist(nodeActions) }),
  /** The nodes that names and roles such as `leader` mean now. With `port`, roles are those of the database that serves it. */
  'node.resolve': v.strictObject({ lab: v.string(), words: v.array(v.string()), port: v.optional(v.number()) }),
  /** Those of the names that exist in a folder of a node. */
  'upload.existing': v.strictObject(uploadTarget),
  /** Begins to copy files into a node, which changes at `upload.end`. It is cancelled after a minute without a part. */
  'upload.start': uploadStart,
  /** Returns when the node has room for the next part. */
  'upload.write': uploadPart,
  'upload.end': v.strictObject({ id: v.string() }),
  'upload.cancel': v.strictObject({ id: v.string() }),
  /** `links.set` for one direction. */
  'link.set': v.strictObject({ lab: v.string(), ...linkInput.entries }),
  /** Sets or repairs many links at once, and returns when all act. The first fault can build an image: see the topic `netImage`. */
  'links.set': labLinks,
  /** Splits a lab in one network (`NetworkView.role`) or in all. Replaces the earlier cuts. */
  'links.partition': labPartition,
  /** Ends all faults of links. */
  'links.heal': v.strictObject(forcedLab),
  /** What `links.set`, `links.partition` or `links.heal` would do with this input, or its refusal. Changes nothing. */
  'links.preview': v.union([labLinks, labPartition, labName]),
  /** Tries what faults of links and captures need of the kernel of an engine. Null if their image is missing, unless `build` is set. */
  'links.check': v.strictObject({ on: v.optional(v.string()), build: v.optional(v.boolean()) }),
  /** The logical network of a lab with OVN, after its databases have responded. */
  'network.inspect': labName,
  /** The network as it was at a moment of the backend's clock. Null if it was not recorded. */
  'network.past': v.strictObject({ lab: v.string(), at: v.pipe(v.number(), v.finite()) }),
  /** The logical flows of the switch or router with this id. */
  'network.flows': v.strictObject({ lab: v.string(), id: v.string() }),
  'network.trace': v.strictObject({ lab: v.string(), ...traceInput }),
  /** Returns when it listens. It replaces the lab's last capture then, and goes on without its caller. */
  'capture.start': v.strictObject({ lab: v.string(), ...captureInput }),
  /** Its packets are kept. */
  'capture.stop': labName,
  'capture.discard': labName,
  /** `id` is that of a `CaptureView`. */
  'capture.packets': v.strictObject({ id: v.string(), from: index, count: rowCount }),
  /** Without `from`, the last rows. */
  'capture.sequence': v.strictObject({
    id: v.string(),
    service: v.string(),
    folds: v.boolean(),
    from: v.optional(index),
    count: rowCount,
  }),
  /** A part of the pcap file: first that `from` 0, then that from `next`. */
  'capture.file': v.strictObject({ id: v.string(), from: index }),
  /** The same for a capture in Results, by the id of its result. */
  'result.file': v.strictObject({ id: v.string(), from: index }),
  'member.add': labName,
  'member.remove': leavingMember,
  'member.replace': leavingMember,
  /** Runs an action of the recipe (`RecipeInfo.actions`). */
  'lab.action': askedAction,
  /** What the user has to know before an action with `warns` runs now. Refused as the action would be. */
  'action.caution': askedAction,
  /** Breaks the disk of a node, or cuts its power. `links.heal` ends the faults that last. */
  'disk.break': diskBreak,
  /** Which actions can be started now on a node, or without a node for the whole lab, e.g. none that restores a node that is not evacuated. */
  'lab.possibleActions': v.strictObject({ lab: v.string(), node: v.optional(v.string()) }),
  /** Breaks a node while a canary writes. The run's `drill` has the result. */
  'lab.drill': v.strictObject({ lab: v.string(), ...drillInput }),
  /** Brings back the node that a drill has broken, with the commands in its `remedy`. */
  'drill.repair': runId,
  /** The experiments that are part of Quorate. With `lab`, only those that fit it. */
  'experiment.list': v.strictObject({ lab: v.optional(v.string()) }),
  /** What an experiment would do in a lab, or its mistakes. Changes nothing. */
  'experiment.preview': v.strictObject({ lab: v.string(), source: experimentSource }),
  /**
   * Runs a schedule of faults while a client on every node writes. The run's `experiment` has the result. `force`: its actions may also erase
   * data that is not the clients'.
   */
  'lab.experiment': v.strictObject({
    lab: v.string(),
    source: experimentSource,
    force: v.optional(v.boolean(), false),
  }),
  /** The whole report of an experiment of the topic `experiments`. */
  'experiment.report': v.strictObject({ id: v.string() }),
  /** What is kept of an entry of the topic `results`, apart from its figures. Null if nothing is. */
  'result.report': v.strictObject({ kind: resultKind, id: v.pipe(v.string(), v.maxLength(200)) }),
  /** What `lab.prove` would do, or why it would be refused. Changes nothing. */
  'proof.preview': v.strictObject({ lab: v.string(), nodes: proofInput.nodes, force: proofInput.force }),
  /** Kills one node after the other while a client writes, and puts the lab back. The run's `proof` has the result. */
  'lab.prove': v.strictObject({ lab: v.string(), ...proofInput }),
  /** Switches Keep writing on. It goes on without its caller; the topic `writing` has its counts. */
  'writing.start': labName,
  /** Returns when its rows are removed, or the topic says why they are not. */
  'writing.stop': labName,
  /** The snapshots of one lab or of all, newest first, including those of destroyed labs. */
  'snapshot.list': v.strictObject({ lab: v.optional(v.string()) }),
  /** Saves all nodes of a lab at the same moment. The default name is the next free one, e.g. `snapshot-2`. */
  'snapshot.take': v.strictObject({ lab: v.string(), name: v.optional(v.string()), force: v.optional(v.boolean()) }),
  /** Restores a lab to a snapshot. Also works for destroyed labs. */
  'snapshot.restore': snapshotName,
  'snapshot.remove': snapshotName,
  /** Begins a save or a load. `transfer-data.ts` makes these calls in their order. */
  'data.open': dataRequest,
  'data.write': dataPart,
  /** Has the product read the written files. Returns what `data.load` would do, and changes nothing. */
  'data.preview': transferId,
  'data.load': v.strictObject({ ...transferId.entries, ignoreErrors: v.boolean() }),
  'data.save': transferId,
  /** Returns the next part of the saved file, or null at its end. */
  'data.read': transferId,
  'data.close': transferId,
  'run.cancel': runId,
  'run.retry': runId,
  'run.keep': runId,
  'run.undo': runId,
  /** Returns the command line and output of one command, without masked secrets. */
  'run.reveal': v.strictObject({
    runId: v.string(),
    step: v.string(),
    command: v.pipe(v.number(), v.integer(), v.minValue(0)),
  }),
  /** Opens a shell, or returns the existing one with this key. Pages choose the keys, and keep them after a reload. */
  'terminal.open': v.strictObject({ lab: v.string(), node: v.string(), key: v.string(), ...size }),
  'terminal.resize': v.strictObject({ terminalId: v.string(), ...size }),
  'terminal.close': terminalId,
  /** Whether a command is running in the foreground. */
  'terminal.busy': terminalId,
  'terminal.list': labName,
  /**
   * Starts a walkthrough, or continues it. Uses the given lab if it is suitable; without `lab` it returns to its own lab if there still is
   * one, and deploys one otherwise. `confirmed`: the user has seen the commands of a walkthrough that is not part of Quorate.
   */
  'walkthrough.start': v.strictObject({
    ...walkthroughName,
    lab: v.optional(v.string()),
    confirmed: v.optional(v.boolean()),
    /** The user has also agreed to its rights over the host. */
    hostRights: v.optional(v.boolean()),
  }),
  /** Shows another step. Changes nothing in the lab. */
  'walkthrough.show': walkthroughStep,
  /** Puts the lab into the state in which a step begins, and shows that step. Later changes are lost. Returns when it is done, and goes on without its caller. */
  'walkthrough.jump': walkthroughStep,
  /** Runs the commands of the current step that are still to do, in terminals of their nodes if a page opens them. Returns when it is done. */
  'walkthrough.solve': labName,
  /** Stops `walkthrough.solve`, which also goes on without its caller. */
  'walkthrough.stop': labName,
  /** The text of a command with its saved values, to be typed into a terminal of `node`. It can contain secrets. */
  'walkthrough.fill': walkthroughCommand,
  /** Runs a command that has an `action`, e.g. `quorate kill`. The user has confirmed it. Returns when it is done. */
  'walkthrough.run': walkthroughCommand,
  'walkthrough.answer': v.strictObject({
    lab: v.string(),
    question: v.string(),
    choice: v.pipe(v.number(), v.integer(), v.minValue(0)),
  }),
  /** Shows the end in place of the last step, until another step is shown or the walkthrough is left. */
  'walkthrough.finish': labName,
  /** Ends the walkthrough of a lab. The lab and the progress are kept. */
  'walkthrough.leave': labName,
  /**
   * Keeps a copy of a walkthrough whose path is not known, because a browser does not tell it. The copy replaces an earlier one of a file
   * with the same name. Returns the name for other calls.
   */
  'walkthrough.keepFile': v.strictObject({
    fileName: v.pipe(v.string(), v.minLength(1), v.maxLength(200)),
    base64: v.pipe(v.string(), v.maxLength(1_400_000)),
  }),
  /** Begins to record what is typed and done in a lab, as the draft of a walkthrough. */
  'walkthrough.record': labName,
  /** Ends the recording. The draft is also kept as a file, which can be started as a walkthrough. */
  'walkthrough.endRecording': labName,
} as const;

interface Outputs extends ChallengeOutputs {
  'engine.look': EngineHealth;
  'engine.places': readonly PlaceInfo[];
  'engine.forget': readonly string[];
  'damaged.remove': void;
  'recipe.list': readonly RecipeCard[];
  'recipe.look': LookedAtRecipe;
  'recipe.approve': RecipeReview;
  'recipe.remove': void;
  'recipe.keepTest': void;
  'lab.recipe': LabRecipe;
  'image.old': readonly OldImage[];
  'image.removeOld': readonly RemovedImage[];
  'lab.check': LabRequest;
  /** `warning`: what has failed although the deploy runs. */
  'lab.deploy': { readonly runId: string; readonly lab: string; readonly warning?: string };
  'file.check': CheckedFile;
  'lab.inspect': LabView;
  'lab.past': PastView;
  'lab.script': { readonly script: string };
  'lab.documents': LabDocuments;
  'lab.nodeLines': NodeLines;
  'lab.followUps': readonly FollowUp[];
  'lab.finish': { readonly runId: string };
  'lab.destroy': { readonly runId: string };
  'lab.act': void;
  'node.act': void;
  'node.resolve': readonly Resolved[];
  'upload.existing': readonly string[];
  'upload.start': { readonly id: string };
  'upload.write': void;
  'upload.end': void;
  'upload.cancel': void;
  'link.set': void;
  'links.set': LinksChanged;
  'links.partition': LinksChanged;
  'links.heal': LinksChanged;
  'links.preview': LinksPreview;
  'links.check': readonly KernelCheck[] | null;
  'network.inspect': LogicalNetwork;
  'network.past': LogicalNetwork | null;
  'network.flows': LogicalFlows;
  'network.trace': Trace;
  'capture.start': void;
  'capture.stop': void;
  'capture.discard': void;
  'capture.packets': readonly PacketRow[];
  'capture.sequence': Sequence;
  'capture.file': FilePart;
  'result.file': FilePart;
  'member.add': { readonly runId: string; readonly node: string };
  'member.remove': { readonly runId: string };
  'member.replace': { readonly runId: string };
  'lab.action': { readonly runId: string };
  'action.caution': { readonly caution: string | null };
  'disk.break': { readonly runId: string };
  /** Ids, as in `RecipeInfo.actions`. */
  'lab.possibleActions': readonly string[];
  'lab.drill': { readonly runId: string };
  'drill.repair': { readonly runId: string };
  'experiment.list': readonly ExperimentCard[];
  'experiment.preview': ExperimentPreview;
  'lab.experiment': { readonly runId: string };
  'experiment.report': ExperimentReport;
  'result.report': ResultReport | null;
  'proof.preview': ProofPreview;
  'lab.prove': { readonly runId: string };
  'writing.start': void;
  'writing.stop': void;
  'snapshot.list': readonly Snapshot[];
  'snapshot.take': { readonly runId: string; readonly name: string };
  'snapshot.restore': { readonly runId: string };
  'snapshot.remove': void;
  'data.open': { readonly id: string };
  'data.write': void;
  'data.preview': DataPreview;
  'data.load': { readonly runId: string };
  'data.save': SavedData;
  'data.read': { readonly base64: string | null };
  'data.close': void;
  'run.cancel': void;
  'run.retry': { readonly runId: string };
  'run.keep': void;
  'run.undo': void;
  'run.reveal': { readonly line: string; readonly output: string };
  'terminal.open': TerminalInfo;
  'terminal.resize': void;
  'terminal.close': void;
  'terminal.busy': { readonly busy: boolean; readonly command: string };
  'terminal.list': readonly TerminalInfo[];
  /** `runId` is the deploy; null if an existing lab is used. */
  'walkthrough.start': { readonly lab: string; readonly runId: string | null };
  'walkthrough.show': void;
  'walkthrough.jump': void;
  'walkthrough.solve': void;
  'walkthrough.stop': void;
  /** `busy`: the keys of terminals in which another program would get the text, e.g. an editor. Missing if there are none. */
  'walkthrough.fill': { readonly node: string; readonly text: string; readonly busy?: readonly string[] };
  'walkthrough.run': void;
  'walkthrough.answer': void;
  'walkthrough.finish': void;
  'walkthrough.leave': void;
  'walkthrough.keepFile': { readonly name: string };
  'walkthrough.record': void;
  'walkthrough.endRecording': WalkthroughDraft;
}

/** The request that a lab was deployed with, and its files. */
export interface LabDocuments {
  readonly request: LabRequest;
  readonly documents: readonly LabDocument[];
}

export type CallName = keyof typeof callSchemas;
export type CallInput<N extends CallName> = v.InferOutput<(typeof callSchemas)[N]>;
export type CallOutput<N extends CallName> = Outputs[N];

/**
 * The parts of an `AbortSignal` that a call needs. Declared here, because `shared/` cannot use the types of
 * Node or the DOM.
 */
export interface CancelSignal {
  readonly aborted: boolean;
  addEventListener(type: 'abort', listener: () => void): void;
  removeEventListener(type: 'abort', listener: () => void): void;
}

/** The client side of the contract. */
export interface Client {
  call<N extends CallName>(name: N, input: CallInput<N>, signal?: CancelSignal): Promise<CallOutput<N>>;
  /**
   * Returns a function that unsubscribes. `onEnd` is called once if the backend ends the topic, e.g. because
   * the lab was destroyed.
   */
  subscribe<N extends TopicName>(
    name: N,
    input: TopicInput<N>,
    onValue: (value: TopicValue<N>) => void,
    onEnd?: (error: WireError | null) => void,
  ): () => void;
  /** Attaches to the bytes of a terminal opened with `terminal.open`. */
  stream(
    terminalId: string,
    onData: (bytes: Uint8Array) => void,
    onEnd: (error: WireError | null) => void,
  ): TerminalStream;
  close(): void;
}
