import * as v from 'valibot';
import type { WireError } from '../errors.ts';

/** How a change or a command ended. `interrupted`: its process was killed, so the result is unknown. */
const outcome = v.picklist(['running', 'done', 'failed', 'cancelled', 'undone', 'interrupted']);
export type HistoryState = v.InferOutput<typeof outcome>;

/** Milliseconds since 1970. */
const times = { startedAt: v.number(), endedAt: v.nullable(v.number()) };

const row = v.object({
  /** `engine`, or the node that it ran on. */
  on: v.string(),
  /** The commands as a user would type them, with masked secrets. Several if they were only timed together. */
  lines: v.array(v.string()),
  state: outcome,
  ...times,
});
export type HistoryRow = v.InferOutput<typeof row>;

/** One change of a lab, with the commands that it has begun. */
export const historyEntry = v.object({
  id: v.string(),
  /** The kind of the run, as `toPublicRunKind` names it. `action` for a change without a plan, e.g. a kill. */
  kind: v.string(),
  title: v.string(),
  state: outcome,
  ...times,
  /** Why it failed. */
  error: v.optional(v.string()),
  /** Set if the change has failed, and is a repair that a warning can offer: its `getRepairKey`. */
  failedRepair: v.optional(v.string()),
  rows: v.array(row),
});
export type HistoryEntry = v.InferOutput<typeof historyEntry>;

/** A lab keeps its deploy and this many of its newest changes. */
export const maxHistoryEntries = 500;

/** The command history of a lab. */
export interface LabHistory {
  /** Oldest first. */
  readonly entries: readonly HistoryEntry[];
  /** Why entries are missing, if its file cannot be read or written. */
  readonly error?: WireError;
}
