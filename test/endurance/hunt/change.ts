import type { LinkInput } from '../../../shared/model/link.ts';
import type { NodeAction } from '../../../shared/model/node-action.ts';
import type { Setting } from '../../../shared/model/request.ts';

/** A running lab, to be changed. */
export interface ChangedLab {
  /** The node that led the database while the lab was healthy, and the two other members. */
  readonly leader: string;
  readonly followers: readonly [string, string];
  /** Runs a shell command on a node. @returns its output @throws if it fails */
  sh(node: string, line: string): Promise<string>;
  act(node: string, action: NodeAction): Promise<void>;
  /** Adds a fault to what each of `from` sends to each other one of `to`. Without changes, all of it is lost. */
  link(from: readonly string[], to: readonly string[], fault?: Partial<LinkInput>): Promise<void>;
}

/** Something that people do to a cluster. It need not break anything, and it expects nothing: the proof judges the headline. */
export interface Change {
  /** Unique in its list, e.g. `default_transaction_read_only is on`. */
  readonly title: string;
  /**
   * Returns when the change has taken effect. It gets a healthy lab, or in a pair one that another change has changed: if it throws then,
   * the pair counts as impossible. It is applied again after each restore, so it may change what is only in memory.
   */
  apply(lab: ChangedLab): Promise<unknown>;
}

/** The changes for one kind of lab. Each `changes-*.ts` in this folder exports `lists: readonly ChangeList[]`, which the hunt finds. */
export interface ChangeList {
  /** Unique among all lists, e.g. `postgres` or `postgres-synchronous`. */
  readonly name: string;
  readonly recipe: string;
  /** They must give three members. */
  readonly settings: Readonly<Record<string, Setting>>;
  /** Id of the database whose leader and followers the changes get. */
  readonly database: string;
  readonly changes: readonly Change[];
}
