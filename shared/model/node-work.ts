import { formatNodeList } from '../text/link-summary.ts';
import { plural } from '../text/sentences.ts';
import type { Warning } from './warning.ts';

/** What Quorate can be doing to a node, each with the phrase that follows "node-1 is". */
export const nodeWorkPhrases = {
  join: 'joining',
  leave: 'leaving',
  replace: 'being replaced',
  /** A former primary becomes a standby, and clients cannot write to it meanwhile. */
  rejoin: 'rejoining',
  /** A trial ends the fault of the node. */
  return: 'coming back',
  upgrade: 'upgrading',
  restore: 'being restored',
  /** Any other action of the recipe. */
  change: 'being changed',
} as const;

export type NodeWorkKind = keyof typeof nodeWorkPhrases;

/** All keys of {@link nodeWorkPhrases}. */
export const nodeWorkKinds = Object.keys(nodeWorkPhrases) as readonly NodeWorkKind[];

/** The work that a run is doing on some nodes of its lab. */
export interface NodeWork {
  readonly kind: NodeWorkKind;
  /** The names of the nodes. A node that joins or is replaced may have no container yet. */
  readonly nodes: readonly string[];
}

/** Describes work without a full stop, e.g. `node-1 is rejoining`. */
export const describeNodeWork = ({ kind, nodes }: NodeWork): string =>
  `${formatNodeList(nodes)} ${plural(nodes.length, 'is', 'are')} ${nodeWorkPhrases[kind]}`;

/** Builds the notices by which a lab's view reports work, one for each node. They are informational warnings. */
export const buildWorkNotices = ({ kind, nodes }: NodeWork): readonly Warning[] =>
  nodes.map((node) => ({
    code: `work/${kind}`,
    message: `${describeNodeWork({ kind, nodes: [node] })}.`,
    node,
    informational: true,
  }));

/** Whether a warning only says that Quorate is working on its node. */
export const isWorkNotice = ({ code }: Pick<Warning, 'code'>): boolean => code.startsWith('work/');

/** Returns the work that the notices of a lab report, or null. A lab has only one run, and so one kind of work. */
export function findNodeWork({ warnings = [] }: { readonly warnings?: readonly Warning[] }): NodeWork | null {
  const notices = warnings.filter(isWorkNotice);
  const kind = nodeWorkKinds.find((one) => notices[0]?.code === `work/${one}`);
  return kind === undefined ? null : { kind, nodes: notices.flatMap(({ node }) => node ?? []) };
}
