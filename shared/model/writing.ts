import * as v from 'valibot';
import type { ObservationGap } from './gap.ts';
import type { Millis } from './observed.ts';

/**
 * The state of Keep writing, the switch that runs test clients continuously. During a partition, it runs one client on
 * each side.
 */
export type WritingState =
  // No write was tried yet.
  | 'starting'
  | 'writing'
  // The clients send no writes for now. `WritingView.waitsFor` says why.
  | 'waiting'
  // The clients make their last check, and remove their rows.
  | 'stopping'
  // The switch is off, and the counts are final.
  | 'ended';

/** Why Keep writing is waiting. */
export type WritingWait =
  // A trial is running, which has clients of its own.
  | 'trial'
  // A snapshot is being taken or restored.
  | 'snapshot'
  // Another run is in progress, e.g. one that compares the replicas of a split brain.
  | 'change'
  // The computer is waking up, the engine is away or was restarted, or nothing is heard from the client's node.
  | 'interruption'
  // So many writes are at risk that no more can be tracked.
  | 'copies';

/** The number of writes by outcome. */
export interface WriteCounts {
  readonly acknowledged: number;
  /** Refused, or without a response. */
  readonly failed: number;
  /**
   * Writes that were acknowledged, but are only stored on one side of a partition, or on one replica that could be
   * replaced. Always 0 in a database with votes. Null while this is not checked.
   */
  readonly atRisk: number | null;
  /**
   * Writes that were acknowledged, and then missing on every server that accepts writes. Null if the number is unknown,
   * because the rows cannot be checked and no loss was found earlier.
   */
  readonly lost: number | null;
}

/** One client of Keep writing. Its counts begin when it is assigned to its side. */
export interface WritingClient extends WriteCounts {
  /** The node on which the client runs. */
  readonly node: string;
  /** The nodes on the client's side of the partition. Null without a partition. */
  readonly side: readonly string[] | null;
  /** The result of the client's last write. Null before the first write, and while Keep writing waits. */
  readonly writes: 'acknowledged' | 'failed' | null;
  /** Why the last write failed, with the server's message if a server refused it. Null if it did not fail. */
  readonly error: string | null;
  /** The node whose server took its last acknowledged write. Null if there was none, or that is not known. */
  readonly server: string | null;
  /** Milliseconds that the last acknowledged write took. */
  readonly took: number | null;
  /** Milliseconds between two writes. */
  readonly intervalMs: number;
  /**
   * The result of the client's last read from a server of its side. `stale`: the server lacks acknowledged writes. Null
   * before the first read.
   */
  readonly reads: 'current' | 'stale' | 'failed' | null;
  /** If the last read was stale: when the oldest write that the server lacks was acknowledged. */
  readonly staleSince: Millis | null;
  /** If the last read failed: why. */
  readonly readError: string | null;
}

/** A group of writes at risk that are on the same replicas. */
export interface WritesAtRisk {
  /** The nodes of those replicas. Empty if it is not known which server took the writes. */
  readonly nodes: readonly string[];
  readonly count: number;
}

/** A period without an acknowledged write. In a partition, it refers to the largest side. */
export interface WritePause {
  readonly from: Millis;
  /** Null while it lasts. */
  readonly to: Millis | null;
  /** The parts of it in which no write could be observed, oldest first. Missing if there are none. */
  readonly gaps?: readonly ObservationGap[];
}

/** Returns how long an outage has lasted: from the last acknowledged write to the next one, or until `now`. */
export const measureOutage = ({ from, to }: WritePause, now: Millis): number => Math.max(0, (to ?? now) - from);

/**
 * Consecutive writes with the same outcome. An `at-risk` or `lost` span overlaps the `acknowledged` span of the same
 * writes.
 */
export interface WriteSpan {
  /** The index of the partition's side on which the writes were made; 0 without a partition. */
  readonly lane: number;
  readonly kind: 'acknowledged' | 'failed' | 'at-risk' | 'lost';
  readonly from: Millis;
  readonly to: Millis;
}

