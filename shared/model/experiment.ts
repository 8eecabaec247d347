import * as v from 'valibot';
import type { ValidationProblem } from '../walkthrough/walkthrough.ts';
import { applicationOutcomes, applicationReport, type ApplicationRequest } from './application.ts';
import type { LinkInput } from './link.ts';
import { changedTimers } from './timer.ts';

const list = <S extends v.GenericSchema>(item: S) => v.pipe(v.array(item), v.readonly());
const nullableNumber = v.nullable(v.number());

/** Seeds are whole numbers from 0 to this. */
export const maxSeed = 2 ** 32 - 1;

/** Where the schedule of an experiment comes from. */
export const experimentSource = v.union([
  /** An experiment that ships with Quorate, e.g. `split-brain`. */
  v.strictObject({ shipped: v.pipe(v.string(), v.maxLength(200)) }),
  /** A file of the user. `content` is in Base64, because the backend finds out the encoding of the text. */
  v.strictObject({ content: v.pipe(v.string(), v.maxLength(1_048_576)), fileName: v.string() }),
  /** Faults that are drawn at random. The same seed gives the same schedule for the same nodes. */
  v.strictObject({ seed: v.pipe(v.number(), v.integer(), v.minValue(0), v.maxValue(maxSeed)) }),
]);
export type ExperimentSource = v.InferOutput<typeof experimentSource>;

/** The request to run an experiment. */
export interface ExperimentRequest {
  readonly source: ExperimentSource;
  /** Whether an action may erase data that the test clients did not write. */
  readonly force: boolean;
  /** The user's application, which then runs during the experiment. */
  readonly application?: ApplicationRequest | undefined;
}

/** The description of an experiment that ships with Quorate. */
export interface ExperimentCard {
  readonly name: string;
  readonly title: string;
  readonly description: string;
}

/**
 * The first fault of a schedule with the nodes that it would hit now, for a forecast. Later faults cannot be forecast,
 * because their effect depends on this one.
 */
export type FirstFault = { readonly title: string } &
  // A node fault, with the nodes that it takes down.
  (
    | { readonly lost: readonly string[] }
    // A network fault, with the links that it affects.
    | { readonly links: readonly LinkInput[]; readonly how: 'link' | 'partition' }
  );

/** What an experiment would do in a lab. */
export interface ExperimentPreview extends ExperimentCard {
  /** The schedule as text, e.g. `Isolate the leader`, `Wait 10 s`. */
  readonly steps: readonly string[];
  /** The sum of its waits, in ms. */
  readonly waits: number;
  /** Null if the schedule's first step with an effect is not a fault, or names a role that no node has now. */
  readonly firstFault: FirstFault | null;
  /** Whether the experiment can make one node's data replace another's. Only then does `force` matter. */
  readonly mayErase: boolean;
  /**
   * All validation errors of the file, including those that depend on the lab. The experiment can only be started if
   * there are none.
   */
  readonly problems: readonly ValidationProblem[];
}

/**
 * The result of a write, as its client saw it. `refused`: it was not sent, or the server rejected it. `unknown`: there
 * was no response in time, so it may or may not exist.
 */
export const writeResults = ['acknowledged', 'refused', 'unknown'] as const;
export type WriteResult = (typeof writeResults)[number];

// Unless a comment says otherwise, times below are milliseconds since the clients began to write, and durations are
// milliseconds. A field `node` identifies a test client by the node on which it runs.

const faultSpan = v.object({
  /**
   * `links`: a link fault or a partition. `node`: a node was killed, stopped, paused or disconnected. `action`: an
   * action of the recipe, e.g. a promotion.
   */
  kind: v.picklist(['links', 'node', 'action']),
  /** E.g. `Isolate node-1`. */
  title: v.string(),
  nodes: list(v.string()),
  /** When the fault's first command was started. */
  from: v.number(),
  /** When its last command returned, or null until then. The fault took effect between `from` and this time. */
  inPlace: nullableNumber,
  /** When Quorate began to end the fault. Missing until then, for actions, and in older reports. */
  ending: v.exactOptional(v.number()),
  /** When the fault was ended. Null while it is in effect. */
  to: nullableNumber,
});
export type FaultSpan = v.InferOutput<typeof faultSpan>;

const writeCountFields = {
  acknowledged: v.number(),
  refused: v.number(),
  unknown: v.number(),
  /**
   * The number of writes that were acknowledged, but are missing at the end. Null until that has been checked, or if it
   * could not be checked.
   */
  lost: nullableNumber,
};

