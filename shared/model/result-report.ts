import * as v from 'valibot';
import { typedCommand } from './challenge.ts';
import { drillFaults, storedDrill, type DrillView } from './drill.ts';
import { proofOutcomes, proofJudgements, type ProofView } from './proof.ts';

const list = <S extends v.GenericSchema>(item: S) => v.pipe(v.array(item), v.readonly());
const [text, number] = [v.string(), v.number()];
const [textOrNull, numberOrNull] = [v.nullable(text), v.nullable(number)];

const ticks = list(v.object({ ms: number, took: numberOrNull, ok: v.nullable(v.boolean()) }));
const commands = list(v.object({ on: text, line: text }));

const drill: v.GenericSchema<unknown, DrillView> = v.object({
  lab: text,
  recipe: text,
  way: v.exactOptional(text),
  fault: v.picklist(drillFaults),
  target: v.object({ asked: text, node: text, led: v.boolean() }),
  database: text,
  at: numberOrNull,
  outcome: v.nullable(storedDrill.entries.outcome),
  stoppedAt: v.exactOptional(number),
  laps: list(v.object({ id: text, title: text, ms: number })),
  writes: v.object({
    attempted: number,
    acknowledged: number,
    failed: number,
    lost: v.nullable(list(v.object({ n: number, ms: number, node: v.exactOptional(text) }))),
    checkedAt: v.exactOptional(number),
    unacknowledged: numberOrNull,
    longestGap: numberOrNull,
    why: textOrNull,
  }),
  clients: v.exactOptional(
    list(v.object({ node: text, acknowledged: number, refused: number, unknown: number, lost: numberOrNull })),
  ),
  reads: list(v.object({ node: text, state: v.picklist(['current', 'stale', 'silent']) })),
  canary: v.object({ from: text, every: number, ticks }),
  path: v.nullable(
    v.object({ from: text, to: text, sent: number, answered: number, gap: v.exactOptional(number), ticks }),
  ),
  left: textOrNull,
  restored: v.boolean(),
  restoredAt: v.exactOptional(number),
  remedy: commands,
});

const proof: v.GenericSchema<unknown, ProofView> = v.object({
  lab: text,
  at: v.exactOptional(number),
  headline: text,
  database: text,
  nodes: list(text),
  skipped: list(v.object({ node: text, why: text })),
  current: textOrNull,
  trials: list(
    v.object({
      node: text,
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
  restarted: list(text),
  restores: list(text),
  changes: v.nullable(list(text)),
});

const conversation = v.object({
  from: text,
  to: text,
  service: text,
  encrypted: v.boolean(),
  packets: number,
  bytes: number,
});

/** A step of a run that has begun, with its commands as a user would type them. Secrets are masked. */
const step = v.object({ title: text, hasFailed: v.boolean(), commands });
export type ReportedStep = v.InferOutput<typeof step>;

/**
 * The stored details of a result, in addition to its figures. An experiment's details are in `experiment.report`, so
 * only its steps are here.
 */
export const resultReport = v.object({
  drill: v.exactOptional(drill),
  proof: v.exactOptional(proof),
  steps: v.exactOptional(list(step)),
  /** The conversations of a capture, most bytes first. */
  traffic: v.exactOptional(list(conversation)),
  /** The commands typed in a challenge, oldest first. */
  typed: v.exactOptional(list(typedCommand)),
});
export type ResultReport = v.InferOutput<typeof resultReport>;
