import * as v from 'valibot';
import type { WireError } from '../errors.ts';
import { nodeActions, type NodeAction } from './node-action.ts';

/** The state of a change or a command. `interrupted` means that its process was killed, so the result is unknown. */
const stateSchema = v.picklist(['running', 'done', 'failed', 'cancelled', 'undone', 'interrupted']);
export type HistoryState = v.InferOutput<typeof stateSchema>;

/** Milliseconds since 1970. */
const timeFields = { startedAt: v.number(), endedAt: v.nullable(v.number()) };

const rowSchema = v.object({
  /** Where the commands ran: `engine`, or the name of a node. */
  on: v.string(),
  /**
   * The commands as a user would type them, with masked secrets. A row has several if only their total time is known.
   */
  lines: v.array(v.string()),
  state: stateSchema,
  ...timeFields,
});
export type HistoryRow = v.InferOutput<typeof rowSchema>;

const powerChangeSchema = v.object({
  /** The node's name in the engine, e.g. `a-node-1`. */
  name: v.string(),
  isOn: v.boolean(),
});
/** A start, stop or kill of a node. */
export type PowerChange = v.InferOutput<typeof powerChangeSchema>;

/** Returns what an action does to the power of the node with this name in the engine; undefined if nothing. */
export function toPowerChange(action: NodeAction, name: string): PowerChange | undefined {
  if (action === 'start' || action === 'restart') return { name, isOn: true };
  return action === 'stop' || action === 'kill' ? { name, isOn: false } : undefined;
}

/**
 * The kinds of change that the incident card tells apart. Besides the actions on nodes, these are:
 * - `wipe`, `power` and `disk`: erased data, a power cut, and a disk that was made slow, full or failing.
 * - `partition`, `degrade` and `heal`: links that were cut, links that were made slow or lossy, and the end of both.
 * - `other`: a change that only its title describes, such as an action of the recipe.
 */
export const actVerbs = [...nodeActions, 'wipe', 'power', 'disk', 'partition', 'degrade', 'heal', 'other'] as const;

/** What a change does, and the short names of the nodes that it does it to. Changes of links name no nodes. */
export interface HistoryAct {
  readonly verb: (typeof actVerbs)[number];
  readonly nodes: string[];
}

/** One change of a lab, with the commands that it has begun. */
export const historyEntry = v.object({
  id: v.string(),
  /** The kind of the run, as JSON output names it. `action` for a change without a plan, e.g. a kill. */
  kind: v.string(),
  title: v.string(),
  state: stateSchema,
  ...timeFields,
  /** Why it failed. */
  error: v.optional(v.string()),
  /** If the change was a repair that a warning can offer, and has failed: the key that identifies this repair. */
  failedRepair: v.optional(v.string()),
  /** A {@link HistoryAct}. Earlier releases stored none, and later ones may store other verbs. */
  act: v.optional(v.object({ verb: v.string(), nodes: v.array(v.string()) })),
  rows: v.array(rowSchema),
  /** The starts, stops and kills that have succeeded, in order. */
  powerChanges: v.optional(v.array(powerChangeSchema)),
});
export type HistoryEntry = v.InferOutput<typeof historyEntry>;

/** A lab's history stores its deploy and this many of its newest changes. */
export const maxHistoryEntries = 500;

/** The command history of a lab. */
export interface LabHistory {
  /** Oldest first. */
  readonly entries: readonly HistoryEntry[];
  /** Why entries are missing, if the history's file cannot be read or written. */
  readonly error?: WireError;
}
