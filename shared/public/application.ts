import type { LabLink } from './link.ts';

/** A container of `quorate run` on the lab's networks. It is no member, and has no effect on the headline. */
export interface ClientNode {
  /** E.g. `app`. */
  readonly name: string;
  /** The image of the application. */
  readonly image: string;
  /** As for a node. */
  readonly state: 'created' | 'running' | 'paused' | 'stopped' | 'gone' | 'unreachable';
  /** Missing if it is in no zone. */
  readonly zone?: string;
  /** Its address in each network. */
  readonly addresses: readonly {
    /** The name of the network. */
    readonly network: string;
    /** An IPv4 address. */
    readonly address: string;
    /** False if it was disconnected from the network. */
    readonly connected: boolean;
  }[];
  /** The proxy that runs beside the application. Missing if it has none. */
  readonly proxy?: string;
  /** The faults of its links, which are not among those of `networks`. */
  readonly links: readonly LabLink[];
  /** The established TCP connections that each node has with it. Missing if they were not counted. */
  readonly connections?: readonly {
    /** The name of the node. */
    readonly node: string;
    /** The number of connections. */
    readonly count: number;
  }[];
}

/**
 * What the application of `quorate run` has done. Times are milliseconds since the test clients of its experiment began
 * to write, or else since its own start. Secrets are masked.
 */
export interface Application {
  /** The name of its client node. */
  readonly name: string;
  readonly image: string;
  /** As a line for a shell. Empty for the image's own command. */
  readonly command: string;
  /**
   * `passed` or `failed`: it has exited with 0 or another code. `hung`: it still ran at its time limit. `not-ready`: it
   * did not get ready in time. `ended-early`: it exited before the first fault, or with 0 before a later one without
   * `--allow-missed-faults`. `interrupted`: it was removed first.
   */
  readonly outcome: 'passed' | 'failed' | 'hung' | 'not-ready' | 'ended-early' | 'interrupted' | null;
  /** The outcome in a sentence. */
  readonly summary: string | null;
  /** Null unless it has exited by itself. */
  readonly exitCode: number | null;
  readonly startedAt: number;
  /** Null if it never got ready. */
  readonly readyAt: number | null;
  readonly endedAt: number | null;
  /** The titles of the faults that it has not met, because it had exited. Missing if there were none. */
  readonly missedFaults?: readonly string[];
  /**
   * The pauses in its output that only ended after Quorate had ended a fault, so that nothing shows that it would
   * recover by itself. Missing if there were none.
   */
  readonly stalls?: readonly {
    readonly from: number;
    readonly to: number;
    /** The titles of those faults. */
    readonly faults: readonly string[];
    /** Whether only stdout paused, while it kept printing to stderr. */
    readonly hasErrors: boolean;
  }[];
  /** Its longest period without output since it was ready. */
  readonly longestSilence: { readonly from: number; readonly to: number } | null;
  /** The number of lines that it has printed, apart from empty ones. */
  readonly lineCount: number;
  /** At most 1000 of its lines, each shortened to 400 characters. */
  readonly lines: readonly {
    readonly ms: number;
    readonly stream: 'stdout' | 'stderr';
    readonly text: string;
    /** The number of lines before this one that were not stored. Missing if all were. */
    readonly omittedBefore?: number;
  }[];
}
