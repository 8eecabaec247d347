import type { Millis } from './observed.ts';

/** An error in the software's own words: what a client got, or what a server logged. */
export interface Quote {
  /** The node of the client, or of the log. */
  readonly node: string;
  /** Unchanged, without the time of a log line. */
  readonly text: string;
  /** Where it stands in the lab's logs. Missing if a client got it. */
  readonly log?: {
    /** See `LogLine.file`. */
    readonly file: string;
    /** The time of the line. */
    readonly at: Millis;
  };
}
