import type { LabView } from '../../../../shared/model/lab.ts';
import type { NodeView } from '../../../../shared/model/node.ts';
import type { SkippedNode } from '../../../../shared/model/proof.ts';
import { findDatabaseLeader } from '../checks/stable.ts';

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
 * Returns the nodes that a proof kills one after another, and those that it skips. The order keeps the lab unchanged
 * for as long as possible: the leader comes late, since killing it causes a failover, and nodes with a problem come
 * last, since restarting them can end the problem.
 * @param requestedNames the nodes that the user named; empty for all
 * @param nodesWithStoppedDaemon nodes with a stopped or paused daemon, which the view may not show as a problem
 */
export function chooseNodesToKill(
  view: LabView,
  databaseId: string,
  {
    requestedNames,
    nodesWithStoppedDaemon,
  }: { readonly requestedNames: readonly string[]; readonly nodesWithStoppedDaemon: readonly string[] },
): { readonly nodes: readonly string[]; readonly skipped: readonly SkippedNode[] } {
  const requestedNodes = view.nodes.filter(({ name }) => requestedNames.length === 0 || requestedNames.includes(name));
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
  return { nodes: nodes.toSorted((a, b) => rank(a) - rank(b)), skipped };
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
