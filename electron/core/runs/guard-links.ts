import { viewWithLinks } from '../../../shared/links/change.ts';
import { hasElections } from '../../../shared/model/replication.ts';
import type { DatabaseView } from '../../../shared/model/database.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { LabLink } from '../../../shared/model/link.ts';
import { listReplicatingStandbys } from '../../../shared/verdict/activity.ts';
import { KnownLinks } from '../../../shared/verdict/known-links.ts';
import { getPeerTraffic } from '../../../shared/verdict/mark-links.ts';
import { listLinkFaultsOfResources, type LinkEdit } from '../../engines/links.ts';
import type { GuardedChangeOfKind } from '../recipes/guard/changes.ts';
import { findReplicaComparer, guardDirectChange, type GuardDeps } from './guard-direct-change.ts';
import { refuseStaleMembership } from './guard-membership.ts';

/**
 * The packet loss and round-trip time from which a failover manager (Patroni, Sentinel, Pacemaker) may consider a node
 * dead.
 */
const partitionThreshold = { lossPercent: 20, roundTripMs: 500 } as const;

const isTimed = ({ until: expiresAt }: LabLink): boolean => expiresAt !== undefined;

/**
 * Checks a change of link faults for data loss before it is applied. Removing a fault can reconnect a stale replica,
 * which a failover manager may then promote. A timed fault is removed when it expires, so that removal is checked now
 * too.
 * @returns whether there is a timed fault that must be checked again when it expires (see `guard-timed-links.ts`)
 * @throws LabError 'input/invalid' if a failover manager would regain a node and promote it with its old data, or if
 *   the nodes that a forced recovery has left behind would form a second cluster
 */
export async function guardLinks(deps: GuardDeps, lab: string, edit: LinkEdit, howToForce: string): Promise<boolean> {
  const resources = await deps.labs.requireResources(lab);
  const faultsBefore = listLinkFaultsOfResources(resources);
  const faultsAfter = edit(faultsBefore);
  const hasTimedFault = faultsAfter.some(isTimed);
  if (faultsBefore.length === 0 && !hasTimedFault) return false;
  await refuseStaleMembership(deps, lab, resources, listNodesOfEndedCuts(faultsBefore, faultsAfter));
  const comparer = await findReplicaComparer(deps, lab, resources);
  // Only a recipe whose failover manager can promote a stale replica has `findTakeoverLoss`.
  if (comparer?.findTakeoverLoss === undefined) return false;
  await guardDirectChange(deps, { lab, found: resources, comparer }, howToForce, (view) =>
    listReunions(view, faultsBefore, faultsAfter),
  );
  return hasTimedFault;
}

/** Lists the nodes at both ends of the cuts that a change of link faults removes. */
function listNodesOfEndedCuts(faultsBefore: readonly LabLink[], faultsAfter: readonly LabLink[]): readonly string[] {
  const isCut = ({ loss }: LabLink) => loss === 100;
  const staysCut = (fault: LabLink) =>
    faultsAfter.some((one) => isCut(one) && one.from === fault.from && one.to === fault.to);
  return faultsBefore.filter((fault) => isCut(fault) && !staysCut(fault)).flatMap(({ from, to }) => [from, to]);
}

/**
 * Lists the reunions that a change of link faults causes. A reunion means that a failover manager can reach a node
 * again after a partition. There are two kinds:
 * - Immediate: the change itself reconnects a node that is out of sync.
 * - Delayed: a timed fault partitions a node, which is reconnected when the fault expires.
 * Only primary/standby databases have reunions. A database with elections never elects a stale replica.
 */
export function listReunions(
  view: LabView,
  faultsBefore: readonly LabLink[],
  faultsAfter: readonly LabLink[],
): readonly GuardedChangeOfKind<'reunite'>[] {
  const untimedFaults = faultsAfter.filter((fault) => !isTimed(fault));
  const partitions: Partitions = {
    wasPartitioned: createPartitionTest(view, faultsBefore),
    isPartitioned: createPartitionTest(view, faultsAfter),
    isPartitionedAfterExpiry: createPartitionTest(view, untimedFaults),
  };
  return view.databases
    .filter((database) => !hasElections(database))
    .flatMap((database) => listReunionsOfDatabase(view, database, partitions));
}

type PartitionTest = (a: string, b: string) => boolean;

/** Whether two nodes are partitioned before the change, right after it, and once its timed faults have expired. */
interface Partitions {
  readonly wasPartitioned: PartitionTest;
  readonly isPartitioned: PartitionTest;
  readonly isPartitionedAfterExpiry: PartitionTest;
}

function listReunionsOfDatabase(
  view: LabView,
  database: DatabaseView,
  { wasPartitioned, isPartitioned, isPartitionedAfterExpiry }: Partitions,
): readonly GuardedChangeOfKind<'reunite'>[] {
  const members = database.replicas.filter(({ kind }) => kind !== 'none').map(({ node }) => node);
  // A member that is down, or disconnected by `quorate cut`, stays unreachable whatever happens to the links.
  const liveMembers = members.filter((node) =>
    view.nodes.some((one) => one.name === node && one.state === 'running' && !one.cut),
  );
  const inSyncNodes = listReplicatingStandbys(database).map(({ node }) => node);
  const rejoinsStale = (node: string) =>
    !inSyncNodes.includes(node) && liveMembers.some((peer) => wasPartitioned(node, peer) && !isPartitioned(node, peer));
  // The failover manager needs a quorum to promote. It may have one where a node reaches at least half of the members,
  // itself included.
  const mayBePromoted = (node: string) =>
    2 * liveMembers.filter((peer) => !isPartitioned(node, peer)).length >= members.length;

  const reunions: GuardedChangeOfKind<'reunite'>[] = [];
  for (const node of liveMembers) {
    if (rejoinsStale(node)) reunions.push({ kind: 'reunite', database, node });
    // A delayed reunion: one of these peers may be promoted while a timed fault separates it from `node`.
    const promotionCandidates = liveMembers.filter(
      (peer) => isPartitioned(node, peer) && !isPartitionedAfterExpiry(node, peer) && mayBePromoted(peer),
    );
    if (promotionCandidates.length > 0) reunions.push({ kind: 'reunite', database, node, promotionCandidates });
  }
  return reunions;
}

/**
 * Returns a predicate that tells whether these faults partition the failover managers on two nodes from each other.
 * Failover managers talk to each other through a database of their own that has elections, such as Corosync for
 * Pacemaker. A fault may apply to that database's port only, so its traffic is tested as well as general traffic.
 */
function createPartitionTest(view: LabView, faults: readonly LabLink[]): PartitionTest {
  const links = new KnownLinks(viewWithLinks(view, faults));
  const generalTraffic = {};
  const managerTraffic = view.databases.filter(hasElections).map((one) => getPeerTraffic(one, { address: null }));
  const trafficKinds = [generalTraffic, ...managerTraffic];
  return (a, b) =>
    trafficKinds.some((traffic) => {
      const { loss, roundTripMs } = links.getQuality(a, b, traffic);
      return loss >= partitionThreshold.lossPercent || roundTripMs >= partitionThreshold.roundTripMs;
    });
}
