import { viewWithLinks } from '../../../shared/links/change.ts';
import { hasVotes } from '../../../shared/model/database.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import type { LabLink } from '../../../shared/model/link.ts';
import { listReplicatingBackups } from '../../../shared/verdict/activity.ts';
import { KnownLinks } from '../../../shared/verdict/known-links.ts';
import { getPeerTraffic } from '../../../shared/verdict/mark-links.ts';
import { listFoundLinks, type LinkEdit } from '../../engines/links.ts';
import type { GuardedChangeOfKind } from '../recipes/guard/changes.ts';
import { findReplicaComparer, guardDirectChange, type GuardDeps } from './guard-direct-change.ts';

/**
 * The packet loss and round-trip time from which a failover manager (Patroni, Sentinel, Pacemaker) may consider a node
 * dead.
 */
const partitionThreshold = { lossPercent: 20, roundTripMs: 500 } as const;

/**
 * Checks a change of link faults for data loss before it is applied. Removing a fault can reconnect a stale replica,
 * which a failover manager may then promote. A timed fault is removed at its expiry (`until`), so that removal is
 * checked now too.
 * @returns whether there is a timed fault whose expiry must be checked again when it is due (see
 *   `guard-timed-links.ts`)
 * @throws LabError 'input/invalid' if a failover manager would regain a node and promote it with its old data
 */
export async function guardLinks(deps: GuardDeps, lab: string, edit: LinkEdit, howToForce: string): Promise<boolean> {
  const found = await deps.labs.find(lab);
  const before = listFoundLinks(found);
  const after = edit(before);
  const hasTimedFault = after.some(({ until }) => until !== undefined);
  if (before.length === 0 && !hasTimedFault) return false;
  const comparer = await findReplicaComparer(deps, lab, found);
  // Only a recipe whose failover manager can promote a stale replica has `findTakeoverLoss`.
  if (comparer?.findTakeoverLoss === undefined) return false;
  await guardDirectChange(deps, { lab, found, copies: comparer }, howToForce, (view) =>
    listReunions(view, before, after),
  );
  return hasTimedFault;
}

/**
 * Lists the reunions: the nodes that a failover manager can reach again after a partition. Databases that elect their
 * own leader by vote are skipped. There are two kinds of reunion:
 * - Immediate: a node that is out of sync is reconnected when the faults in `after` replace those in `before`.
 * - Delayed: a timed fault in `after` partitions a node until the fault expires. The field `after` of such a reunion is
 *   a different thing: it lists the nodes that may be promoted meanwhile.
 */
export function listReunions(
  view: LabView,
  before: readonly LabLink[],
  after: readonly LabLink[],
): readonly GuardedChangeOfKind<'reunite'>[] {
  const untimedFaults = after.filter(({ until }) => until === undefined);
  const wasPartitioned = createPartitionTest(view, before);
  const isPartitioned = createPartitionTest(view, after);
  const staysPartitioned = createPartitionTest(view, untimedFaults);
  const isUp = (node: string) => view.nodes.some((one) => one.name === node && one.state === 'running' && !one.cut);
  return view.databases.flatMap((database) => {
    if (hasVotes(database)) return [];
    const members = database.replicas.filter(({ kind }) => kind !== 'none').map(({ node }) => node);
    const upMembers = members.filter(isUp);
    // Whether the node still reaches at least half of the members, itself included.
    const mayKeepQuorum = (node: string) => {
      const reachableCount = upMembers.filter((peer) => !isPartitioned(node, peer)).length;
      return 2 * reachableCount >= members.length;
    };
    const inSyncNodes = listReplicatingBackups(database).map(({ node }) => node);
    return upMembers.flatMap((node): readonly GuardedChangeOfKind<'reunite'>[] => {
      const change = { does: 'reunite', database, node } as const;
      const isReconnectedTo = (peer: string) => wasPartitioned(node, peer) && !isPartitioned(node, peer);
      const rejoinsStale = !inSyncNodes.includes(node) && upMembers.some(isReconnectedTo);
      // The nodes that a timed fault separates from `node`, and that may be promoted before the fault expires.
      const candidates = upMembers.filter(
        (peer) => isPartitioned(node, peer) && !staysPartitioned(node, peer) && mayKeepQuorum(peer),
      );
      const immediateReunions = rejoinsStale ? [change] : [];
      const delayedReunions = candidates.length > 0 ? [{ ...change, after: candidates }] : [];
      return [...immediateReunions, ...delayedReunions];
    });
  });
}

/** Returns a predicate that tells whether these faults partition the failover managers on two nodes from each other. */
function createPartitionTest(view: LabView, faults: readonly LabLink[]): (a: string, b: string) => boolean {
  const links = new KnownLinks(viewWithLinks(view, faults));
  // A fault may apply to one port only, so test general traffic (`{}`) and the peer traffic of each voting database.
  const trafficKinds = [{}, ...view.databases.filter(hasVotes).map((one) => getPeerTraffic(one, { address: null }))];
  return (a, b) =>
    trafficKinds.some((traffic) => {
      const { loss, roundTripMs } = links.getQuality(a, b, traffic);
      return loss >= partitionThreshold.lossPercent || roundTripMs >= partitionThreshold.roundTripMs;
    });
}
