import type { DatabaseView } from '../model/database.ts';
import { formatNodeList } from '../text/link-summary.ts';

const listSynchronousNodes = ({ replicas }: DatabaseView) =>
  replicas.filter(({ sync }) => sync?.synchronous === true).map(({ node }) => node);

/** Whether commits were observed to wait for a standby. */
export const hasSynchronousStandby = (database: DatabaseView): boolean => listSynchronousNodes(database).length > 0;

/**
 * Says, without a full stop, that commits wait until the failover manager has reacted to the loss of all synchronous
 * standbys. Returns null if one is left, if there was none, or if the database has no manager.
 */
export function describeCommitPause(database: DatabaseView, lostNodes: readonly string[]): string | null {
  const nodes = listSynchronousNodes(database);
  const losesAll = nodes.length > 0 && nodes.every((node) => lostNodes.includes(node));
  if (!losesAll || database.promotedBy === undefined) return null;
  return `Commits wait until ${database.promotedBy} no longer treats ${formatNodeList(nodes)} as synchronous`;
}
