import { LabError } from '../../../shared/errors.ts';
import type { DatabaseView } from '../../../shared/model/database.ts';
import type { Millis, Observed } from '../../../shared/model/observed.ts';
import type { Replica } from '../../../shared/model/replica.ts';
import { omitKeys } from '../../../shared/omit-keys.ts';
import { getTally } from '../../../shared/verdict/quorum.ts';
import type { NodeClock } from '../../engines/nodes/node-clock.ts';
import type { Observations } from './observer.ts';

// A node is *silent* while its channel passes nothing. The timeouts of its sources then stand still (`NodeClock`), so a
// product's watch keeps reporting what it heard last. This file turns that into what is known: nothing.

/**
 * Marks all that a watch reports from silent nodes as unobserved. A failure from before the silence stays, and so does
 * one that the other servers report.
 * @param silentSince by node, for the silent ones
 */
export function withSilentNodes(observations: Observations, silentSince: ReadonlyMap<string, Millis>): Observations {
  if (silentSince.size === 0) return observations;
  const { databases, answers, tunnels, members, entities } = observations;
  // What any member reports about the whole cluster is read through one that is heard, if there is one.
  const isAnyHeard = [...answers].some(([node, observed]) => observed.answers && !silentSince.has(node));
  const allSilentSince = isAnyHeard ? undefined : Math.max(...silentSince.values());
  return {
    ...observations,
    databases: databases.map((database) => withSilentReplicas(database, silentSince)),
    answers: new Map([...answers].map(([node, observed]) => [node, asUnobserved(observed, silentSince.get(node))])),
    ...(members && { members: members.map((member) => asUnobserved(member, allSilentSince)) }),
    ...(entities && { entities: asUnobserved(entities, allSilentSince) }),
    ...(tunnels && {
      tunnels: tunnels.map((tunnel) =>
        silentSince.has(tunnel.from) || silentSince.has(tunnel.to) ? { ...tunnel, state: 'unknown' } : tunnel,
      ),
    }),
  };
}

const asUnobserved = <T extends Observed>(observed: T, silentSince: Millis | undefined): T =>
  silentSince === undefined || !(observed.answers || observed.asking)
    ? observed
    : { ...observed, answers: false, asking: true, silentSince };

function withSilentReplicas(database: DatabaseView, silentSince: ReadonlyMap<string, Millis>): DatabaseView {
  const { clientCheck, leaderlessSince, ...rest } = database;
  const marked = { ...rest, replicas: database.replicas.map((one) => toSilentReplica(one, silentSince.get(one.node))) };
  const isLeaderless = ['no-leader', 'lost'].includes(getTally(marked).state);
  return {
    ...marked,
    ...(clientCheck !== undefined && !silentSince.has(clientCheck.from) && { clientCheck }),
    ...(leaderlessSince !== undefined && isLeaderless && { leaderlessSince }),
  };
}

function toSilentReplica(replica: Replica, silentSince: Millis | undefined): Replica {
  const unobserved = asUnobserved(replica, silentSince);
  if (unobserved === replica) return replica;
  const { impaired, ...lastKnown } = omitKeys(replica, 'asking');
  const kind = replica.kind === 'none' || replica.kind === 'spare' ? replica.kind : 'unknown';
  const doPeersMissIt = impaired?.cause === 'unreachable' || impaired?.cause === 'offline';
  if (doPeersMissIt) return { ...lastKnown, impaired, kind, answers: false };
  // An old position only looks as if the replica had fallen behind.
  return asUnobserved(
    { ...lastKnown, kind, answers: true, ...(impaired?.cause !== 'behind' && impaired && { impaired }) },
    silentSince,
  );
}

/**
 * Runs a request that enforces its own timeout, such as a command, until its outcome says something about the node. A
 * failure does not if the node was silent meanwhile, or if its own connection has broken. The request must change
 * nothing.
 * @throws what the request throws
 */
export async function repeatUntilObserved<T>(
  clock: NodeClock | null,
  request: () => Promise<T>,
  hasTimedOut: (result: T) => boolean,
): Promise<T> {
  if (clock === null) return request();
  for (let breakCount = 0; ;) {
    const { lapseCount } = clock;
    const stopPinging = keepPinging(clock);
    const [outcome] = await Promise.allSettled([request()]);
    stopPinging();
    if (outcome.status === 'fulfilled' && !hasTimedOut(outcome.value)) return outcome.value;
    const error: unknown = outcome.status === 'rejected' ? outcome.reason : null;
    // A connection that ends without an exit code looks like the end of its node.
    const hasBroken = error instanceof LabError && /^engine\/|^node\/not-running$/.test(error.code);
    if (hasBroken) await new Promise<void>((resolve) => clock.after(pingIntervalMs, resolve));
    else await clock.waitForContact();
    const wasSilent = clock.lapseCount > lapseCount;
    breakCount = wasSilent ? 0 : breakCount + 1;
    if (!clock.isDown && (wasSilent || (hasBroken && breakCount < maxBreaks))) continue;
    if (outcome.status === 'rejected') throw error;
    return outcome.value;
  }
}

const pingIntervalMs = 800;
/** If this many requests in a row break while the node answers its pings, the fault is the node's. */
const maxBreaks = 3;

/** A pending timer makes the clock ping its node, and so notice a silence. @returns a function that ends this */
function keepPinging(clock: NodeClock): () => void {
  let stop = () => {};
  const wait = () => void (stop = clock.after(pingIntervalMs, wait));
  wait();
  return () => stop();
}
