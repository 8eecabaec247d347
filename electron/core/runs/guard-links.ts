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
 * Checks a change of link faults (network impairments) for data loss before it is applied. Removing a fault can
 * reconnect a stale replica, which a failover manager may then promote. The expiry of a timed fault is checked here
 * too, when the fault is set.
 * @returns whether there is a timed fault whose expiry must be checked again when it is due (see
 *   `guard-timed-links.ts`)
 * @throws LabError 'input/invalid' if a failover manager would regain a node and promote it with its old data
 */
export async function guardLinks(deps: GuardDeps, lab: string, edit: LinkEdit, howToForce: string): Promise<boolean> {
  const found = await deps.labs.find(lab);
  const before = listFoundLinks(found);
  const after = edit(before);
  const isTimed = after.some(({ until }) => until !== undefined);
  if (before.length === 0 && !isTimed) return false;
  const copies = await findReplicaComparer(deps, lab, found);
  if (copies?.findTakeoverLoss === undefined) return false;
  await guardDirectChange(deps, { lab, found, copies }, howToForce, (view) => listReunions(view, before, after));
  return isTimed;
}

/**
 * Lists the nodes that a failover manager regains when the faults in `after` replace those in `before`, or when the
 * timed faults in `after` expire. Databases that elect their own leader by vote are skipped.
 */
export function listReunions(
  view: LabView,
  before: readonly LabLink[],
  after: readonly LabLink[],
): readonly GuardedChangeOfKind<'reunite'>[] {
  const untimedFaults = after.filter(({ until }) => until === undefined);
  const [wasPartitioned, isPartitioned, staysPartitioned] = [
    createPartitionTest(view, before),
    createPartitionTest(view, after),
    createPartitionTest(view, untimedFaults),
  ];
  const isUp = (node: string) => view.nodes.some((one) => one.name === node && one.state === 'running' && !one.cut);
  return view.databases.flatMap((database) => {
    if (hasVotes(database)) return [];
    const members = database.replicas.filter(({ kind }) => kind !== 'none').map(({ node }) => node);
    const up = members.filter(isUp);
    const mayKeepQuorum = (node: string) => 2 * up.filter((one) => !isPartitioned(node, one)).length >= members.length;
    const inSyncNodes = listReplicatingBackups(database).map(({ node }) => node);
    return up.flatMap((node): readonly GuardedChangeOfKind<'reunite'>[] => {
      const change = { does: 'reunite', database, node } as const;
      const rejoinsStale =
        !inSyncNodes.includes(node) && up.some((one) => wasPartitioned(node, one) && !isPartitioned(node, one));
      // Nodes that may be promoted while a timed fault separates them from this one, and that it meets again at the
      // expiry.
      const candidates = up.filter(
        (one) => isPartitioned(node, one) && !staysPartitioned(node, one) && mayKeepQuorum(one),
      );
      return [...(rejoinsStale ? [change] : []), ...(candidates.length > 0 ? [{ ...change, after: candidates }] : [])];
    });
  });
}

/** Returns a predicate that tells whether these faults partition the failover managers on two nodes from each other. */
function createPartitionTest(view: LabView, faults: readonly LabLink[]): (a: string, b: string) => boolean {
  const links = new KnownLinks(viewWithLinks(view, faults));
  const trafficKinds = [{}, ...view.databases.filter(hasVotes).map((one) => getPeerTraffic(one, { address: null }))];
  return (a, b) =>
    trafficKinds.some((traffic) => {
      const { loss, roundTripMs } = links.between(a, b, traffic);
      return loss >= partitionThreshold.lossPercent || roundTripMs >= partitionThreshold.roundTripMs;
    });
}
