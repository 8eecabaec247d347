import type { Millis, Setting } from './common.ts';

/** How to solve a problem. Part of warnings and impairments. */
export interface Advice {
  /** How to solve it, in sentences. Commands are in backticks. */
  readonly fix?: string;
  /**
   * The parts of `fix` that can be done right now, the least destructive first. Steps that must wait are only described
   * in `fix`.
   */
  readonly remedies?: readonly Remedy[];
  /** The error that shows the cause. */
  readonly quote?: Quote;
}

/** A repair that Quorate offers for a lab. The app shows it as a button, and the command line as a command. */
export type Remedy =
  | {
      /** What to do with the nodes. `restore` means to reconnect them, like `quorate reconnect`. */
      readonly do: 'start' | 'resume' | 'restore' | 'restart' | 'kill';
      /** The nodes to start, resume, reconnect, restart or kill. */
      readonly nodes: readonly string[];
      /** What the user has to know beforehand, in whole sentences. The app then asks for confirmation. */
      readonly caution?: string;
    }
  | {
      /** Run an action of the recipe. */
      readonly do: 'flow';
      /** The id of the action. */
      readonly flow: string;
      /** The node that it is for. */
      readonly node?: string;
      /** The settings of the action. */
      readonly settings?: Readonly<Record<string, Setting>>;
      /**
       * Set if the action brings back an old primary that is down or disconnected: the product's name for its new role,
       * e.g. `standby`.
       */
      readonly backAs?: string;
      /** What the user has to know beforehand, in whole sentences. The app then asks for confirmation. */
      readonly caution?: string;
    }
  | {
      /** Type a command in a node's terminal. */
      readonly do: 'type';
      /** A command of the product. Without a node, any member can run it. */
      readonly command: string;
      readonly node?: string;
    }
  | {
      /** Complete a partly deployed lab, like `quorate finish`. */
      readonly do: 'finish';
      /** The follow-up action to continue with, counted from 1. */
      readonly from?: number;
      /** Set if it runs the remaining steps of a cluster that is formed by hand. */
      readonly form?: true;
    }
  | { readonly do: 'add-member' }
  | {
      readonly do: 'heal';
      /** What the user has to know beforehand, in whole sentences. The app then asks for confirmation. */
      readonly caution?: string;
    }
  | {
      readonly do: 'remove-member' | 'replace-member';
      readonly node: string;
      /** Remove the node even if it does not respond, or has data that no other node has. */
      readonly force?: true;
    }
  | {
      readonly do: 'snapshots';
      /** The snapshot to remove. If absent, the snapshots are listed. */
      readonly remove?: string;
    };

/** An error message quoted from the software: what a client got, or what a server logged. */
export interface Quote {
  /** The node of the client, or of the log. */
  readonly node: string;
  /** The message, unchanged but without the timestamp of a log line. */
  readonly text: string;
  /** Its position in the lab's logs. Missing if a client got it. */
  readonly log?: {
    /** The name that the recipe gives the log, e.g. `ovn-northd`. */
    readonly file: string;
    /** The time of the line. */
    readonly at: Millis;
  };
}

/** A warning for the user. */
export interface Warning extends Advice {
  /** Names the cause, for scripts, e.g. `database/no-quorum`. */
  readonly code: string;
  /** What was observed. */
  readonly message: string;
  /** The node that it is about. */
  readonly node?: string;
  /** Id of the database that it is about. */
  readonly database?: string;
  /**
   * Set if the warning is about a part of the setup that is still missing. Such a warning is left out while the cluster
   * is being formed.
   */
  readonly unfinished?: true;
  /**
   * Set if a link fault could be the cause: one between `node` and these nodes or, if the list is empty, between `node`
   * and the leader. The warning is left out while such a link is cut.
   */
  readonly peers?: readonly string[];
  /** Set if the warning reports a fault that affects neither clients nor redundancy. The lab can then be healthy. */
  readonly informational?: true;
  /** The root cause of which this warning is a mere consequence. Missing if it is a root cause itself. */
  readonly followsFrom?: WarningReference;
}

/** Identifies another entry of `warnings`: the first without `followsFrom` that has all these values. */
export interface WarningReference {
  /** Its code. */
  readonly code: string;
  /** Its node. */
  readonly node?: string;
  /** Its database. */
  readonly database?: string;
  /** Its message. */
  readonly message?: string;
}

/** A condition that is still being timed. It becomes a warning if it lasts. */
export interface UnconfirmedWarning {
  /** The code that the warning would have. */
  readonly code: string;
  /** What was observed. */
  readonly message: string;
  /** The node that it is about. */
  readonly node?: string;
  /** Id of the database that it is about. */
  readonly database?: string;
}
