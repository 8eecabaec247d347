import type { LabView } from '../../../../shared/model/lab.ts';
import type { NodeView } from '../../../../shared/model/node.ts';
import type { SkippedNode } from '../../../../shared/model/proof.ts';
import { findDatabaseLeader } from '../checks/stable.ts';

/**
 * Returns the nodes on which a proof's test client can run while the `killed` ones are down, best first. Followers come
 * first, because they write over the network as other clients do. Then come the leader, members without a responding
 * server, and last those that a cut link separates from the leader.
 */
export function rankWriterNodes(view: LabView, database: string, killed: readonly string[]): readonly string[] {
  const writtenDatabase = view.databases.find(({ id }) => id === database);
  const replicas = writtenDatabase?.replicas ?? [];
  const leader = writtenDatabase === undefined ? null : findDatabaseLeader(writtenDatabase);
  // The nodes whose clients can reach the leader. Undefined if no cut link keeps any client away.
  const { reachedBy } = replicas.find(({ node }) => node === leader) ?? {};
  const rank = (name: string) => {
    const isCutOffFromLeader = name !== leader && reachedBy?.includes(name) === false;
    if (isCutOffFromLeader) return 3;
    // The kind `none` means that the node has no server of this database.
    const respondingReplica = replicas.find(({ node, kind, answers }) => node === name && kind !== 'none' && answers);
    if (respondingReplica === undefined) return 2;
    return respondingReplica.leads === true ? 1 : 0;
  };
  return view.nodes
    .filter(
      ({ state, cut, auxiliary, outside }) =>
        state === 'running' && !cut && auxiliary === undefined && outside !== true,
    )
    .map(({ name }) => name)
    .filter((name) => !killed.includes(name))
    .toSorted((a, b) => rank(a) - rank(b));
}

/**
 * Returns the nodes that a proof kills one after another, and those that it skips. The order keeps the lab unchanged
 * for as long as possible: the leader comes late, since killing it moves the roles, and nodes with a problem come last,
 * since restarting them can end the problem.
 * @param asked the nodes that the user named; empty for all
 * @param troubled nodes with a problem that the view may not show
 */
export function chooseNodesToKill(
  view: LabView,
  database: string,
  { asked, troubled }: { readonly asked: readonly string[]; readonly troubled: readonly string[] },
): { readonly nodes: readonly string[]; readonly skipped: readonly SkippedNode[] } {
  const requestedNodes = view.nodes.filter(({ name }) => asked.length === 0 || asked.includes(name));
  const skipped = requestedNodes.flatMap((node) => {
    const why = findSkipReason(node, rankWriterNodes(view, database, [node.name]));
    return why === null ? [] : [{ node: node.name, why }];
  });
  const writtenDatabase = view.databases.find(({ id }) => id === database);
  const leader = writtenDatabase === undefined ? null : findDatabaseLeader(writtenDatabase);
  const replicas = view.databases.flatMap((one) => one.replicas);
  const hasProblem = (name: string) =>
    troubled.includes(name) ||
    view.warnings.some(({ node }) => node === name) ||
    replicas.some(({ node, kind, answers }) => node === name && kind !== 'none' && !answers);
  // Lower ranks are killed first: followers (0), the leader (1), then nodes with a problem (2 or 3).
  const rank = (name: string) => (hasProblem(name) ? 2 : 0) + (name === leader ? 1 : 0);
  const nodes = requestedNodes.map(({ name }) => name).filter((name) => !skipped.some(({ node }) => node === name));
  return { nodes: nodes.toSorted((a, b) => rank(a) - rank(b)), skipped };
}

/** Returns why a proof does not kill a node, or null if it does. @param writers the nodes that could write meanwhile */
function findSkipReason({ state, outside, auxiliary, entry }: NodeView, writers: readonly string[]): string | null {
  if (state !== 'running') return state === 'paused' ? 'it is paused' : 'it is not running';
  // The headline makes no claim about nodes outside the cluster. It only covers an auxiliary node if clients connect
  // through that node (`entry`).
  if (outside === true || (auxiliary !== undefined && entry !== true)) return 'it is not a member';
  return writers.length === 0 ? 'no other member is left to write from' : null;
}
