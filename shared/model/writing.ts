import * as v from 'valibot';
import type { Millis } from './observed.ts';

/**
 * The state of Keep writing, the switch that runs test clients continuously. `starting`: no write was tried yet.
 * `waiting`: it sends no writes for now, see `WritingView.waitsFor`. `stopping`: it makes its last check, and removes
 * its rows. `ended`: the switch is off, and the counts are final.
 */
export type WritingState = 'starting' | 'writing' | 'waiting' | 'stopping' | 'ended';

/**
 * Why Keep writing is waiting. `trial`: a drill, an experiment or a proof has clients of its own. `snapshot`: one is
 * taken or restored. `change`: another run, e.g. one that compares the replicas of a split brain. `copies`: too many
 * writes are at risk to track more.
 */
export type WritingWait = 'trial' | 'snapshot' | 'change' | 'copies';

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
   * Writes that were acknowledged, and then missing on every server that accepts writes. Null if the rows cannot be
   * checked, and no write is known to be lost.
   */
  readonly lost: number | null;
}

/** One client of Keep writing. Its counts begin when it is assigned to its side. */
export interface WritingClient extends WriteCounts {
  /** Where it runs. */
  readonly node: string;
  /** The nodes of its side, as in `Sides.groups`. Null without a partition. */
  readonly side: readonly string[] | null;
  /** The result of its last write. Null before the first, and while it waits. */
  readonly writes: 'acknowledged' | 'failed' | null;
  /** Why that write failed, with the server's message if one has refused it. Null if it did not fail. */
  readonly error: string | null;
  /** The node whose server took its last acknowledged write. Null if there was none, or that is not known. */
  readonly server: string | null;
  /** Milliseconds that this write took. */
  readonly took: number | null;
  /** Milliseconds between two writes. */
  readonly pace: number;
  /**
   * The result of its last read from a server of its side. `stale`: the server lacks acknowledged writes. Null before
   * the first.
   */
  readonly reads: 'current' | 'stale' | 'failed' | null;
  /** For `stale`: when the oldest write that it lacks was acknowledged. */
  readonly staleSince: Millis | null;
  /** For `failed`: why. */
  readonly readError: string | null;
}

/** A group of writes at risk that are on the same replicas. */
export interface WritesAtRisk {
  /** Empty if it is not known which server took them. */
  readonly nodes: readonly string[];
  readonly count: number;
}

/** A period without an acknowledged write. In a partition, it refers to the largest side. */
export interface WritePause {
  readonly from: Millis;
  /** Null while it lasts. */
  readonly to: Millis | null;
}

/** Consecutive writes with the same outcome. Spans of `at-risk` and `lost` lie on top of those of `acknowledged`. */
export interface WriteSpan {
  /** The index of their side in `Sides.groups`; 0 without a partition. */
  readonly lane: number;
  readonly kind: 'acknowledged' | 'failed' | 'at-risk' | 'lost';
  readonly from: Millis;
  readonly to: Millis;
}

/** The state of Keep writing in one lab, since it was switched on. Its size is bounded, however long it runs. */
export interface WritingView extends WriteCounts {
  readonly state: WritingState;
  /** Set in the state `waiting`. */
  readonly waitsFor: WritingWait | null;
  readonly startedAt: Millis;
  readonly endedAt: Millis | null;
  /**
   * Acknowledged writes that could not be checked before a restore, another trial or the end. `lost` says nothing about
   * them.
   */
  readonly unchecked: number;
  /** The writes of `atRisk`, the largest group first. */
  readonly risks: readonly WritesAtRisk[];
  /** One, or one for each side of a partition that has a running node. */
  readonly clients: readonly WritingClient[];
  /** The last time that writes stopped. Null if they never did. */
  readonly pause: WritePause | null;
  /** The longest pause that has ended, in ms. */
  readonly longestPause: number | null;
  /** The newest spans, for the flight recorder. */
  readonly spans: readonly WriteSpan[];
  /** Why it ended by itself, or why rows are left. */
  readonly problem: string | null;
}

/** Whether the switch is on. */
export const isWritingOn = (view: Pick<WritingView, 'state'> | null): boolean =>
  view !== null && view.state !== 'ended' && view.state !== 'stopping';

/**
 * The stored counts of Keep writing, for the Results screen. They are also stored while it runs, since its process can
 * be killed.
 */
export const storedWriting = v.object({
  lab: v.string(),
  at: v.number(),
  /** When they were counted. */
  until: v.number(),
  hasEnded: v.boolean(),
  /** The process that writes, until it has ended. */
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
  const { startedAt: at, endedAt, acknowledged, failed, atRisk, lost, unchecked, pause, problem } = view;
  const until = endedAt ?? now;
  const isPauseOngoing = pause !== null && pause.to === null;
  const longestPause = isPauseOngoing ? Math.max(until - pause.from, view.longestPause ?? 0) : view.longestPause;
  const counts = { acknowledged, failed, atRisk, lost, unchecked };
  return { lab, at, until, hasEnded: endedAt !== null, ...counts, longestPause, problem };
}
