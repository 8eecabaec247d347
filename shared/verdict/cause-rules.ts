import type { DatabaseView } from '../model/database.ts';
import type { Replica } from '../model/replica.ts';
import { hasElections } from '../model/replication.ts';
import { hasTrait, refersTo, type Warning } from '../model/warning.ts';
import { isLinkSymptom } from './link-warnings.ts';
import { getQuorum } from './quorum.ts';
import type { VerdictInput } from './verdict-types.ts';
import { isAboutManager, isAboutServers } from './warning-kinds.ts';

/** What the rules know about a lab. */
export interface CauseContext extends Pick<VerdictInput, 'nodes' | 'databases'> {
  /** For each node that is down, disconnected or about to be fenced, the warning that says so. */
  readonly absences: ReadonlyMap<string, Warning>;
}

/**
 * Tells which warnings could have caused a warning. Returns null if the rule is not about that kind of warning. A rule
 * must name a path by which the cause acts: that two warnings appear together is never enough.
 */
type CauseRule = (warning: Warning, lab: CauseContext) => ((cause: Warning) => boolean) | null;

const findDatabase = ({ database }: Warning, { databases }: CauseContext) =>
  databases.find(({ id }) => id === database);

/** Lists the replicas of a warning's database, or of all if it names none. */
const listReplicas = ({ database }: Warning, { databases }: CauseContext) =>
  databases.filter(({ id }) => id === (database ?? id)).flatMap(({ replicas }) => replicas);

const findReplica = ({ replicas }: DatabaseView, node: string | undefined) => replicas.find((one) => one.node === node);

/** Whether two warnings can be about one database. A warning without a database is about all of them. */
const sharesDatabase = (a: Warning, b: Warning) =>
  a.database === undefined || b.database === undefined || a.database === b.database;

const isOutOfOrder = ({ answers, cut, impaired }: Replica) => !answers || cut === true || impaired !== undefined;

/** Whether a warning says what is wrong with this node as a whole, or with its server of the other's database. */
const isServerFault = (cause: Warning, node: string, warning: Warning, { absences }: CauseContext) =>
  cause === absences.get(node) || (cause.node === node && isAboutServers(cause) && sharesDatabase(cause, warning));

/** A node that is down explains what is reported about it, except for faults that would outlast its return. */
const absentNode: CauseRule = (warning, { absences }) => {
  if (hasTrait(warning, 'diagnosis')) return null;
  const nodes = [warning.node ?? '', ...(warning.peers ?? [])];
  return (cause) => nodes.some((node) => absences.get(node) === cause);
};

const statedByProduct: CauseRule = ({ followsFrom }) =>
  followsFrom === undefined ? null : (cause) => refersTo(followsFrom, cause);

/** A program that waits for a node is held up by that node's absence, its server's fault, or a cut of its links. */
const awaitedNode: CauseRule = (warning, lab) => {
  const { waitsFor } = warning;
  if (waitsFor === undefined) return null;
  const isCut = listReplicas(warning, lab).some(
    ({ node, cutFrom }) => waitsFor.includes(node) && cutFrom !== undefined,
  );
  return (cause) =>
    waitsFor.some((node) => isServerFault(cause, node, warning, lab)) || (isCut && cause.code === 'link/cut');
};

/** Whether a replica is known to use another of its node's addresses than those of an interface that is down. */
function usesOtherInterface({ node, address }: Replica, { lostAddresses = [] }: Warning, lab: CauseContext): boolean {
  const words = address?.split(/[^\d.]+/) ?? [];
  const addresses = lab.nodes.find(({ name }) => name === node)?.addresses ?? [];
  return addresses.some((one) => words.includes(one.address) && !lostAddresses.includes(one.address));
}

/**
 * An interface that is down cuts all links of its node in that network. It explains the symptoms of that node, those of
 * the nodes that use its server, and an outage of a database that needs that server.
 */