const clientSummary = v.object({
  node: v.string(),
  /** The address that it uses, e.g. `tcp:172.28.31.11:6641`. */
  server: v.string(),
  ...writeCountFields,
  /** The latency of its acknowledged writes, in ms. Null if there were none. */
  latency: v.nullable(v.object({ median: v.number(), p99: v.number(), max: v.number() })),
  /** The message of its last write that was not acknowledged. */
  why: v.nullable(v.string()),
  /** The number of reads that got a response. `failedReads` counts those that did not. */
  reads: v.number(),
  failedReads: v.number(),
  /**
   * The number of stale reads. A read is stale if it missed a write that was acknowledged before the read began, and
   * that was not lost later. Null while `lost` is null.
   */
  staleReads: nullableNumber,
  /**
   * The age of the stalest read: the time from the acknowledgement of the oldest write that it missed to the read. Null
   * if no read was stale.
   */
  maxAge: nullableNumber,
});
export type ClientSummary = v.InferOutput<typeof clientSummary>;

/** One write in the plot. */
const writePoint = v.object({
  node: v.string(),
  /** When the write began. */
  ms: v.number(),
  /** Its duration. */
  took: v.number(),
  result: v.picklist([...writeResults, 'lost']),
});
export type WritePoint = v.InferOutput<typeof writePoint>;

const spanFields = { from: v.number(), to: v.number() };

const writeGap = v.object({
  ...spanFields,
  /** How much of the gap Quorate has caused itself, by checking data before it acted. Missing if none. */
  checksMs: v.exactOptional(v.number()),
});
export type WriteGap = v.InferOutput<typeof writeGap>;

const nodeSilence = v.object({ node: v.string(), ...spanFields });
/** A period in which Quorate heard nothing from a running node, so that its client was not observed. */
export type NodeSilence = v.InferOutput<typeof nodeSilence>;

/** Returns the part of a gap that is the cluster's downtime, in ms. */
export const getDowntimeMs = ({ from, to, checksMs = 0 }: WriteGap): number => to - from - checksMs;

const lostWriteGroup = v.object({
  node: v.string(),
  count: v.number(),
  /** The numbers of the group's first and last write. */
  first: v.number(),
  last: v.number(),
  // When those two writes were acknowledged.
  ...spanFields,
});

/**
 * Whether the acknowledged writes survived. `kept`: none was lost. `unknown`: none was acknowledged, or the final read
 * failed.
 */
const verdict = v.picklist(['kept', 'lost', 'unknown']);
export type ExperimentVerdict = v.InferOutput<typeof verdict>;

const identityFields = {
  id: v.pipe(v.string(), v.regex(/^[a-z0-9]+$/)),
  lab: v.string(),
  recipe: v.string(),
  /**
   * The lab's settings that differ from the recipe's defaults, e.g. `synchronous=true`. It also has the entry
   * `bad links` if the lab had link faults before the experiment.
   */
  settings: list(v.string()),
  name: v.string(),
  title: v.string(),
  seed: v.exactOptional(v.number()),
};

/** The state or the result of an experiment. */
export const experimentView = v.object({
  ...identityFields,
  description: v.string(),
  /** Title of the database that is written to. */
  database: v.string(),
  /** When the clients began to write, in milliseconds since 1970. Null before that. */
  at: nullableNumber,
  /** How long the clients have been writing. */
  duration: v.number(),
  /** Null until the writes were checked. */
  verdict: v.nullable(verdict),
  /** Why the verdict is `unknown`. */
  why: v.nullable(v.string()),
  /** False if the schedule has not run to its end: not yet, or because it was cancelled or a step failed. */
  complete: v.boolean(),
  /** What has ended the schedule from outside, e.g. `This computer slept for 3 min`. Nothing after it is included. */
  interruption: v.exactOptional(v.string()),
  /** Missing if all clients were observed throughout, and in older reports. */
  unobserved: v.exactOptional(list(nodeSilence)),
  timers: changedTimers,
  faults: list(faultSpan),
  writes: v.object({
    ...writeCountFields,
    /** How many of the unknown writes, and of the refused writes, exist at the end. Null while `lost` is null. */
    unknownPresent: nullableNumber,
    refusedPresent: nullableNumber,
  }),
  /** The lost writes, in groups with no surviving write in between. */
  lost: list(lostWriteGroup),
  /** The periods of more than a second in which no client made a write that was acknowledged and survived. */
  gaps: list(writeGap),
  clients: list(clientSummary),
  /** The nodes whose servers were read at the end. */
  readFrom: list(v.string()),
  /**
   * The writes for the plot. In long experiments, writes with the same result that are close together are represented
   * by the slowest of them.
   */
  points: list(writePoint),
  /** The stale reads, thinned out in the same way. */
  stale: list(v.object({ node: v.string(), ms: v.number(), age: v.number() })),
  /** What the experiment could not restore or remove, with one sentence for each item. */
  left: list(v.string()),
  /** The user's application. Missing if the experiment has none, or it has not started. */
  application: v.exactOptional(applicationReport),
});
export type ExperimentView = v.InferOutput<typeof experimentView>;

