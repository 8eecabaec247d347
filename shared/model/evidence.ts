import type { LogLevel } from './logs.ts';
import type { Millis } from './observed.ts';

/** A kind of log line that the healthy lab did not log. Lines are of one kind if they only differ in their values. */
export interface NewLogLine {
  /** The log's name; see `LogLine.file`. */
  readonly file: string;
  /** The latest line of this kind, without its timestamp, and with secrets masked. */
  readonly text: string;
  readonly level: LogLevel;
  /** How often it occurs in the part of the log that was read. */
  readonly count: number;
  readonly firstAt: Millis;
  readonly lastAt: Millis;
  /** Set if the line has stopped recurring, and its log has since reported that something works. */
  readonly hasEnded?: true;
}

/** One difference between a file or folder of a node, and its state after the deploy. */
export interface FileChange {
  /** An absolute path in the node. */
  readonly path: string;
  /**
   * What differs: some of the file's `lines`, its `mode`, its `owner`, or its `presence` if the whole file was added or
   * removed.
   */
  readonly what: 'lines' | 'mode' | 'owner' | 'presence';
  /**
   * The old and the new value, with secrets masked: the lines, a mode such as `0700`, an owner such as `postgres:root`,
   * or the type of the file, such as `folder`. Null if the lines or the file do not exist on that side.
   */
  readonly before: string | null;
  readonly after: string | null;
  /** When the file last changed. Null if that is not known. */
  readonly at: Millis | null;
}

/** What an operator would look at on one node. These are facts, and need not be the cause of a fault. */
export interface NodeEvidence {
  readonly node: string;
  /** The most telling first. */
  readonly newLogLines: readonly NewLogLine[];
  /** What has changed since its deploy: the newest first, but last the files that a program rewrites by itself. */
  readonly changes: readonly FileChange[];
  /** Why logs or files could not be compared, in whole sentences. Missing if both could. */
  readonly gaps?: readonly string[];
}

/** A check that could not run, so that a healthy lab may have a fault that it would have found. */
export interface SkippedCheck {
  /** What was not checked, e.g. `files`, `logs` or `clients of etcd`. */
  readonly subject: string;
  /** Why not, in whole sentences. */
  readonly reason: string;
}