const downInterface: CauseRule = (warning, lab) => {
  const { code, node, peers = [] } = warning;
  const isOutage = hasTrait(warning, 'outage');
  const needsLinks = isLinkSymptom(warning) || code === 'client/unreachable' || code === 'status/failed';
  if (!isOutage && !needsLinks) return null;
  return (cause) => {
    if (cause.code !== 'interface/down') return false;
    const replicas = listReplicas(warning, lab);
    const ownReplicas = replicas.filter((one) => one.node === cause.node);
    const cutReplicas = ownReplicas.filter((one) => !usesOtherInterface(one, cause, lab));
    if (ownReplicas.length > 0 && cutReplicas.length === 0) return false;
    if (node === cause.node || peers.includes(cause.node ?? '')) return true;
    if (isOutage || node === undefined)
      return cutReplicas.some(({ leads }) => code !== 'database/no-active' || leads !== false);
    if (!isLinkSymptom(warning) || peers.length > 0) return false;
    const isSource = replicas.some((one) => one.node === node && one.sync?.node === cause.node);
    return isSource || cutReplicas.some(({ leads }) => leads === true);
  };
};

/**
 * Traffic fails if the interface at one of its ends is down. An interface without an address is the port of a bridge,
 * which recipes never put into their first network.
 */
const downInterfaceOnPath: CauseRule = ({ path }, { nodes }) =>
  path === undefined
    ? null
    : ({ code, node = '', lostAddresses = [] }) => {
        if (code !== 'interface/down' || !path.nodes.includes(node)) return false;
        const addresses = nodes.find(({ name }) => name === node)?.addresses ?? [];
        const used = addresses.find(({ network }) => network === (path.network ?? network));
        const mayBeBridgePort = lostAddresses.length === 0 && used !== addresses[0];
        return used !== undefined && (mayBeBridgePort || lostAddresses.includes(used.address));
      };

function isOutsideQuorum(cluster: DatabaseView, node: string): boolean {
  const { state, voting } = getQuorum(cluster);
  return state === 'lost' || !voting.includes(node);
}

/**
 * A failover manager stops the servers on a node that is outside its quorum. The view lists the manager's own cluster
 * as a database with elections, which has `withoutQuorum` if the manager leaves the servers running.
 */
const stoppedByManager: CauseRule = (warning, lab) => {
  const isManaged = lab.databases.some(
    ({ id, promotedBy }) => promotedBy !== undefined && (warning.database ?? id) === id,
  );
  if (!isManaged || !['replica/stopped', 'status/stopped', 'database/no-active'].includes(warning.code)) return null;
  const clusters = lab.databases.filter((one) => hasElections(one) && one.withoutQuorum === undefined);
  return (cause) =>
    clusters.some((cluster) => {
      if (cause.code === 'database/no-quorum') return cause.database === cluster.id;
      if (warning.node === undefined) return false;
      if (cause.code === 'replica/offline') return cause.node === warning.node;
      const isExcluded = isOutsideQuorum(cluster, warning.node);
      return cause.code === 'link/cut' && isExcluded && findReplica(cluster, warning.node)?.cutFrom !== undefined;
    });
};

/** A failover manager that is cut off from the majority of its own cluster complains about that cluster, by name. */
const cutOffManager: CauseRule = ({ code, node, database, message }, { databases }) => {
  const isManaged = databases.some(({ id, promotedBy }) => promotedBy !== undefined && id === database);
  if (code !== 'status/warning' || node === undefined || !isManaged) return null;
  const isCutOff = databases.some(
    (cluster) =>
      hasElections(cluster) &&
      message.split(/[^\w-]+/).includes(cluster.short) &&
      findReplica(cluster, node)?.cutFrom !== undefined &&
      isOutsideQuorum(cluster, node),
  );
  return isCutOff ? (cause) => cause.code === 'link/cut' : null;
};

