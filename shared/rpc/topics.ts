import * as v from 'valibot';
import type { CaptureState } from '../model/capture.ts';
import type { ChallengeView } from '../model/challenge.ts';
import type { DamagedFile } from '../model/damaged-file.ts';
import { transferId } from '../model/data.ts';
import type { EngineHealth } from '../model/engine.ts';
import type { WireError } from '../errors.ts';
import type { LabEvent } from '../model/event.ts';
import type { StoredExperiment } from '../model/experiment.ts';
import type { ForwardView } from '../model/forward.ts';
import type { LabHistory } from '../model/history.ts';
import type { LabSummary, LabView } from '../model/lab.ts';
import type { Millis } from '../model/observed.ts';
import type { LogicalNetwork } from '../network/network.ts';
import type { LogBatch } from '../model/logs.ts';
import type { ImageState } from '../model/recipe.ts';
import type { ResultEntry } from '../model/result.ts';
import type { ImageBuildProgress } from '../model/stored-image.ts';
import type { RunView } from '../model/run.ts';
import type { WritingView } from '../model/writing.ts';
import type { WalkthroughView } from '../walkthrough/view.ts';
import type { WalkthroughCard, WalkthroughFile } from '../walkthrough/walkthrough.ts';
import type { LabRecipe, RecipeCard } from '../model/recipe-card.ts';
import type { TerminalInfo } from '../model/terminal.ts';
import { labNameInput, runIdInput, terminalIdInput, walkthroughNameField } from './names.ts';

/**
 * The input schema of each topic. A topic sends its current value immediately, and again after each change. The
 * comments describe that value.
 */
export const topicSchemas = {
  engine: v.strictObject({}),
  /**
   * The result of the call `recipe.list`, but without the states of the images, so that it needs no engine. It changes
   * when any process adds, removes or tests a recipe.
   */
  recipes: v.strictObject({}),
  /** The result of the call `lab.recipe`. */
  labRecipe: labNameInput,
  /** The state of the node image of each recipe, or why it could not be built. */
  images: v.strictObject({}),
  /** The progress of each recipe whose node image is being built. */
  imageProgress: v.strictObject({}),
  /** The latest output line of the build of the sidecar image. Null while that image is not being built. */
  netImage: v.strictObject({}),
  labs: v.strictObject({}),
  /**
   * The view of a lab. The lab's observers run while this topic has a subscriber.
   * - `boundPortsOnly` leaves out the logical ports that are not bound to a node, which screens do not need.
   * - `usage: false` turns off the measurement of CPU and memory.
   * - `reducedPace` lets the lab be polled less often while nothing changes, unless something else needs the full pace.
   */
  lab: v.strictObject({
    lab: v.string(),
    boundPortsOnly: v.optional(v.boolean()),
    usage: v.optional(v.boolean()),
    reducedPace: v.optional(v.boolean()),
  }),
  /** The logical network of a lab with OVN. */
  network: labNameInput,
  /** All events so far, then new ones, in batches. */
  events: labNameInput,
  /**
   * The last lines of the logs of all nodes or of one node, then new lines, in batches. With `long`, the first batch
   * reaches further back.
   */
  logs: v.strictObject({ lab: v.string(), node: v.optional(v.string()), long: v.optional(v.boolean()) }),
  /** The packet capture of a lab, without its packets. */
  capture: labNameInput,
  /** The state of Keep writing in a lab, even after it has ended; null if it was never on. */
  writing: labNameInput,
  /** The progress text of a `data.preview` or `data.save` call. Null until there is one. */
  dataProgress: transferId,
  /** The forwards that are open in this backend, oldest first. */
  forwards: v.strictObject({}),
  run: runIdInput,
  /** Runs that are running or waiting for the user. */
  runs: v.strictObject({}),
  /** All changes of a lab with their commands, including those from the command line. */
  history: labNameInput,
  /** Files of the state folder that were damaged, and have been set aside. */
  damaged: v.strictObject({}),
  /** The cause of the latest failure to store a result. Null until there is a failure. */
  notStored: v.strictObject({}),
  /** The results of this user's labs, newest first, including those from the command line. */
  results: v.strictObject({}),
  /** The measurements of those results that are experiments. */
  experiments: v.strictObject({}),
  terminal: terminalIdInput,
  /** The walkthroughs that ship with Quorate, and those of the user's own that were started, each with its progress. */
  walkthroughs: v.strictObject({}),
  /** The walkthrough of a lab; null if it has none. Its checks run only while this topic has a subscriber. */
  walkthrough: labNameInput,
  /** The challenge of a lab, even if another process started it; null if it has none. */
  challenge: labNameInput,
  /** When the recording of a walkthrough draft began in a lab; null if there is no recording. */
  recording: labNameInput,
  /** A walkthrough as it is currently written in its file. */
  walkthroughFile: v.strictObject(walkthroughNameField),
} as const;

interface TopicValues {
  engine: EngineHealth;
  recipes: readonly RecipeCard[];
  labRecipe: LabRecipe;
  images: Readonly<Record<string, ImageState | WireError>>;
  imageProgress: Readonly<Record<string, ImageBuildProgress>>;
  netImage: string | null;
  labs: readonly LabSummary[];
  lab: LabView;
  network: LogicalNetwork;
  events: readonly LabEvent[];
  logs: LogBatch;
  capture: CaptureState;
  writing: WritingView | null;
  dataProgress: string | null;
  forwards: readonly ForwardView[];
  run: RunView;
  runs: readonly RunView[];
  history: LabHistory;
  damaged: readonly DamagedFile[];
  notStored: string | null;
  results: readonly ResultEntry[];
  experiments: readonly StoredExperiment[];
  terminal: TerminalInfo;
  walkthroughs: readonly WalkthroughCard[];
  walkthrough: WalkthroughView | null;
  challenge: ChallengeView | null;
  recording: Millis | null;
  walkthroughFile: WalkthroughFile;
}

export type TopicName = keyof typeof topicSchemas;
export type TopicInput<N extends TopicName> = v.InferOutput<(typeof topicSchemas)[N]>;
export type TopicValue<N extends TopicName> = TopicValues[N];
