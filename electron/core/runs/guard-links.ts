import { viewWithLinks } from '../../../shared/links/change.ts';
import { hasElections } from '../../../shared/model/database.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { LabLink } from '../../../shared/model/link.ts';
import { listReplicatingStandbys } from '../../../shared/verdict/activity.ts';
import { KnownLinks } from '../../../shared/verdict/known-links.ts';
import { getPeerTraffic } from '../../../shared/verdict/mark-links.ts';
import { listLinkFaultsOfResources, type LinkEdit } from '../../engines/links.ts';
import type { GuardedChangeOfKind } from '../recipes/guard/changes.ts';
import { findReplicaComparer, guardDirectChange, type GuardDeps } from './guard-direct-change.ts';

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
 * @throws LabError 'input/invalid' if a failover manager would regain a node and promote it with its old data
 */
export async function guardLinks(deps: GuardDeps, lab: string, edit: LinkEdit, howToForce: string): Promise<boolean> {
  const resources = await deps.labs.requireResources(lab);
  const faultsBefore = listLinkFaultsOfResources(resources);
  const faultsAfter = edit(faultsBefore);
  const hasTimedFault = faultsAfter.some(isTimed);
  if (faultsBefore.length === 0 && !hasTimedFault) return false;
  const comparer = await findReplicaComparer(deps, lab, resources);
  // Only a recipe whose failover manager can promote a stale replica has `findTakeoverLoss`.
  if (comparer?.findTakeoverLoss === undefined) return false;
  await guardDirectChange(deps, { lab, found: resources, comparer }, howToForce, (view) =>
    listReunions(view, faultsBefore, faultsAfter),
  );
  return hasTimedFault;
}

/**
 * Lists the reunions that a change of link faults causes. A reunion means that a failover manager can reach a node
 * again after a partition. Databases that elect their own leader by vote are skipped. There are two kinds of reunion:
 * - Immediate: the change itself reconnects a node that is out of sync.
 * - Delayed: a timed fault partitions a node, which is reconnected when the fault expires.
 */
export function listReunions(
  view: LabView,
  faultsBefore: readonly LabLink[],
  faultsAfter: readonly LabLink[],
): readonly GuardedChangeOfKind<'reunite'>[] {
  const untimedFaults = faultsAfter.filter((fault) => !isTimed(fault));
  const wasPartitioned = createPartitionTest(view, faultsBefore);
  const isPartitioned = createPartitionTest(view, faultsAfter);
  const isPartitionedAfterExpiry = createPartitionTest(view, untimedFaults);
  const isRunningAndConnected = (node: string) =>
    view.nodes.some((one) => one.name === node && one.state === 'running' && !one.cut);
  return view.databases.flatMap((database) => {
    if (hasElections(database)) return [];
    const members = database.replicas.filter(({ kind }) => kind !== 'none').map(({ node }) => node);
    const connectedMembers = members.filter(isRunningAndConnected);
    // Whether the node still reaches at least half of the members, itself included.
    const mayKeepQuorum = (node: string) => {
      const reachableCount = connectedMembers.filter((peer) => !isPartitioned(node, peer)).length;
      return 2 * reachableCount >= members.length;
    };
    const inSyncNodes = listReplicatingStandbys(database).map(({ node }) => node);
    return connectedMembers.flatMap((node): readonly GuardedChangeOfKind<'reunite'>[] => {
      const reunion = { kind: 'reunite', database, node } as const;
      const isReconnectedTo = (peer: string) => wasPartitioned(node, peer) && !isPartitioned(node, peer);
      const rejoinsStale = !inSyncNodes.includes(node) && connectedMembers.some(isReconnectedTo);
      // The nodes that a timed fault separates from `node`, and that may be promoted before the fault expires.
      const promotionCandidates = connectedMembers.filter(
        (peer) => isPartitioned(node, peer) && !isPartitionedAfterExpiry(node, peer) && mayKeepQuorum(peer),
      );
      const immediateReunions = rejoinsStale ? [reunion] : [];
      const delayedReunions = promotionCandidates.length > 0 ? [{ ...reunion, promotionCandidates }] : [];
      return [...immediateReunions, ...delayedReunions];
    });
  });
}

/** Returns a predicate that tells whether these faults partition the failover managers on two nodes from each other. */
function createPartitionTest(view: LabView, faults: readonly LabLink[]): (a: string, b: string) => boolean {
  const links = new KnownLinks(viewWithLinks(view, faults));
  // A fault may apply to one port only, so test general traffic (`{}`) and the peer traffic of each voting database.
  const trafficKinds = [
    {},
    ...view.databases.filter(hasElections).map((one) => getPeerTraffic(one, { address: null })),
  ];
  return (a, b) =>
    trafficKinds.some((traffic) => {
      const { loss, roundTripMs } = links.getQuality(a, b, traffic);
      return loss >= partitionThreshold.lossPercent || roundTripMs >= partitionThreshold.roundTripMs;
    });
}
