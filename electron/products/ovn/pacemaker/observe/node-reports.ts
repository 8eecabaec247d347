import type { DaemonCrash } from './crashing-daemons.ts';
import type { ResourceInstance } from './crm-mon.ts';
import type { NodeClusterView } from './node-cluster-view.ts';

/** What one node has reported about the Pacemaker cluster. */
export interface NodeReport {
  readonly node: string;
  /** Whether the node currently responds. If not, `clusterView` is its last known view of the cluster. */
  readonly answers: boolean;
  /** Whether the engine has disconnected it from the others. */
  readonly cut: boolean;
  readonly clusterView: NodeClusterView | null;
  /** Set if Corosync or Pacemaker is known to exit after each start. */
  readonly crash?: DaemonCrash | null;
}

/** The role of a resource on a node, and which node reported it. */
export interface ReportedRole {
  readonly resource: string;
  readonly node: string;
  /** The role as printed, e.g. `Promoted`. */
  readonly role: string;
  /**
   * The reporting node: `node` itself if its Pacemaker responds, otherwise the node that {@link chooseBestReport}
   * chooses.
   */
  readonly reportedBy: string;
}

/**
 * Chooses the report that stands for the whole cluster, among the nodes on which Pacemaker responds. In this order, it
 * prefers a node that is in the partition with a quorum, that is connected, and that is the designated controller (DC).
 * Returns null if Pacemaker responds on no node.
 */
export function chooseBestReport<T extends NodeReport>(reports: readonly T[]): T | null {
  // Each criterion outweighs all later ones.
  const getPenalty = ({ node, cut, clusterView }: T) =>
    (clusterView?.pacemaker?.hasQuorum === true ? 0 : 4) +
    (cut ? 2 : 0) +
    (clusterView?.pacemaker?.dc === node ? 0 : 1);
  const reportsWithPacemaker = reports.filter(({ answers, clusterView }) => answers && clusterView?.pacemaker != null);
  return reportsWithPacemaker.toSorted((a, b) => getPenalty(a) - getPenalty(b))[0] ?? null;
}

/**
 * Lists the nodes on which Pacemaker runs but does not respond. If Pacemaker responds on any node, the state of the
 * cluster is known, so only an unresponsive DC is listed.
 */
export function listUnresponsivePacemakers(reports: readonly NodeReport[]): readonly string[] {
  const bestReport = chooseBestReport(reports);
  return reports
    .filter(({ node }) => bestReport === null || bestReport.clusterView?.pacemaker?.dc === node)
    .filter(({ answers, clusterView }) => answers && clusterView?.unresponsiveDaemons.includes('pacemaker') === true)
    .map(({ node }) => node);
}

/**
 * Lists where each resource runs. Every responding node is the source for its own resources, because after a network
 * failure both sides can have a promoted server. The best report is the source for all other nodes.
 */
export function listReportedRoles(reports: readonly NodeReport[]): readonly ReportedRole[] {
  const bestReport = chooseBestReport(reports);
  return reports.flatMap((report) => {
    const sourceReport = report.answers && report.clusterView?.pacemaker != null ? report : bestReport;
    const instances = sourceReport?.clusterView?.pacemaker?.instances ?? [];
    return instances
      .filter(({ nodes, role }) => nodes.includes(report.node) && role !== 'Stopped')
      .map(({ id, role }) => ({ resource: id, node: report.node, role, reportedBy: sourceReport?.node ?? '' }));
  });
}

/**
 * Groups resource instances by their `id`, which is that of their resource and so is shared by the instances of a
 * clone.
 */
export function groupInstancesByResource(
  instances: readonly ResourceInstance[],
): ReadonlyMap<string, readonly ResourceInstance[]> {
  const groups = new Map<string, readonly ResourceInstance[]>();
  for (const instance of instances) groups.set(instance.id, [...(groups.get(instance.id) ?? []), instance]);
  return groups;
}
