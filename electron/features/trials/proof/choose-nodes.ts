import type { LabView } from '../../../../shared/model/lab.ts';
import type { NodeView } from '../../../../shared/model/node.ts';
import type { ProofPreview } from '../../../../shared/model/proof.ts';
import { findDatabaseLeader } from '../checks/stable.ts';
import { expandZones, findNamedZone } from '../../../../shared/verdict/targets.ts';
import { listZones, type NodeGroup } from '../../../../shared/model/zones.ts';

/**
 * Returns the nodes on which a proof's writer (its test client) can run while `killedNodes` are down, best first:
 * 0. Followers, because they write over the network as other clients do.
 * 1. The leader.
 * 2. Members without a responding server.
 * 3. Members that a cut link separates from the leader.
 */
export function rankWriterNodes(view: LabView, databaseId: string, killedNodes: readonly string[]): readonly string[] {
  const writtenDatabase = view.databases.find(({ id }) => id === databaseId);
  const replicas = writtenDatabase?.replicas ?? [];
  const leader = writtenDatabase === undefined ? null : findDatabaseLeader(writtenDatabase);
  // Undefined if the clients of all nodes can reach the leader.
  const { reachedBy: nodesReachingLeader } = replicas.find(({ node }) => node === leader) ?? {};
  const rank = (name: string) => {
    const isCutOffFromLeader = name !== leader && nodesReachingLeader?.includes(name) === false;
    if (isCutOffFromLeader) return 3;
    // The kind `none` means that the node has no server of this database.
    const respondingReplica = replicas.find(({ node, kind, answers }) => node === name && kind !== 'none' && answers);
    if (respondingReplica === undefined) return 2;
    return respondingReplica.leads === true ? 1 : 0;
  };
  return view.nodes
    .filter(
      ({ state, cut: isCut, auxiliary, outside: isOutsideCluster }) =>
        state === 'running' && !isCut && auxiliary === undefined && isOutsideCluster !== true,
    )
    .map(({ name }) => name)
    .filter((name) => !killedNodes.includes(name))
    .toSorted((a, b) => rank(a) - rank(b));
}

/**
 * Returns the nodes and zones that a proof kills in turn, and those that it skips. The order keeps the lab unchanged
 * for as long as possible: the leader comes late, since killing it causes a failover, and nodes with a problem come
 * last, since restarting them can end the problem. A zone follows its last node.
 * @param requestedNames the nodes and zones that the user named; empty for all
 * @param nodesWithStoppedDaemon nodes with a stopped or paused daemon, which the view may not show as a problem
 */
export function chooseNodesToKill(
  view: LabView,
  databaseId: string,
  {
    requestedNames,
    nodesWithStoppedDaemon,
  }: { readonly requestedNames: readonly string[]; readonly nodesWithStoppedDaemon: readonly string[] },
): Pick<ProofPreview, 'nodes' | 'zones' | 'skipped'> {
  const isRequested = ({ name }: { readonly name: string }) =>
    requestedNames.length === 0 || requestedNames.includes(name);
  const requestedNodes = view.nodes.filter(isRequested);
  const skipped = requestedNodes.flatMap((node) => {
    const why = findSkipReason(node, rankWriterNodes(view, databaseId, [node.name]));
    return why === null ? [] : [{ node: node.name, why }];
  });
  const writtenDatabase = view.databases.find(({ id }) => id === databaseId);
  const leader = writtenDatabase === undefined ? null : findDatabaseLeader(writtenDatabase);
  const replicas = view.databases.flatMap((one) => one.replicas);
  const hasProblem = (name: string) =>
    nodesWithStoppedDaemon.includes(name) ||
    view.warnings.some(({ node }) => node === name) ||
    replicas.some(({ node, kind, answers }) => node === name && kind !== 'none' && !answers);
  // Lower ranks are killed first: followers (0), the leader (1), then nodes with a problem (2 or 3).
  const rank = (name: string) => (hasProblem(name) ? 2 : 0) + (name === leader ? 1 : 0);
  const nodes = requestedNodes.map(({ name }) => name).filter((name) => !skipped.some(({ node }) => node === name));
  const zones: NodeGroup[] = [];
  for (const zone of listZones(view.nodes).filter(isRequested)) {
    const why = findZoneSkipReason(view, databaseId, zone);
    if (why === null) zones.push({ name: zone.name, nodes: listRunningNodes(view, zone) });
    else skipped.push({ node: zone.name, why });
  }
  const rankTarget = (name: string) => Math.max(...expandZones(view, [name]).map(rank));
  const targets = [...nodes, ...zones.map(({ name }) => name)].toSorted((a, b) => rankTarget(a) - rankTarget(b));
  return { nodes: targets, ...(zones.length > 0 && { zones }), skipped };
}

const listRunningNodes = ({ nodes }: LabView, zone: NodeGroup): readonly string[] =>
  nodes.filter(({ name, state }) => state === 'running' && zone.nodes.includes(name)).map(({ name }) => name);

/** Returns why a proof does not kill a zone, or null if it does. */
function findZoneSkipReason(view: LabView, databaseId: string, zone: NodeGroup): string | null {
  if (findNamedZone(view, zone.name) === undefined) return 'this zone has the name of a node or role';
  if (listRunningNodes(view, zone).length === 0) return 'none of its nodes is running';
  return rankWriterNodes(view, databaseId, zone.nodes).length === 0 ? 'no other member is left to write from' : null;
}

/**
 * Returns why a proof does not kill a node, or null if it does.
 * @param writerNodes the nodes that could run the writer while this one is down
 */
function findSkipReason(
  { state, outside: isOutsideCluster, auxiliary, entry: isClientEntryPoint }: NodeView,
  writerNodes: readonly string[],
): string | null {
  if (state !== 'running') return state === 'paused' ? 'it is paused' : 'it is not running';
  // The headline makes no claim about nodes outside the cluster. It covers an auxiliary node only if clients connect
  // through it.
  if (isOutsideCluster === true || (auxiliary !== undefined && isClientEntryPoint !== true))
    return 'it is not a member';
  return writerNodes.length === 0 ? 'no other member is left to write from' : null;
}
