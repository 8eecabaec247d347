import type { Quote } from './advice.ts';
import type { Millis } from './common.ts';

/** A cluster that you form, or add a node to, step by step. */
export interface Forming {
  /** The steps of the recipe's deploy that you would type. */
  readonly steps: readonly FormingStep[];
  readonly next: NextStep;
  /** The nodes that the steps make members. */
  readonly nodes: readonly NodeJoin[];
  /** A bootstrap or join that has gone wrong. Missing if there is none. */
  readonly mistake?: JoinMistake;
}

/** A step of forming a cluster. */
export interface FormingStep {
  /** E.g. `Join node-2`. */
  readonly title: string;
  /** The node on which its command runs. */
  readonly node: string;
  /** The product's command, with masked secrets. A value that does not exist yet is a name in capitals. */
  readonly shown: string;
  /** Whether its result was observed. */
  readonly isDone: boolean;
}

/** What to do next. */
export interface NextStep {
  /**
   * `step` is one of the steps, `repair` removes the cause of a mistake, and `wait` shows the status while a node is on
   * its way, or cannot be seen. With `start` and `reset`, the command is one of `quorate`, and runs on your computer.
   * `reset` erases the node.
   */
  readonly kind: 'step' | 'repair' | 'wait' | 'start' | 'reset';
  /** E.g. `Join node-2`. */
  readonly title: string;
  /** The node on which the command runs, or which it starts or resets. */
  readonly node: string;
  /** One sentence on what it does. Empty if a recipe folder gives none. */
  readonly explanation: string;
  /** The complete command for Bash, with its token or password. */
  readonly command: string;
}

/** How far a node has come on its way into the cluster. */
export interface NodeJoin {
  /** E.g. `node-2`. */
  readonly node: string;
  /** `own-cluster`: it was bootstrapped too. `unknown`: Quorate cannot see it at the moment. */
  readonly state: 'outside' | 'token-issued' | 'joining' | 'refused' | 'member' | 'own-cluster' | 'unknown';
  /** The product's word for a joining node, e.g. `PENDING` or `learner`. Missing if it has none. */
  readonly word?: string;
}

/** A bootstrap or a join that has gone wrong. */
export interface JoinMistake {
  /** The node that it keeps out of the cluster. */
  readonly node: string;
  /** E.g. `node-3 could not join`. */
  readonly title: string;
  /** What it means. Missing if the cause is not known. */
  readonly meaning?: string;
  /** The first line of the command that has failed, with masked secrets. Missing if Quorate has not seen it. */
  readonly command?: string;
  /** The product's error. Missing if there is none. */
  readonly quote?: Quote;
  /** When it happened. Missing if that is not known. */
  readonly at?: Millis;
}