/** The numbers of consecutive writes, as `[first, last]`. */
const writeNumberRange = v.pipe(v.strictTuple([v.number(), v.number()]), v.readonly());

const clientHistory = v.object({
  node: v.string(),
  /** In the order of their numbers, which begin with 1. */
  writes: list(v.object({ n: v.number(), ms: v.number(), took: v.number(), result: v.picklist(writeResults) })),
  /** The client's reads. `ms` is when a read began, and `took` is its duration. */
  reads: list(
    v.object({
      ms: v.number(),
      took: v.number(),
      /** The writes that the read returned, by the node of the client that wrote them. Null if the read failed. */
      has: v.nullable(v.record(v.string(), list(writeNumberRange))),
    }),
  ),
});
export type ClientHistory = v.InferOutput<typeof clientHistory>;

/** An experiment that has ended, with every operation. Printed by `quorate experiment --json`. */
export const experimentReport = v.object({ ...experimentView.entries, history: list(clientHistory) });
export type ExperimentReport = v.InferOutput<typeof experimentReport>;

/** The figures of an experiment that are compared with others. The lab may not exist any more. */
export const storedExperiment = v.object({
  ...identityFields,
  at: v.number(),
  duration: v.number(),
  verdict,
  complete: v.boolean(),
  ...writeCountFields,
  staleReads: nullableNumber,
  maxAge: nullableNumber,
  /** The total length of the periods without a surviving write, apart from Quorate's own checks. */
  withoutWrites: v.number(),
  longestGap: v.number(),
  /** The median latency of the client with most acknowledged writes. */
  latency: nullableNumber,
  /** Missing if the experiment had no application. */
  application: v.exactOptional(
    v.object({
      name: v.string(),
      image: v.string(),
      command: v.exactOptional(v.string()),
      outcome: v.picklist(applicationOutcomes),
      summary: v.string(),
      missedFaults: applicationReport.entries.missedFaults,
    }),
  ),
});
export type StoredExperiment = v.InferOutput<typeof storedExperiment>;

/** Extracts the figures to store from an experiment. Null if it has no verdict. */
export function toStoredExperiment(view: ExperimentView): StoredExperiment | null {
  const { id, lab, recipe, settings, name, title, seed, at, duration, verdict, complete, writes, clients } = view;
  if (at === null || verdict === null) return null;
  const { acknowledged, refused, unknown, lost } = writes;
  const { application } = view;
  const gapLengths = view.gaps.map(getDowntimeMs);
  const [busiestClient] = clients.toSorted((a, b) => b.acknowledged - a.acknowledged);
  const maxAges = clients.flatMap(({ maxAge }) => maxAge ?? []);
  return {
    id,
    lab,
    recipe,
    settings,
    name,
    title,
    ...(seed === undefined ? {} : { seed }),
    at,
    duration,
    verdict,
    complete,
    acknowledged,
    refused,
    unknown,
    lost,
    staleReads: lost === null ? null : clients.reduce((sum, { staleReads }) => sum + (staleReads ?? 0), 0),
    maxAge: maxAges.length === 0 ? null : Math.max(...maxAges),
    withoutWrites: gapLengths.reduce((sum, gap) => sum + gap, 0),
    longestGap: Math.max(0, ...gapLengths),
    latency: busiestClient?.latency?.median ?? null,
    ...(application && {
      application: {
        name: application.name,
        image: application.image,
        command: application.command,
        outcome: application.outcome ?? 'interrupted',
        summary: application.summary ?? '',
        ...(application.missedFaults && { missedFaults: application.missedFaults }),
      },
    }),
  };
}
