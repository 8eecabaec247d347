import type { Instance } from './crm-mon.ts';
import type { Opinion } from './opinion.ts';

/** What is known from one node about the cluster. */
export interface NodeReport {
  readonly node: string;
  /** It responds now. If not, `opinion` is its last one. */
  readonly answers: boolean;
  /** The engine disconnected it from the others. */
  readonly cut: boolean;
  readonly opinion: Opinion | null;
}

/** The role of a resource on a node, and which node reported it. */
export interface ReportedRole {
  readonly resource: string;
  readonly node: string;
  /** As printed, e.g. `Promoted`. */
  readonly role: string;
  /** The node itself if it responds. If not, the node of {@link bestReport}. */
  readonly by: string;
}

/**
 * The report that counts for the whole cluster: from a node that responds, preferably in the partition with quorum,
 * then connected, then the DC. Null if Pacemaker responds on no node.
 */
export function bestReport<T extends NodeReport>(all: readonly T[]): T | null {
  const rank = ({ node, cut, opinion }: T) =>
    (opinion?.pacemaker?.quorate === true ? 0 : 4) + (cut ? 2 : 0) + (opinion?.pacemaker?.dc === node ? 0 : 1);
  const usable = all.filter(({ answers, opinion }) => answers && opinion?.pacemaker != null);
  return usable.toSorted((a, b) => rank(a) - rank(b))[0] ?? null;
}

/**
 * Nodes on which Pacemaker runs but does not respond. If it responds on any node, that is enough to know the cluster,
 * and only the DC counts.
 */
export function silentNodes(all: readonly NodeReport[]): readonly string[] {
  const best = bestReport(all);
  return all
    .filter(({ node }) => best === null || best.opinion?.pacemaker?.dc === node)
    .filter(({ answers, opinion }) => answers && opinion?.silent.includes('pacemaker') === true)
    .map(({ node }) => node);
}

/**
 * Where each resource runs. Every node that responds is the source for its own resources, because after a network
 * failure both sides can have a promoted server. The best report is the source for all other nodes.
 */
export function reportedRoles(all: readonly NodeReport[]): readonly ReportedRole[] {
  const best = bestReport(all);
  return all.flatMap((report) => {
    const by = report.answers && report.opinion?.pacemaker != null ? report : best;
    const instances = by?.opinion?.pacemaker?.instances ?? [];
    return instances
      .filter(({ nodes, role }) => nodes.includes(report.node) && role !== 'Stopped')
      .map(({ id, role }) => ({ resource: id, node: report.node, role, by: by?.node ?? '' }));
  });
}

/** The instances of each resource, by its id. */
export function byResource(instances: readonly Instance[]): ReadonlyMap<string, readonly Instance[]> {
  const all = new Map<string, readonly Instance[]>();
  for (const instance of instances) all.set(instance.id, [...(all.get(instance.id) ?? []), instance]);
  return all;
}