/** A failover manager that runs no server at all, and says why, has stopped each of them. */
const disabledByManager: CauseRule = (warning, { databases }) => {
  const runsNoServer = databases.some(
    ({ id, promotedBy, replicas }) =>
      promotedBy !== undefined && (warning.database ?? id) === id && replicas.every(({ answers }) => !answers),
  );
  return warning.code === 'replica/stopped' && runsNoServer
    ? ({ code }) => code === 'resource/disabled' || code === 'failover/stuck'
    : null;
};

/** A server fails if its node lacks disk or memory, or if the daemon that runs it is stopped. */
const nodeResources: CauseRule = (warning) => {
  if (warning.node === undefined || !hasTrait(warning, 'server-down', 'disk')) return null;
  return (cause) => {
    if (cause.node !== warning.node || !sharesDatabase(cause, warning)) return false;
    if (hasTrait(warning, 'disk')) return cause.code === 'disk/fault';
    const isExhausted = hasTrait(cause, 'disk') || cause.code === 'node/out-of-memory';
    return isExhausted || hasTrait(cause, 'unusable') || cause.code.startsWith('daemon/');
  };
};

/** All traffic of clients and replicas passes through the node at which clients enter, such as a load balancer. */
const entryNode: CauseRule = (warning, { nodes, absences }) => {
  const entries = nodes.filter(({ entry }) => entry === true).map(({ name }) => name);
  const needsEntry = warning.code === 'client/unreachable' || isLinkSymptom(warning);
  if (!needsEntry || entries.includes(warning.node ?? '')) return null;
  return (cause) => entries.some((node) => cause.node === node || absences.get(node) === cause);
};

/** Builds a rule by which an outage follows from the faults of certain servers of its database. */
const lostServers =
  (isNeeded: (replica: Replica, warning: Warning) => boolean): CauseRule =>
  (warning, lab) => {
    const isAboutWholeDatabase = hasTrait(warning, 'outage') || warning.code === 'database/disagreement';
    if (!isAboutWholeDatabase) return null;
    const replicas = listReplicas(warning, lab).filter(
      (one) => (isOutOfOrder(one) || lab.absences.has(one.node)) && isNeeded(one, warning),
    );
    return (cause) => replicas.some(({ node }) => isServerFault(cause, node, warning, lab));
  };

const lostPrimary = lostServers(({ leads }, { code }) => code === 'database/no-active' && leads === true);

/** A standby that is down does not explain why there is no primary. */
const otherLostServers = lostServers(({ leads }, { code }) => code !== 'database/no-active' || leads !== false);

const cutLinks: CauseRule = (warning, lab) => {
  const replicas = listReplicas(warning, lab);
  const isCut = replicas.some(({ cutFrom, reachedBy }) => (cutFrom ?? reachedBy) !== undefined);
  return hasTrait(warning, 'outage') && isCut ? ({ code }) => code === 'link/cut' : null;
};

/** A failover manager moves the clients' address after it has promoted a server, and no node has it meanwhile. */
const movingAddress: CauseRule = (warning, lab) => {
  if (warning.code !== 'address/nowhere' || warning.remedies !== undefined) return null;
  const replicas = listReplicas(warning, lab);
  const isCut = replicas.some(({ cutFrom }) => cutFrom !== undefined);
  return (cause) =>
    (isCut && cause.code === 'link/cut') || replicas.some(({ node }) => lab.absences.get(node) === cause);
};

/** A failover manager promotes nothing while it waits for a fencing, or if its own forecast says that it is stuck. */
const stuckManager: CauseRule = (warning) =>
  warning.code === 'database/no-active' ? ({ code }) => code === 'failover/stuck' || code.startsWith('fencing/') : null;

/** If no server is to blame for an outage, a fault of its whole cluster is, such as a voter that is no node. */
const clusterFault: CauseRule = (warning) =>
  hasTrait(warning, 'outage')
    ? (cause) =>
        cause.node === undefined &&
        cause.code !== 'node/away' &&
        !cause.code.startsWith('database/') &&
        (cause.database === undefined ? isAboutManager(cause) : cause.database === warning.database)
    : null;

