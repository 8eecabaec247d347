import * as v from 'valibot';
import type { WithChangedTimers } from './timer.ts';
import type { NodeGroup } from './zones.ts';

/** The range and default of a proof's timeout: the seconds in which writes must work again after a kill. */
export const proofTimeoutSeconds = { unit: 's', min: 5, default: 90, max: 600 } as const;

/**
 * The input of a proof, apart from the lab's name. A proof kills each node in turn, and checks that writes behave as
 * the headline predicted.
 */
export const proofInput = {
  /** The nodes and zones to kill. An empty list means all of them. */
  nodes: v.optional(v.array(v.string()), []),
  force: v.optional(v.boolean()),
  /** The timeout in seconds. */
  limit: v.optional(
    v.pipe(v.number(), v.integer(), v.minValue(proofTimeoutSeconds.min), v.maxValue(proofTimeoutSeconds.max)),
    proofTimeoutSeconds.default,
  ),
} as const;

/** The validated input of a proof, with its defaults filled in. */
export interface ProofParameters {
  readonly nodes: readonly string[];
  /** The timeout in seconds; see {@link proofTimeoutSeconds}. */
  readonly limit: number;
  /** Continue even if the kills erase data. */
  readonly force?: boolean | undefined;
}

/**
 * What can happen when a proof kills a node.
 * - `writes`: writes worked after the kill, and the earlier ones were still there.
 * - `no-writes`: they did not work again in time.
 * - `lost-writes`: they worked, but earlier ones were gone.
 * - `other-outage`: they worked, but the headline stayed red for something that the test client does not use, e.g.
 *   another database.
 * - `no-first-write`: they failed before the kill, so the node was not killed.
 */
export const proofOutcomes = ['writes', 'no-writes', 'lost-writes', 'other-outage', 'no-first-write'] as const;
export type ProofOutcome = (typeof proofOutcomes)[number];

/** How accurate the headline was. `too-much`: it promised more than the lab did. `too-careful`: it promised less. */
export const proofJudgements = ['right', 'too-much', 'too-careful'] as const;
export type ProofJudgement = (typeof proofJudgements)[number];

/** The result for one node or zone that was killed, or was about to be. */
export interface TrialResult {
  /** The name of the node or zone. */
  readonly node: string;
  /** Only for a zone: its nodes that were killed together. */
  readonly zoneNodes?: readonly string[];
  /** The headline just before the kill. It can differ from the one with which the proof began. */
  readonly headline: string;
  /**
   * Whether `headline` said that clients can write without the node. If the outcome is `no-first-write`, the node was
   * not killed, and this is whether `headline` said that clients can write at all.
   */
  readonly predicted: boolean;
  /** Why the headline predicted no writes, without a full stop. Null if `predicted`. */
  readonly reason: string | null;
  /**
   * Set if writes may continue after all, depending on which replica takes over. If they do, the prediction of no
   * writes still counts as right.
   */
  readonly maybe?: true;
  readonly happened: ProofOutcome;
  readonly judgement: ProofJudgement;
  /**
   * The longest time without an acknowledged write, rounded to 0.1 s. It is 0 if no write failed or waited. If writes
   * did not work again, it is how long the proof waited for them.
   */
  readonly secondsWithoutWrites: number;
  /** The node on which the test client ran. */
  readonly from: string;
  /**
   * The evidence for a bad outcome: the client's last error, the number of lost writes, or the red headline. Null if
   * the outcome is `writes`.
   */
  readonly why: string | null;
}

/** A node that is not killed. */
export interface SkippedNode {
  readonly node: string;
  /** Why the node is skipped, without a full stop, e.g. `it is paused`. */
  readonly why: string;
}

/** What a proof would do, for the confirmation before it starts. */
export interface ProofPreview {
  readonly lab: string;
  readonly headline: string;
  /** Title of the database that the test client writes to. */
  readonly database: string;
  /** The nodes and zones to kill, in this order. */
  readonly nodes: readonly string[];
  /** The zones among `nodes`, each with its running nodes. Missing if there are none. */
  readonly zones?: readonly NodeGroup[];
  readonly skipped: readonly SkippedNode[];
  /**
   * The daemons that are stopped or paused now, e.g. `ovn-northd is stopped on node-2`. They will run again once the
   * proof restarts their node.
   */
  readonly haltedDaemons: readonly string[];
}

/** The state or result of a proof. */
export interface ProofView extends Omit<ProofPreview, 'haltedDaemons'>, WithChangedTimers {
  /** When the proof began to take its initial snapshot of the lab, in milliseconds since 1970. Missing until then. */
  readonly at?: number;
  /** The node that is being tested or restarted. */
  readonly current: string | null;
  readonly trials: readonly TrialResult[];
  /** The worst judgement of the trials. Null until all have ended, and if there were none. */
  readonly judgement: ProofJudgement | null;
  /** Nodes that were killed and started again. */
  readonly restarted: readonly string[];
  /**
   * One sentence for each time that the proof restored its snapshot, which gives the reason. Only stored reports of
   * earlier releases have any.
   */
  readonly restores: readonly string[];
  /**
   * How the lab differs after the proof from its initial state, one sentence per difference. Null until the proof has
   * cleaned up.
   */
  readonly changes: readonly string[] | null;
}

const judgement = v.picklist(proofJudgements);

/** The stored result of a proof. The lab may not exist any more. */
export const storedProof = v.object({
  lab: v.string(),
  recipe: v.string(),
  at: v.number(),
  headline: v.string(),
  judgement,
  trials: v.array(
    v.object({
      node: v.string(),
      zoneNodes: v.optional(v.pipe(v.array(v.string()), v.readonly())),
      happened: v.string(),
      judgement,
      secondsWithoutWrites: v.number(),
    }),
  ),
});
export type StoredProof = v.InferOutput<typeof storedProof>;

/** An unfinished proof that this backend is not running. */
export interface OpenProof {
  /** The name of the snapshot that the proof took at its start. */
  readonly snapshot: string;
  /** Whether a restore of the snapshot was interrupted. */
  readonly restores: boolean;
  /** `elsewhere` means that another computer began the proof, so it is unknown whether it still runs. */
  readonly state: 'running' | 'interrupted' | 'elsewhere';
}

export const proofTitle = (lab: string): string => `Prove ${lab}`;

/** Returns the worst judgement of these trials. Null if there are none. */
export function findWorstJudgement(trials: readonly Pick<TrialResult, 'judgement'>[]): ProofJudgement | null {
  const worstFirst = ['too-much', 'too-careful', 'right'] as const;
  return worstFirst.find((candidate) => trials.some(({ judgement }) => judgement === candidate)) ?? null;
}
