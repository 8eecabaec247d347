import type { Application } from './application.ts';
import type { Millis } from './common.ts';
import type { Problem } from './files.ts';
import type { ChangedTimer } from './timer.ts';

/** The description of an experiment that ships with Quorate. */
export interface ExperimentCard {
  readonly name: string;
  readonly title: string;
  readonly description: string;
}

/** What an experiment would do in a lab. */
export interface ExperimentPreview extends ExperimentCard {
  /** The schedule as text, e.g. `Isolate the leader`, `Wait 10 s`. */
  readonly steps: readonly string[];
  /** The sum of its waits, in ms. */
  readonly waits: number;
  /** Whether it can make one node's data replace another's. Only then does `--force` matter. */
  readonly mayErase: boolean;
  /**
   * All validation errors of the file, including those that depend on the lab. The experiment can only be started if
   * there are none.
   */
  readonly problems: readonly Problem[];
}

/** Which experiment ran on which lab. */
export interface ExperimentSubject {
  /** The id that `quorate report` takes. */
  readonly id: string;
  readonly lab: string;
  readonly recipe: string;
  /**
   * The lab's settings that differ from the recipe's defaults, e.g. `synchronous=true`. The list also has the entry
   * `bad links` if the lab had link faults before the experiment.
   */
  readonly settings: readonly string[];
  readonly name: string;
  readonly title: string;
  /** The seed of the random faults. Missing if the faults were not drawn at random. */
  readonly seed?: number;
  /** How long the clients wrote, in ms. */
  readonly duration: number;
  /** False if the schedule has not run to its end, because it was cancelled or a step failed. */
  readonly complete: boolean;
}

/** Numbers of writes, by what their clients were told. */
export interface WriteCounts {
  readonly acknowledged: number;
  /** The writes that were not sent, or that the server rejected. */
  readonly refused: number;
  /** The writes that got no response in time, so they may or may not exist. */
  readonly unknown: number;
  /** The acknowledged writes that were missing at the end. Null if that could not be checked. */
  readonly lost: number | null;
}

/** `kept`: no acknowledged write was lost. `unknown`: none was acknowledged, or the final read failed. */
export type ExperimentVerdict = 'kept' | 'lost' | 'unknown';

/** The result of an experiment. All times other than `at` are milliseconds since `at`. */
export interface ExperimentReport extends ExperimentSubject {
  readonly description: string;
  /** Title of the database that was written to. */
  readonly database: string;
  /** When the clients began to write. */
  readonly at: Millis | null;
  readonly verdict: ExperimentVerdict | null;
  /** Why the verdict is `unknown`. */
  readonly why: string | null;
  readonly faults: readonly FaultSpan[];
  readonly writes: WriteCounts & {
    /** How many of the unknown writes exist. Null if `writes.lost` is null. */
    readonly unknownPresent: number | null;
    /** How many of the refused writes exist. Null if `writes.lost` is null. */
    readonly refusedPresent: number | null;
  };
  /** The lost writes, grouped into ranges with no surviving write between them. */
  readonly lost: readonly {
    /** The node of their client. */
    readonly node: string;
    readonly count: number;
    /** The number of the range's first write. `last` is that of its last write. */
    readonly first: number;
    readonly last: number;
    /** When the first write was acknowledged. `to` is the same for the last write. */
    readonly from: number;
    readonly to: number;
  }[];
  /** The periods of more than a second without a successful write: one that was acknowledged, and not lost later. */
  readonly gaps: readonly {
    readonly from: number;
    readonly to: number;
    /**
     * How much of the gap is not the cluster's downtime, because Quorate checked data before it promoted a server or
     * ended a fault. Missing if none.
     */
    readonly checksMs?: number;
  }[];
  /**
   * The periods in which Quorate heard nothing from a running node, because the computer or the engine was busy. A gap
   * that only such a period explains is not in `gaps`. Missing if there were none.
   */
  readonly unobserved?: readonly { readonly node: string; readonly from: number; readonly to: number }[];
  readonly clients: readonly ClientSummary[];
  /** The nodes whose servers were read at the end. */
  readonly readFrom: readonly string[];
  /**
   * The writes to show in the plot. In long experiments, neighbouring writes with the same result are represented by
   * the slowest of them.
   */
  readonly points: readonly {
    readonly node: string;
    /** When the write was sent. `took` is its duration in ms. */
    readonly ms: number;
    readonly took: number;
    readonly result: 'acknowledged' | 'refused' | 'unknown' | 'lost';
  }[];
  /**
   * The stale reads to show in the plot, thinned out like `points`. `ms` is the time of a read, and `age` is defined as
   * in `ClientSummary.maxAge`.
   */
  readonly stale: readonly { readonly node: string; readonly ms: number; readonly age: number }[];
  /** One sentence for each thing that could not be restored or removed afterwards. */
  readonly left: readonly string[];
  /** The product's timers that differ from its defaults. Missing if the recipe declares none. */
  readonly timers?: readonly ChangedTimer[];
  /** The application of `quorate run`. Missing if the experiment had none. */
  readonly application?: Application;
  /** All writes and reads of each client. Missing if the report could not be stored. */
  readonly history?: readonly ClientHistory[];
}

