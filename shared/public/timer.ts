/** A timer of the product that did not have its default at the start of the trial, so that failover times differ. */
export interface ChangedTimer {
  /** The product's name for it, e.g. `down-after-milliseconds`. */
  readonly name: string;
  /** Null if it could not be read, and has no setting. It may then have its default. */
  readonly valueMs: number | null;
  readonly defaultMs: number;
  /** False if it could not be read. `valueMs` is then what the lab was deployed with. */
  readonly isObserved: boolean;
  /** The nodes that have this value. Missing if all have it. */
  readonly nodes?: readonly string[];
  /** The argument of `--set` that gives a new lab the default, e.g. `downAfter=30000`. Missing if none is needed. */
  readonly setting?: string;
  /** The product's command that restores the default in this lab. Missing if there is none. */
  readonly command?: {
    /** `each node`, `one node`, or the name of a node. */
    readonly on: string;
    readonly line: string;
  };
}
