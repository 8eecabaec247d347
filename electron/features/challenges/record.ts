import { join } from 'node:path';
import * as v from 'valibot';
import {
  challengeCause,
  challengeGoal,
  hintKinds,
  challengeLevels,
  repairStep,
  typedCommand,
  type TypedCommand,
} from '../../../shared/model/challenge.ts';
import { bindServices } from '../../core/labs/bind-services.ts';
import { LabBinding } from '../../core/labs/lab-binding.ts';
import { ResultLines } from '../../lib/state/result-lines.ts';

const readonlyArrayOf = <S extends v.GenericSchema>(item: S) => v.pipe(v.array(item), v.readonly());
const stringsSchema = readonlyArrayOf(v.string());

/** A lab's fault tolerance before its trouble. */
const redundancySchema = v.object({
  /** How many nodes could fail at once, whichever they were. */
  margin: v.number(),
  /** How many of the nodes could each be lost alone. */
  expendable: v.number(),
  /** The number of working replicas, by database. */
  copies: v.record(v.string(), v.number()),
});
export type LabRedundancy = v.InferOutput<typeof redundancySchema>;

const stagedTroubleSchema = v.object({
  cause: challengeCause,
  /** The nodes that the trouble's warning names. */
  about: stringsSchema,
  /** The commands of the trouble's manual repair. They are used if the warning has no remedy that Quorate can run. */
  mend: stringsSchema,
  /** The first hint: where to look. */
  where: v.string(),
  /** The second hint: the evidence. */
  line: v.string(),
  /**
   * The last hint if there is no `solution`: `mend`, and the remedies of the warning. They are recomputed when that
   * hint is shown, so they can differ from those in `cause`.
   */
  repair: stringsSchema,
  /** The last hint: the model repair that the trouble defines. It is dropped if one of its nodes has been removed. */
  solution: v.exactOptional(readonlyArrayOf(repairStep)),
});
/** One staged trouble of a challenge, with its hints. */
export type StagedTrouble = v.InferOutput<typeof stagedTroubleSchema>;

const setUpSchema = v.object({
  /** The symptom that the learner is told. */
  report: v.string(),
  /** The series that the recipe's test client wrote before the trouble. */
  series: v.string(),
  /** The numbers of the writes in `series`. */
  rows: readonlyArrayOf(v.number()),
  before: redundancySchema,
  /** The units that started with each node before the trouble. Absent in the records of earlier releases. */
  enabledUnits: v.optional(v.record(v.string(), stringsSchema)),
  /** The troubles, in the order in which they have to be repaired. */
  troubles: readonlyArrayOf(stagedTroubleSchema),
  /** The time until which Quorate waits for the warning of the first trouble. Absent once that wait has ended. */
  noticeBy: v.optional(v.number()),
});
/** What was staged for a challenge, and the state before it against which a repair is checked. */
export type ChallengeSetUp = v.InferOutput<typeof setUpSchema>;

const processSchema = v.object({ host: v.string(), pid: v.number(), at: v.number() });

const challengeRecordSchema = v.object({
  lab: v.string(),
  /** Absent in the records of earlier releases. */
  labId: v.optional(v.string()),
  at: v.number(),
  recipe: v.string(),
  recipeVersion: v.optional(v.string()),
  /** The engine target that was requested. */
  on: v.optional(v.string()),
  level: v.picklist(challengeLevels),
  seed: v.number(),
  state: v.picklist(['deploying', 'staging', 'failed', 'running', 'solved', 'given-up']),
  /** The Quorate process that sets up the challenge. */
  process: processSchema,
  error: v.nullable(v.string()),
  setUp: v.nullable(setUpSchema),
  goals: readonlyArrayOf(challengeGoal),
  /** How often the learner has had the goals checked. */
  checks: v.number(),
  checkedAt: v.nullable(v.number()),
  /** How many hints have been revealed. */
  hints: v.pipe(v.number(), v.maxValue(hintKinds.length)),
  /** The learner's commands and actions. */
  typed: readonlyArrayOf(typedCommand),
  endedAt: v.nullable(v.number()),
  /**
   * Set while a check tests the loss of nodes. It is stored before each loss, so that another process can bring the
   * `lost` nodes back, and start those of the `running` nodes that a failover manager has powered off.
   */
  lossTest: v.optional(v.object({ process: processSchema, lost: stringsSchema, running: stringsSchema })),
  /** When the last such test ended. The changes of the lab until then are either in `typed`, or were the test's own. */
  lossTestEndedAt: v.optional(v.number()),
});

/** The stored state of the challenge in a lab, including its solution. */
export type ChallengeRecord = v.InferOutput<typeof challengeRecordSchema>;

/** Opens the records of all challenges, in a file that all of the user's processes share. */
export const openChallengeRecords = (stateFolder: string): ResultLines<ChallengeRecord> =>
  new ResultLines(join(stateFolder, 'challenges.jsonl'), {
    schema: challengeRecordSchema,
    maxCount: 200,
    keyOf: ({ lab }) => lab,
  });

/** Returns services that act only on the lab of this challenge, and on no later one of its name. */
export const bindToChallenge = <Services extends Parameters<typeof bindServices>[0]>(
  services: Services,
  { lab, labId }: ChallengeRecord,
): Services => bindServices(services, new LabBinding(lab, labId));

/** Limits the stored commands, so that a script that calls `quorate exec` in a loop cannot fill the file. */
const maxTypedCommands = 500;

/**
 * Returns the record with these commands added. Duplicates are dropped, since a shell's history can be read more than
 * once.
 */
export function addTypedCommands(stored: ChallengeRecord, commands: readonly TypedCommand[]): ChallengeRecord {
  const distinctCommands = new Map(
    [...stored.typed, ...commands].map((one) => [JSON.stringify([one.at, one.node, one.text]), one]),
  );
  return { ...stored, typed: [...distinctCommands.values()].toSorted((a, b) => a.at - b.at).slice(-maxTypedCommands) };
}

/**
 * Records a command that is in no shell's history, such as one of `quorate exec`. Does nothing unless a challenge is
 * running in the lab.
 * @throws Error of the file system
 */
export async function recordChallengeCommand(stateFolder: string, lab: string, command: TypedCommand): Promise<void> {
  const records = openChallengeRecords(stateFolder);
  if (records.list().some((one) => one.lab === lab && one.state === 'running'))
    await records.update(lab, (stored) => addTypedCommands(stored, [command]));
}
