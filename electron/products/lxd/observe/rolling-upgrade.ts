import { formatList, plural } from '../../../../shared/text/sentences.ts';
import { getCellText, type SqlResultRow } from './sql-results.ts';

/** A rolling upgrade in progress. The upgraded members serve no requests until all others are upgraded too. */
export interface RollingUpgrade {
  /** The nodes that are upgraded and waiting; at least one. */
  readonly waitingNodes: readonly string[];
  /** Nodes that still have the older version; at least one. */
  readonly outdatedNodes: readonly string[];
  /** A summary for users, e.g. `node-3 waits for the upgrade of node-1 and node-2`. */
  readonly progressSentence: string;
}

export interface RollingUpgradeFacts {
  /** Nodes whose daemon runs but serves no requests. */
  readonly nonServingNodes: readonly string[];
  /** The rows of the cluster's SQL table `nodes`, which has the version of each member. Null while they are unknown. */
  readonly versionRows: readonly SqlResultRow[] | null;
  /** Returns the lab node that has this address, or null. */
  readonly findNodeByAddress: (address: string) => string | null;
}

/**
 * Detects a rolling upgrade, or returns null if no member is waiting. A daemon waits while another member has an older
 * schema or fewer API extensions than itself (lxd/db/cluster/open.go).
 */
export function detectRollingUpgrade({
  nonServingNodes,
  versionRows,
  findNodeByAddress,
}: RollingUpgradeFacts): RollingUpgrade | null {
  const members = (versionRows ?? []).map((row) => ({
    node: findNodeByAddress(getCellText(row, 'address')) ?? getCellText(row, 'name'),
    schema: Number(row['schema']),
    apiExtensions: Number(row['api_extensions']),
  }));
  const newestSchema = Math.max(...members.map(({ schema }) => schema));
  const mostApiExtensions = Math.max(...members.map(({ apiExtensions }) => apiExtensions));
  const outdatedNodes = members
    .filter(({ schema, apiExtensions }) => schema !== newestSchema || apiExtensions !== mostApiExtensions)
    .map(({ node }) => node);
  const isMember = (node: string) => members.some((member) => member.node === node);
  const waitingNodes = nonServingNodes.filter((node) => !outdatedNodes.includes(node) && isMember(node));
  if (waitingNodes.length === 0 || outdatedNodes.length === 0) return null;
  const sentence = `${formatList(waitingNodes)} ${plural(waitingNodes.length, 'waits', 'wait')} for the upgrade of ${formatList(outdatedNodes)}`;
  return { waitingNodes, outdatedNodes, progressSentence: sentence };
}