/** A fault, and how long it lasted. */
export interface FaultSpan {
  /**
   * - `links`: a bad link or a partition.
   * - `node`: a node was killed, stopped, paused or disconnected.
   * - `action`: an action of the recipe, e.g. a promotion.
   */
  readonly kind: 'links' | 'node' | 'action';
  /** E.g. `Isolate node-1`. */
  readonly title: string;
  readonly nodes: readonly string[];
  /** When its first command was started. */
  readonly from: number;
  /** When its last command returned. The fault took effect between `from` and this time. */
  readonly inPlace: number | null;
  /** When Quorate began to end it. Missing if it has not, and for an action. */
  readonly ending?: number;
  /** When it was ended. Null if it was not. */
  readonly to: number | null;
}

/** What the client on one node has seen. */
export interface ClientSummary extends WriteCounts {
  readonly node: string;
  /** The address that it uses, e.g. `tcp:172.28.31.11:6641`. */
  readonly server: string;
  /** The latency of its acknowledged writes, in ms. Null if there were none. */
  readonly latency: { readonly median: number; readonly p99: number; readonly max: number } | null;
  /** The error message of its last write that was not acknowledged. */
  readonly why: string | null;
  /** The number of reads that got a response. */
  readonly reads: number;
  readonly failedReads: number;
  /**
   * Number of stale reads. A read is stale if it misses a write that was acknowledged before the read began, and that
   * was not lost later. Null if `lost` is null.
   */
  readonly staleReads: number | null;
  /**
   * The age of the stalest read, in ms: the time from the acknowledgement of the oldest write that the read missed
   * until the read. Null if no read was stale.
   */
  readonly maxAge: number | null;
}

/** Every write and read of the client on one node. */
export interface ClientHistory {
  readonly node: string;
  /**
   * The writes in the order of their numbers `n`, which begin with 1. `ms` is when a write was sent, and `took` is its
   * duration in ms.
   */
  readonly writes: readonly {
    readonly n: number;
    readonly ms: number;
    readonly took: number;
    readonly result: 'acknowledged' | 'refused' | 'unknown';
  }[];
  readonly reads: readonly {
    readonly ms: number;
    readonly took: number;
    /**
     * The writes that this read saw: for each client's node, their numbers as ranges `[first, last]`. Null if the read
     * failed.
     */
    readonly has: Readonly<Record<string, readonly (readonly number[])[]>> | null;
  }[];
}

/** The figures of an experiment that are compared with others. */
export interface ExperimentFigures extends ExperimentSubject, WriteCounts {
  /** When the clients began to write. */
  readonly at: Millis;
  readonly verdict: ExperimentVerdict;
  /** The stale reads of all clients. */
  readonly staleReads: number | null;
  /** The age of the stalest read, in ms. */
  readonly maxAge: number | null;
  /** The sum of the times without writes, in ms. Like `longestGap`, it leaves out Quorate's own checks. */
  readonly withoutWrites: number;
  readonly longestGap: number;
  /** The median latency of the client with the most acknowledged writes, in ms. */
  readonly latency: number | null;
  /** How the application of `quorate run` has ended. Missing if the experiment had none. */
  readonly application?: {
    readonly name: string;
    readonly image: string;
    /** As a line for a shell. Empty for the image's own command. */
    readonly command?: string;
    readonly outcome: 'passed' | 'failed' | 'hung' | 'not-ready' | 'ended-early' | 'interrupted';
    readonly summary: string;
    /** The titles of the faults that began after it had passed or failed. Missing if there were none. */
    readonly missedFaults?: readonly string[];
  };
}
