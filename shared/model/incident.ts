import * as v from 'valibot';
import { observationGap } from './gap.ts';

const gaps = v.exactOptional(v.pipe(v.array(observationGap), v.readonly()));

/**
 * What faults can mean for writes, the worst first.
 * - `split`: several replicas accept writes.
 * - `stopped`: all writes fail.
 * - `some`: only some writes fail.
 * - `no-effect`: writes are stored, but a program that acts on them does not work.
 * - `election`: writes wait for a leader.
 * - `possible`: nothing prevents writes.
 * - `unknown`: the headline does not tell.
 */
export const writeEffects = ['split', 'stopped', 'some', 'no-effect', 'election', 'possible', 'unknown'] as const;
export type WriteEffect = (typeof writeEffects)[number];

/** What the client of Keep writing has suffered in an incident. */
const clientOutcome = v.object({
  /** When Keep writing was last switched on. */
  sessionAt: v.number(),
  /** The difference between that session's count of lost writes and `lost`. */
  lostBefore: v.number(),
  /** The periods without an acknowledged write, oldest first, each as a `WritePause`. */
  outages: v.array(v.object({ from: v.number(), to: v.nullable(v.number()), gaps })),
  /** The nodes whose client has failed while the client on another side of a partition could write. */
  failedOn: v.array(v.string()),
  lost: v.number(),
  /** Null while the writes are not checked, so that more may be lost. */
  atRisk: v.nullable(v.number()),
  /** Whether the client was off or waiting for a part of the incident. */
  isPartial: v.boolean(),
});
export type ClientOutcome = v.InferOutput<typeof clientOutcome>;

/** The stored record of an incident: a period in which a lab had faults, as far as the app has observed it. */
export const storedIncident = v.object({
  lab: v.string(),
  /** When the first fault was seen. */
  at: v.number(),
  /** The last time that a fault was seen. */
  until: v.number(),
  /** Whether the lab was seen without faults after `until`. */
  isRepaired: v.boolean(),
  /** Set if a new incident took over: a new fault began while none of this incident's faults remained. */
  isReplaced: v.optional(v.literal(true)),
  /** The worst effect on writes during the incident, as implied by the headlines rather than measured. */
  writes: v.optional(v.picklist(writeEffects)),
  /** Set if a partition kept the clients of one side from writing, while those of another could. */
  hadSideWithoutWrites: v.optional(v.literal(true)),
  /** Missing unless Keep writing was on, and in older records. */
  client: v.optional(clientOutcome),
  /** The periods in which the lab was not fully observed, oldest first. Missing if there were none. */
  gaps,
  /** The takeovers and fencings, oldest first, e.g. `node-2 became the primary`. Missing in older records. */
  reactions: v.optional(v.array(v.object({ happened: v.string(), at: v.number() }))),
  /** Oldest first. */
  faults: v.array(
    v.object({
      /** E.g. `node-1 was killed`. */
      happened: v.string(),
      at: v.number(),
      /** What the product itself said about the fault, e.g. in its log. */
      quote: v.nullable(v.string()),
      kind: v.optional(v.picklist(['node', 'links', 'warning'])),
      /** The affected nodes. Missing in older records. */
      nodes: v.optional(v.array(v.string())),
    }),
  ),
  /** The headlines, in the order in which they first appeared. */
  headlines: v.array(
    v.object({
      text: v.string(),
      /** The background colour. */
      ground: v.picklist(['none', 'warn', 'danger']),
      /** How long the headline was observed. */
      ms: v.number(),
    }),
  ),
});
export type StoredIncident = v.InferOutput<typeof storedIncident>;
