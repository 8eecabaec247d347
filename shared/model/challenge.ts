import * as v from 'valibot';
import type { WireError } from '../errors.ts';
import type { Millis } from './observed.ts';
import { requestInput } from './request.ts';

const readonlyArray = <S extends v.GenericSchema>(item: S) => v.pipe(v.array(item), v.readonly());

/**
 * The difficulty levels of challenges. `easy`: one trouble, which a restart may repair. `medium`: one trouble that
 * survives a restart of all nodes. `hard`: a medium trouble, plus an outage.
 */
export const challengeLevels = ['easy', 'medium', 'hard'] as const;
export type ChallengeLevel = (typeof challengeLevels)[number];

/** The range of seeds. For a given recipe and level, the same seed gives the same challenge. */
export const seedLimits = { unit: '', min: 0, max: 999_999 } as const;

export const challengeInput = v.strictObject({
  ...v.pick(requestInput, ['recipe', 'recipeVersion', 'name', 'on']).entries,
  /** Default: the easiest level that the recipe has. */
  level: v.optional(v.picklist(challengeLevels)),
  /** Default: the seed of a challenge that is not solved yet. */
  seed: v.optional(v.pipe(v.number(), v.integer(), v.minValue(seedLimits.min), v.maxValue(seedLimits.max))),
});
export type ChallengeInput = v.InferOutput<typeof challengeInput>;

/** How many challenges a recipe has. */
export interface RecipeChallengeCounts {
  readonly recipe: string;
  readonly title: string;
  readonly counts: Readonly<Record<ChallengeLevel, number>>;
  /** How many of them the user has solved. */
  readonly solved: Readonly<Record<ChallengeLevel, number>>;
}

/**
 * The hints, in the order in which they are given: `where` to look, the `line` that shows the cause, and the `repair`.
 */
export const hintKinds = ['where', 'line', 'repair'] as const;

/** One step of a repair. `why` is empty if no reason is known. The commands are `quorate` command lines. */
export const repairStep = v.object({ why: v.string(), commands: readonlyArray(v.string()) });
export type RepairStep = v.InferOutput<typeof repairStep>;

export interface ChallengeHintView {
  readonly kind: (typeof hintKinds)[number];
  /** Sentences, quoted lines, or the commands of the repair. */
  readonly lines: readonly string[];
  /** For the `repair`: the commands of `lines`, with their reasons. */
  readonly steps?: readonly RepairStep[];
}

/** A trouble that was staged in the lab. It is revealed when the challenge ends. */
export const challengeCause = v.object({
  /** The trouble's name. */
  name: v.string(),
  title: v.string(),
  /** The warning that Quorate has hidden. */
  warning: v.string(),
  /** The model repair, as `quorate` command lines. */
  repair: readonlyArray(v.string()),
  /** The commands of `repair`, with their reasons. Earlier releases did not store them. */
  steps: v.exactOptional(readonlyArray(repairStep)),
});
export type ChallengeCause = v.InferOutput<typeof challengeCause>;

/** Returns the steps of a cause's model repair. A repair that was stored without reasons is one step. */
export const listRepairSteps = ({ repair, steps }: ChallengeCause): readonly RepairStep[] =>
  steps ?? (repair.length === 0 ? [] : [{ why: '', commands: repair }]);

/**
 * A command that the learner has typed, with masked secrets. If `node` is null, `text` is instead the title of a change
 * made through Quorate.
 */
export const typedCommand = v.object({ at: v.number(), node: v.nullable(v.string()), text: v.string() });
export type TypedCommand = v.InferOutput<typeof typedCommand>;

/** A client's request that has failed during a check. Secrets are masked. */
export const clientFailure = v.object({
  node: v.string(),
  /** The script that the client ran, which can be pasted into a shell on that node. */
  command: v.string(),
  /** The last lines that it printed, or else how it ended. */
  error: v.string(),
});
export type ClientFailure = v.InferOutput<typeof clientFailure>;

/**
 * One of the three conditions that solve a challenge: a client works, the headline's margin is back, and the data is
 * intact.
 */
export const challengeGoal = v.object({
  id: v.picklist(['client', 'margin', 'data']),
  text: v.string(),
  /** Null before the first check, and if the check was inconclusive. */
  isMet: v.nullable(v.boolean()),
  /** Why the goal is not met, without naming the cause. Can be empty. */
  seen: v.string(),
  /** The request that `seen` is about, if a client has failed. */
  failure: v.exactOptional(clientFailure),
});
export type ChallengeGoalView = v.InferOutput<typeof challengeGoal>;

/** Whether the last check found that the lab's original data was erased. */
export const hasErasedData = (goals: readonly ChallengeGoalView[]): boolean =>
  goals.some(({ id, isMet }) => id === 'data' && isMet === false);

/** The stored record of a challenge that has ended. */
export const storedChallenge = v.object({
  lab: v.string(),
  /** When the challenge began. */
  at: v.number(),
  /** When it ended. */
  until: v.number(),
  recipe: v.string(),
  level: v.picklist(challengeLevels),
  seed: v.number(),
  /** `left`: the learner destroyed the lab, or started the challenge again. */
  outcome: v.picklist(['solved', 'given-up', 'left']),
  /** The complaint with which the challenge began. */
  report: v.string(),
  /** The number of hints that the learner requested. */
  hints: v.number(),
  /** The number of times that the goals were checked. */
  checks: v.number(),
  hasErased: v.boolean(),
  /** Empty if the outcome is `left`, so that the challenge can be tried again. */
  causes: readonlyArray(challengeCause),
});
export type StoredChallenge = v.InferOutput<typeof storedChallenge>;

/** The challenge that is suggested after another has ended. */
export interface NextChallenge {
  readonly recipe: string;
  /** The recipe's title. */
  readonly title: string;
  readonly level: ChallengeLevel;
  readonly seed: number;
}

/** What a learner may know of the challenge in a lab. */
export interface ChallengeView {
  readonly lab: string;
  readonly recipe: string;
  readonly level: ChallengeLevel;
  readonly seed: number;
  readonly state: 'starting' | 'failed' | 'running' | 'solved' | 'given-up';
  /** Why it could not be set up. */
  readonly error: Pick<WireError, 'message'> | null;
  /** When the challenge was handed to the learner. */
  readonly at: Millis;
  /** The complaint that a user of the broken lab would make. Empty until the challenge runs. */
  readonly report: string;
  readonly goals: readonly ChallengeGoalView[];
  readonly checkedAt: Millis | null;
  /** The nodes that a check has taken out of the lab at the moment, to see whether it survives their loss. */
  readonly lostNodes: readonly string[];
  /** The hints that the learner has requested. */
  readonly hints: readonly ChallengeHintView[];
  /** Null until it is solved or given up. */
  readonly ending: {
    readonly at: Millis;
    readonly causes: readonly ChallengeCause[];
    readonly typed: readonly TypedCommand[];
    /** Null if all other challenges are solved. */
    readonly next: NextChallenge | null;
  } | null;
}