/** A voter that should not be there, or one that was put out, makes the number of voters even. */
const wrongMembers: CauseRule = (warning) =>
  warning.code === 'database/even-voters'
    ? ({ code, database }) => database === warning.database && (code.startsWith('member/') || code === 'replica/kicked')
    : null;

/** What clients and peers report about a server follows from that server's own fault, unless they know better. */
const ownServer: CauseRule = (warning, lab) => {
  const { node, remedies = [] } = warning;
  if (node === undefined || remedies.length > 0 || !(hasTrait(warning, 'client') || isLinkSymptom(warning)))
    return null;
  // A program with an area of its own uses the leader, and not the server on its own node.
  if (!hasTrait(warning, 'client') && !isAboutServers(warning)) return null;
  // A server that may not take over still serves and replicates. Lag is the least specific symptom.
  return (cause) =>
    isServerFault(cause, node, warning, lab) &&
    cause.code !== 'replica/blocked' &&
    (!isLinkSymptom(cause) || warning.code === 'replica/behind');
};

/** Nobody can replicate from, or write to, a database that has an outage. */
const databaseOutage: CauseRule = (warning, lab) => {
  if (!hasTrait(warning, 'client') && !isLinkSymptom(warning)) return null;
  const isServing = (cause: Warning) => findDatabase(cause, lab)?.withoutQuorum !== undefined;
  // Commits wait because standbys are missing, and not the other way round.
  return (cause) =>
    hasTrait(cause, 'outage') &&
    (cause.code !== 'database/commits-wait' || hasTrait(warning, 'client')) &&
    (cause.database === warning.database || (usesAllDatabases(warning) && !isServing(cause)));
};

/** Whether a symptom is that of a client, such as a daemon of the product, rather than that of a replica. */
const usesAllDatabases = (warning: Warning) =>
  warning.database === undefined || (warning.peers?.length === 0 && !warning.code.startsWith('replica/'));

/** A replica or a client fails if the server that it uses does: a peer that it names, its source, or the leader. */
const upstreamServer: CauseRule = (warning, lab) => {
  if (!isLinkSymptom(warning) || warning.node === undefined) return null;
  const isClient = usesAllDatabases(warning);
  const upstreams = lab.databases
    .filter(({ id }) => isClient || id === warning.database)
    .flatMap((database) => {
      const source = findReplica(database, warning.node)?.sync?.node;
      // `leads` is the last known role. A client may still wait for a node whose role is not known.
      const isUpstream = ({ node, leads }: Replica) =>
        node === source || leads === true || warning.peers?.includes(node) === true || (isClient && leads === null);
      return database.replicas.filter(isUpstream).map((replica) => ({ replica, id: database.id }));
    });
  return (cause) =>
    upstreams.some(({ replica, id }) => {
      if (cause === lab.absences.get(replica.node)) return true;
      if (cause.node !== replica.node || (cause.database ?? id) !== id) return false;
      if (hasTrait(cause, 'client')) return isClient || cause.code === 'client/unreachable';
      return isOutOfOrder(replica) && isAboutServers(cause) && !isLinkSymptom(cause);
    });
};

/** The rules by which one warning follows from another. For each warning, the first rule that finds a cause decides. */
export const causeRules: readonly CauseRule[] = [
  absentNode,
  statedByProduct,
  awaitedNode,
  downInterface,
  downInterfaceOnPath,
  stoppedByManager,
  cutOffManager,
  disabledByManager,
  nodeResources,
  entryNode,
  lostPrimary,
  otherLostServers,
  cutLinks,
  movingAddress,
  stuckManager,
  clusterFault,
  wrongMembers,
  ownServer,
  upstreamServer,
  databaseOutage,
];