/**
 * The state of Keep writing in one lab, since it was switched on. This object has a bounded size, however long the
 * clients write.
 */
export interface WritingView extends WriteCounts {
  readonly state: WritingState;
  /** Set in the state `waiting`. */
  readonly waitsFor: WritingWait | null;
  readonly startedAt: Millis;
  readonly endedAt: Millis | null;
  /** For how long the computer has slept, or Quorate was suspended, since `startedAt`. Missing if it has not. */
  readonly asleepMs?: number;
  /** For how long no write could be observed, apart from `asleepMs`. Missing if that has not happened. */
  readonly unobservedMs?: number;
  /**
   * Acknowledged writes that could not be checked before a snapshot was restored, a trial began, or Keep writing ended.
   * They may be lost, but are not counted in `lost`.
   */
  readonly unchecked: number;
  /** The writes that `atRisk` counts, grouped by their replicas, the largest group first. */
  readonly atRiskGroups: readonly WritesAtRisk[];
  /** A single client or, in a partition, one for each side that has a running node. */
  readonly clients: readonly WritingClient[];
  /** The last time that writes stopped. Null if they never did. */
  readonly lastPause: WritePause | null;
  /** The most recent pauses before that one, oldest first. Missing if there are none. */
  readonly earlierPauses?: readonly WritePause[];
  /** The longest pause that has ended, in ms. */
  readonly longestPause: number | null;
  /** The newest spans, for the flight recorder. */
  readonly spans: readonly WriteSpan[];
  /** Why Keep writing ended by itself, or why its rows could not be removed. */
  readonly problem: string | null;
}

/** Whether the switch is on. */
export const isWritingOn = (view: Pick<WritingView, 'state'> | null): boolean =>
  view !== null && view.state !== 'ended' && view.state !== 'stopping';

/**
 * The stored counts of Keep writing, for the Results screen. They are also stored while Keep writing is on, in case its
 * process is killed.
 */
export const storedWriting = v.object({
  lab: v.string(),
  /** When Keep writing was switched on. */
  at: v.number(),
  /** When the writes were counted. */
  until: v.number(),
  /** The time between `at` and `until` in which the computer slept or Quorate was suspended, if any. */
  asleepMs: v.optional(v.number()),
  /** The other time in which no write could be observed, if any. */
  unobservedMs: v.optional(v.number()),
  hasEnded: v.boolean(),
  /** The process that writes, and when it began to. Missing once Keep writing has ended. */
  process: v.optional(v.object({ host: v.string(), pid: v.number(), at: v.number() })),
  acknowledged: v.number(),
  failed: v.number(),
  atRisk: v.nullable(v.number()),
  lost: v.nullable(v.number()),
  unchecked: v.number(),
  /** In ms, including a pause that was still going on at `until`. */
  longestPause: v.nullable(v.number()),
  problem: v.nullable(v.string()),
});
export type StoredWriting = v.InferOutput<typeof storedWriting>;

/** Extracts the counts to store from the state of Keep writing. */
export function toStoredWriting(lab: string, view: WritingView, now: Millis): StoredWriting {
  const { startedAt, endedAt, acknowledged, failed, atRisk, lost, unchecked, lastPause, problem } = view;
  const until = endedAt ?? now;
  const isPauseOngoing = lastPause !== null && lastPause.to === null;
  const longestPause = isPauseOngoing
    ? Math.max(measureOutage(lastPause, until), view.longestPause ?? 0)
    : view.longestPause;
  const counts = { acknowledged, failed, atRisk, lost, unchecked };
  const { asleepMs, unobservedMs } = view;
  const gaps = { ...(asleepMs !== undefined && { asleepMs }), ...(unobservedMs !== undefined && { unobservedMs }) };
  return { lab, at: startedAt, until, ...gaps, hasEnded: endedAt !== null, ...counts, longestPause, problem };
}
