import * as v from 'valibot';
import { typedCommand } from './challenge.ts';
import { drillFaults, storedDrill, type DrillView } from './drill.ts';
import { proofOutcomes, proofJudgements, type ProofView } from './proof.ts';
import { changedTimers } from './timer.ts';

// The schemas that validate the stored details of a result. `DrillView` and `ProofView` document the keys of a drill
// and of a proof.

const readonlyArray = <S extends v.GenericSchema>(item: S) => v.pipe(v.array(item), v.readonly());
const [text, number] = [v.string(), v.number()];
const [textOrNull, numberOrNull] = [v.nullable(text), v.nullable(number)];

const ticksSchema = readonlyArray(v.object({ ms: number, took: numberOrNull, ok: v.nullable(v.boolean()) }));
const commandsSchema = readonlyArray(v.object({ on: text, line: text }));

const drillSchema: v.GenericSchema<unknown, DrillView> = v.object({
  lab: text,
  recipe: text,
  way: v.exactOptional(text),
  fault: v.picklist(drillFaults),
  target: v.object({ asked: text, node: text, led: v.boolean() }),
  database: text,
  at: numberOrNull,
  outcome: v.nullable(storedDrill.entries.outcome),
  stoppedAt: v.exactOptional(number),
  laps: readonlyArray(v.object({ id: text, title: text, ms: number })),
  writes: v.object({
    attempted: number,
    acknowledged: number,
    failed: number,
    lost: v.nullable(readonlyArray(v.object({ n: number, ms: number, node: v.exactOptional(text) }))),
    checkedAt: v.exactOptional(number),
    unacknowledged: numberOrNull,
    longestGap: numberOrNull,
    why: textOrNull,
  }),
  clients: v.exactOptional(
    readonlyArray(v.object({ node: text, acknowledged: number, refused: number, unknown: number, lost: numberOrNull })),
  ),
  reads: readonlyArray(v.object({ node: text, state: v.picklist(['current', 'stale', 'silent']) })),
  canary: v.object({ from: text, every: number, ticks: ticksSchema }),
  path: v.nullable(
    v.object({
      from: text,
      to: text,
      sent: number,
      answered: number,
      gap: v.exactOptional(number),
      ticks: ticksSchema,
    }),
  ),
  left: textOrNull,
  restored: v.boolean(),
  restoredAt: v.exactOptional(number),
  remedy: commandsSchema,
  timers: changedTimers,
});

const proofSchema: v.GenericSchema<unknown, ProofView> = v.object({
  lab: text,
  at: v.exactOptional(number),
  headline: text,
  database: text,
  nodes: readonlyArray(text),
  skipped: readonlyArray(v.object({ node: text, why: text })),
  current: textOrNull,
  trials: readonlyArray(
    v.object({
      node: text,
      zoneNodes: v.exactOptional(readonlyArray(text)),
      headline: text,
      predicted: v.boolean(),
      reason: textOrNull,
      maybe: v.exactOptional(v.literal(true)),
      happened: v.picklist(proofOutcomes),
      judgement: v.picklist(proofJudgements),
      secondsWithoutWrites: number,
      from: text,
      why: textOrNull,
    }),
  ),
  judgement: v.nullable(v.picklist(proofJudgements)),
  restarted: readonlyArray(text),
  restores: readonlyArray(text),
  changes: v.nullable(readonlyArray(text)),
  timers: changedTimers,
});

const conversationSchema = v.object({
  from: text,
  to: text,
  service: text,
  encrypted: v.boolean(),
  packets: number,
  bytes: number,
});

/** A step of a run, with its commands as a user would type them. Secrets are masked. */
const stepSchema = v.object({ title: text, hasFailed: v.boolean(), commands: commandsSchema });
export type ReportedStep = v.InferOutput<typeof stepSchema>;

/**
 * The stored details of a result. For an experiment, it only has `steps`, because the result stores the experiment's
 * report separately.
 */
export const resultReport = v.object({
  drill: v.exactOptional(drillSchema),
  proof: v.exactOptional(proofSchema),
  steps: v.exactOptional(readonlyArray(stepSchema)),
  /** The conversations of a capture, most bytes first. */
  traffic: v.exactOptional(readonlyArray(conversationSchema)),
  /** The commands typed in a challenge, oldest first. */
  typed: v.exactOptional(readonlyArray(typedCommand)),
});
export type ResultReport = v.InferOutput<typeof resultReport>;
