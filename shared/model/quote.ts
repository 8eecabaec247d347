import type { Millis } from './observed.ts';

/** An error message quoted from the software: what a client got, or what a server logged. */
export interface Quote {
  /** The node of the client, or of the log. */
  readonly node: string;
  /** The message, unchanged but without the timestamp of a log line. */
  readonly text: string;
  /** Its position in the lab's logs. Missing if a client got it. */
  readonly log?: {
    /** See `LogLine.file`. */
    readonly file: string;
    /** The time of the line. */
    readonly at: Millis;
  };
}
