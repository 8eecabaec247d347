import { join } from 'node:path';
import * as v from 'valibot';
import { cause, goal, hintKinds, levels, typedCommand, type TypedCommand } from '../../../shared/model/challenge.ts';
import { ResultLines } from '../../lib/state/result-lines.ts';

const list = <S extends v.GenericSchema>(item: S) => v.pipe(v.array(item), v.readonly());
const texts = list(v.string());

/** What a lab could lose before its trouble. */
const standing = v.object({
  margin: v.number(),
  expendable: v.number(),
  /** By database: how many work. */
  copies: v.record(v.string(), v.number()),
});
export type Standing = v.InferOutput<typeof standing>;

const staged = v.object({
  cause,
  /** The nodes that its warning names. */
  about: texts,
  /** The commands for advice that is only words. */
  mend: texts,
  where: v.string(),
  line: v.string(),
  /** For the last hint. It is newer than that of `cause`. */
  repair: texts,
});
export type StagedTrouble = v.InferOutput<typeof staged>;

const setUp = v.object({
  report: v.string(),
  /** The data from before: the series of the recipe's client, and its numbers. */
  series: v.string(),
  rows: list(v.number()),
  before: standing,
  /** In the order of their repairs. */
  troubles: list(staged),
  /** Until when Quorate waits for the warning of the first trouble. Missing once that wait has ended. */
  noticeBy: v.optional(v.number()),
});
export type SetUp = v.InferOutput<typeof setUp>;

const record = v.object({
  lab: v.string(),
  at: v.number(),
  recipe: v.string(),
  recipeVersion: v.optional(v.string()),
  on: v.optional(v.string()),
  level: v.picklist(levels),
  seed: v.number(),
  state: v.picklist(['deploying', 'staging', 'failed', 'running', 'solved', 'given-up']),
  /** The one that sets it up. */
  process: v.object({ host: v.string(), pid: v.number(), at: v.number() }),
  error: v.nullable(v.string()),
  setUp: v.nullable(setUp),
  goals: list(goal),
  checks: v.number(),
  checkedAt: v.nullable(v.number()),
  hints: v.pipe(v.number(), v.maxValue(hintKinds.length)),
  typed: list(typedCommand),
  endedAt: v.nullable(v.number()),
});

/** The challenge in a lab, with its answer. */
export type ChallengeRecord = v.InferOutput<typeof record>;

/** The challenges of all labs, in a file that all processes of the user share. @param state the user's state folder */
export const recordsIn = (state: string): ResultLines<ChallengeRecord> =>
  new ResultLines(join(state, 'challenges.jsonl'), { schema: record, most: 200, keyOf: ({ lab }) => lab });

/** A script that calls `quorate exec` in a loop must not fill the file. */
const mostTyped = 500;

/** The record with these commands too. A shell's history can be read more than once. */
export function withTyped(known: ChallengeRecord, more: readonly TypedCommand[]): ChallengeRecord {
  const distinct = new Map([...known.typed, ...more].map((one) => [JSON.stringify([one.at, one.node, one.text]), one]));
  return { ...known, typed: [...distinct.values()].toSorted((a, b) => a.at - b.at).slice(-mostTyped) };
}

/**
 * Notes a command that no shell has in its history. Does nothing unless a challenge runs in the lab.
 * @throws Error of the file system
 */
export async function noteCommand(state: string, lab: string, command: TypedCommand): Promise<void> {
  const records = recordsIn(state);
  if (records.list().some((one) => one.lab === lab && one.state === 'running'))
    await records.update(lab, (known) => withTyped(known, [command]));
}
