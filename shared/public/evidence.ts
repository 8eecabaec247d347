import type { Millis } from './common.ts';

/** A kind of log line that the healthy lab did not log. Lines are of one kind if they only differ in their values. */
export interface NewLogLine {
  /** The name that the recipe gives the log, e.g. `ovn-northd`. */
  readonly file: string;
  /** The latest line of this kind, without its timestamp, and with secrets masked. */
  readonly text: string;
  /** The product's log level, mapped to one of these four. */
  readonly level: 'debug' | 'info' | 'warning' | 'error';
  /** How often it occurs in the part of the log that was read. */
  readonly count: number;
  /** The time of the first such line in that part. */
  readonly firstAt: Millis;
  /** The time of the latest. */
  readonly lastAt: Millis;
}

/** One difference between a file or folder of a node, and its state after the deploy. */
export interface FileChange {
  /** An absolute path in the node. */
  readonly path: string;
  /** What differs. With `presence`, the whole file was added or removed. */
  readonly what: 'lines' | 'mode' | 'owner' | 'presence';
  /** The old lines, mode, owner or type of file, with secrets masked. Null if the lines or the file are new. */
  readonly before: string | null;
  /** The same as it is now. Null if the lines or the file were removed. */
  readonly after: string | null;
  /** When the file last changed. Null if that is not known. */
  readonly at: Millis | null;
}

/** What an operator would look at on one node. These are facts, and need not be the cause of a fault. */
export interface NodeEvidence {
  /** Name of the node. */
  readonly node: string;
  /** What is new in its logs, the most telling first. */
  readonly newLogLines: readonly NewLogLine[];
  /** What has changed since its deploy: the newest first, but last the files that a program rewrites by itself. */
  readonly changes: readonly FileChange[];
  /** Why logs or files could not be compared. Missing if both could. */
  readonly gaps?: readonly string[];
}

/** A check that could not run, so that a healthy lab may have a fault that it would have found. */
export interface SkippedCheck {
  /** What was not checked, e.g. `files`, `logs` or `clients of etcd`. */
  readonly subject: string;
  /** Why not, in whole sentences. */
  readonly reason: string;
}
