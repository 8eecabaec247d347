/** The three nodes of a lab, by their roles when a procedure begins. */
export const roles = ['leader', 'follower', 'other'] as const;
export type Role = (typeof roles)[number];

/** A command that an administrator types. */
export interface TypedStep {
  readonly on: Role;
  /** A line of Bash. `$leader` is the name of that node and `$leaderAddress` its address, and so for each role. */
  readonly run: string;
  /** Set if the product refuses the command until it has noticed an earlier step, so that it is typed again. */
  readonly repeats?: true;
  /**
   * What clients do after the command. By default, they try one write on every running node.
   * - A role, or `any`: they write to that node, or to all, until a write is acknowledged.
   * - `stopped`: they do not write, because the procedure itself would discard those writes.
   */
  readonly clients?: Role | 'any' | 'stopped';
}

/** The loss of machines that a recovery is for. */
export interface KillStep {
  readonly kill: readonly Role[];
}

export type ProcedureStep = TypedStep | KillStep;

/** A recovery or switchover from a product's own documentation. */
export interface Procedure {
  readonly title: string;
  readonly steps: readonly ProcedureStep[];
}

/** The lab on which the procedures of a recipe are typed. */
export interface ProcedureSubject {
  readonly recipe: string;
  /** Each as `KEY=VALUE`. */
  readonly settings?: readonly string[];
  /** The id of the database that gets the writes, and whose leader is the role `leader`. */
  readonly database: string;
  /** The folder with that database's files, which tell what a stopped server holds. */
  readonly dataFolder: string;
}

/** Builds the steps that type the same command on these nodes, one after the other. */
export const onEach = (nodes: readonly Role[], step: Omit<TypedStep, 'on'>): readonly TypedStep[] =>
  nodes.map((on) => ({ ...step, on }));
