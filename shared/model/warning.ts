import {
  folderWarnings,
  genericWarnings,
  type WarningCode,
  type WarningCodes,
  type WarningTrait,
} from './warning-codes.ts';
import type { Advice } from '../verdict/remedy.ts';

/** What a node recovers from: the end of faults of its `links`, its `start`, or its `return` from a pause or a cut. */
export type RecoveryCause = 'links' | 'start' | 'return';

/** A warning for the user. */
export interface Warning extends Advice {
  /** Names the cause, for scripts, e.g. `database/no-quorum`. */
  readonly code: WarningCode;
  /** The traits of a product's own code, for the rules that know no recipe. They are not published. */
  readonly traits?: readonly WarningTrait[];
  /** What was observed. */
  readonly message: string;
  /** The node that the warning is about. */
  readonly node?: string;
  /**
   * What else the warning is about: further nodes, and the ids, addresses and names of servers and objects. Code uses
   * this instead of searching the message. It is not published.
   */
  readonly subjects?: readonly string[];
  /** In the warning about a restart of the engine: the nodes that it has stopped. They are no faults of their own. */
  readonly stoppedNodes?: readonly string[];
  /** In the warning about an interface that is down: those of the node's addresses in the lab that it has. */
  readonly lostAddresses?: readonly string[];
  /** The id of the database that the warning is about. */
  readonly database?: string;
  /**
   * Marks a warning about a step of the setup that has not been done yet. Such a warning is hidden while the cluster is
   * being formed.
   */
  readonly unfinished?: true;
  /**
   * Marks a warning that a link fault could cause. Such a warning is hidden while the link from `node` to one of these
   * nodes is cut. An empty list stands for the link from `node` to the leader of any database.
   */
  readonly peers?: readonly string[];
  /**
   * Set if the warning follows from a break in other traffic than a database's: the nodes at its ends, and the full
   * name of its network. The default is the lab's first network.
   */
  readonly path?: { readonly network?: string; readonly nodes: readonly string[] };
  /** Set if the warning follows from a node that has just come back. It then only advises waiting. */
  readonly recoversFrom?: RecoveryCause;
  /** The unresponsive nodes for which a program waits until it times out. The warning follows from their faults. */
  readonly waitsFor?: readonly string[];
  /**
   * Marks a warning about something that neither clients nor the cluster's redundancy depend on, e.g. a failed backup
   * job. It is shown with its advice, but leaves the lab healthy, and sets neither the headline nor a repair.
   */
  readonly informational?: true;
  /**
   * Marks a warning about a layout that the product supports, but that the recipe's own steps do not lead to. A user
   * who has formed it by hand is offered no further step, and no replacement of a node.
   */
  readonly isSupportedLayout?: true;
  /**
   * The warning of which this one is a mere consequence. A product sets it for a link that only it knows. In a lab's
   * view, it is set on every consequence, and names a root cause: a warning of that view that follows from no other.
   */
  readonly followsFrom?: WarningReference;
}

const genericCodes: WarningCodes = { ...genericWarnings, ...folderWarnings };

/** Whether a warning's code has any of these traits. */
export const hasTrait = ({ code, traits }: Pick<Warning, 'code' | 'traits'>, ...wanted: readonly WarningTrait[]) =>
  (traits ?? genericCodes[code]?.traits ?? []).some((trait) => wanted.includes(trait));

/** Attaches the traits to a warning whose code is one of a product's own. */
export function withTraits(warning: Warning, productCodes: WarningCodes = {}): Warning {
  const traits = productCodes[warning.code]?.traits;
  return traits === undefined || warning.code in genericCodes ? warning : { ...warning, traits };
}

/** Lists all that a warning is about: its nodes, and the ids, addresses and names in its `subjects`. */
export const listSubjects = ({ node, peers = [], waitsFor = [], path, subjects = [] }: Warning): readonly string[] => [
  ...(node === undefined ? [] : [node]),
  ...peers,
  ...waitsFor,
  ...(path?.nodes ?? []),
  ...subjects,
];

/** Whether two warnings report the same problem, even if in other words. */
export const isSameProblem = (a: Warning, b: Warning): boolean =>
  a.code === b.code && a.node === b.node && a.database === b.database;

/** A condition that is still being timed. It becomes a warning if it lasts. */
export type UnconfirmedWarning = Pick<Warning, 'code' | 'message' | 'node' | 'database'>;

/** Refers to another warning of the same lab. A field that is left out matches any value. */
export type WarningReference = Pick<Warning, 'code' | 'node' | 'database'> & Partial<Pick<Warning, 'message'>>;

/** Returns the reference that matches only this warning. */
export const toReference = ({ code, node, database, message }: Warning): WarningReference => ({
  code,
  ...(node === undefined ? {} : { node }),
  ...(database === undefined ? {} : { database }),
  message,
});

/** Whether a reference matches a warning. */
export const refersTo = (reference: WarningReference, warning: Warning): boolean =>
  (['code', 'node', 'database', 'message'] as const).every(
    (key) => reference[key] === undefined || reference[key] === warning[key],
  );

/** Returns the root cause that a warning follows from, among the warnings of its view. Null for a root cause. */
export const findRootCause = ({ followsFrom }: Warning, warnings: readonly Warning[]): Warning | null =>
  warnings.find((one) => followsFrom !== undefined && one.followsFrom === undefined && refersTo(followsFrom, one)) ??
  null;

/** A root cause, and the warnings that follow from it. */
export interface FoldedWarning {
  readonly warning: Warning;
  readonly consequences: readonly Warning[];
}

/** Folds the warnings of a view under their root causes, in their order. Each warning appears exactly once. */
export function foldWarnings(warnings: readonly Warning[]): readonly FoldedWarning[] {
  const causes = warnings.map((warning) => findRootCause(warning, warnings));
  return warnings
    .filter((_, index) => causes[index] === null)
    .map((warning) => ({ warning, consequences: warnings.filter((_, index) => causes[index] === warning) }));
}
