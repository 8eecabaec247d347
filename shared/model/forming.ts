import type { Millis } from './observed.ts';
import type { Quote } from './quote.ts';

/** A step of the deploy's plan, as the product's guide would list it. */
export interface FormingStep {
  readonly id: string;
  /** E.g. `Join node-2`. */
  readonly title: string;
  /** The node on which its command runs. */
  readonly node: string;
  /** The node that it brings into the cluster. */
  readonly subject: string;
  /** The product's command, with masked secrets. A value that does not exist yet is a name in capitals. */
  readonly shown: string;
  /** Whether its result was observed, and is not known to be gone. */
  readonly isDone: boolean;
}

/** What to do next. */
export interface NextStep extends Omit<FormingStep, 'isDone'> {
  /**
   * - `step`: a step of the plan, whose `id` is in `Forming.steps`.
   * - `repair`: a command that removes the cause of a mistake.
   * - `wait`: no step is due now, e.g. while a node is on its way. The command shows the product's status.
   * - `start`, `reset`: Quorate's own action. The command runs on the user's computer, and `reset` erases the node.
   */
  readonly kind: 'step' | 'repair' | 'wait' | 'start' | 'reset';
  /** One sentence on what it does. Empty if a recipe folder gives none. */
  readonly explanation: string;
  /** The complete command for Bash, including its secrets. */
  readonly command: string;
}

/** How far a node has come on its way into the cluster. */
export interface NodeJoin {
  readonly node: string;
  readonly state: 'outside' | 'token-issued' | 'joining' | 'refused' | 'member' | 'own-cluster' | 'unknown';
  /** The product's word for a joining node, e.g. `PENDING` or `learner`. */
  readonly word?: string;
  /** Set if it will only use the databases of other nodes. */
  readonly getsNoReplica?: true;
  /** Its unused token. `expiresAt` is null if the token never expires. */
  readonly token?: { readonly from: string; readonly expiresAt: Millis | null };
}

/** A bootstrap or a join that has gone wrong. */
export interface JoinMistake {
  /** The node that it keeps out of the cluster. */
  readonly node: string;
  /** E.g. `node-3 could not join`. */
  readonly title: string;
  /** What it means. Missing if the cause is not known. */
  readonly meaning?: string;
  /** The command that has failed, with masked secrets. */
  readonly command?: string;
  /** The product's error. */
  readonly quote?: Quote;
  readonly at?: Millis;
}

/** A cluster that the user is forming, or adding a node to, step by step. */
export interface Forming {
  /** Whether the cluster was complete before, and only gets another node. */
  readonly isAddition: boolean;
  readonly steps: readonly FormingStep[];
  readonly next: NextStep;
  /** Set while it is not known which step is due, because a node is silent or half way in. `next` is then a wait. */
  readonly isUncertain?: true;
  readonly nodes: readonly NodeJoin[];
  readonly mistake?: JoinMistake;
}

/** Whether Quorate itself carries out the next step, so that its command is not typed into a node. */
export const isOwnAction = ({ kind }: NextStep): boolean => kind === 'start' || kind === 'reset';
