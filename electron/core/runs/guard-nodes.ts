import type { NodeAction } from '../../../shared/model/node-action.ts';
import { usesVirtualMachines } from '../../../shared/model/request.ts';
import { bringsNodeBack, type ReturnAction } from '../../../shared/verdict/second-primary.ts';
import type { FoundNode } from '../../engines/found-resources.ts';
import { isNodeDisconnected, readRequestOrGuess } from '../labs/lab-view.ts';
import type { GuardedChange } from '../recipes/guard/changes.ts';
import { findReplicaComparer, guardDirectChange, type GuardDeps } from './guard-direct-change.ts';
import { refuseStaleMembership } from './guard-membership.ts';
import { refuseSecondCluster } from './recovery/retained-nodes.ts';

/**
 * Checks for data loss before nodes return, i.e. are started, restarted, resumed or reconnected:
 * 1. Find the nodes that the action really brings back. Refuse if a quorum recovery, Quorate's or the user's, has gone
 *    on without them, since they would form a second cluster.
 * 2. Check whether, in this product, a returning node can lose writes at all. The recipe's *comparer*, with which the
 *    guard compares replicas, shows that: it only has the method for a risk if the product has that risk.
 * 3. Only if so, inspect the lab and run the guard, because the inspection takes longer than the start itself.
 * @param nodeNames the nodes to act on; by default all nodes of the lab
 * @param isImplied whether the start is a side effect of another command, rather than requested directly
 * @param zone the zone by which the user has named the nodes
 * @throws LabError 'input/invalid' if a replica with less data would become the replication source of the others
 */
export async function guardNodeReturn(
  deps: GuardDeps,
  lab: string,
  action: NodeAction,
  nodeNames?: readonly string[],
  { isImplied = false, zone }: { readonly isImplied?: boolean; readonly zone?: string | undefined } = {},
): Promise<void> {
  if (!bringsNodeBack(action)) return;
  const resources = await deps.labs.requireResources(lab);
  const isWholeLab = nodeNames === undefined;
  const returningNodes = resources.nodes
    .filter((foundNode) => isTargeted(foundNode.node, nodeNames) && comesBack(foundNode, action, isWholeLab))
    .map(({ node, state }) => ({
      node,
      isSideEffect: isImplied,
      keepsMemory: action === 'reconnect' || state === 'paused',
    }));
  const returningNames = returningNodes.map(({ node }) => node);
  const howToForce = formatForceCommand(lab, action, nodeNames, zone);
  await refuseSecondCluster(deps, lab, returningNames, howToForce);
  await refuseStaleMembership(deps, lab, resources, returningNames);
  const comparer = await findReplicaComparer(deps, lab, resources);
  if (comparer === null) return;
  // Risk 1: a failover manager, such as Patroni, promotes the returning node before it has caught up.
  const mayPromoteStaleNode = comparer.findTakeoverLoss !== undefined || comparer.explainPendingFailover !== undefined;
  // Risk 2: the recipe does not say whether a server keeps its writes over a restart. This only counts if the user has
  // not asked for the start.
  const isImpliedWithUnknownDisk = isImplied && comparer.isPersistenceUnknown === true;
  // Risk 3: a server starts empty, or a restart drops what it only has in memory. This cannot happen to a node that is
  // only resumed or reconnected.
  const mayStartWithoutData =
    comparer.explainEmptyStart !== undefined || (action === 'restart' && comparer.findUnsavedData !== undefined);
  const canLoseWrites = ({ keepsMemory }: (typeof returningNodes)[number]) =>
    mayPromoteStaleNode || isImpliedWithUnknownDisk || (!keepsMemory && mayStartWithoutData);
  if (!returningNodes.some(canLoseWrites)) return;
  await guardDirectChange(deps, { lab, found: resources, comparer }, howToForce, ({ databases }) =>
    databases.flatMap((database) =>
      returningNodes.map((returningNode): GuardedChange => ({ kind: 'start', database, ...returningNode })),
    ),
  );
}

/**
 * Checks for data loss before nodes are shut down, since users expect a clean shutdown to keep their data.
 * @param nodeNames the nodes to stop; by default all nodes of the lab
 * @param zone the zone by which the user has named the nodes
 * @throws LabError 'input/invalid' if some writes exist only in the memory of these nodes
 */
export async function guardStop(
  deps: GuardDeps,
  lab: string,
  nodeNames?: readonly string[],
  zone?: string,
): Promise<void> {
  const resources = await deps.labs.requireResources(lab);
  const comparer = await findReplicaComparer(deps, lab, resources);
  if (comparer === null) return;
  // `findTakeoverLoss` exists if a failover manager may promote a stale node when the nodes start again. Not every
  // engine can read that manager's state from a stopped virtual machine, so check now whether the next start would be
  // safe.
  const checksNextStart =
    comparer.findTakeoverLoss !== undefined && usesVirtualMachines(readRequestOrGuess(lab, resources));
  // These methods exist if a server can start empty, or can have data that it has not saved.
  const mayHaveMemoryOnlyData = comparer.explainEmptyStart !== undefined || comparer.findUnsavedData !== undefined;
  if (!checksNextStart && !mayHaveMemoryOnlyData) return;
  const stoppingNodes = resources.nodes
    .filter(({ node, state }) => isTargeted(node, nodeNames) && (state === 'running' || state === 'paused'))
    .map(({ node }) => node);
  if (stoppingNodes.length === 0) return;
  await guardDirectChange(
    deps,
    { lab, found: resources, comparer },
    formatForceCommand(lab, 'stop', nodeNames, zone),
    ({ databases }) =>
      databases.flatMap((database): readonly GuardedChange[] => {
        const stopsPrimary = database.replicas.some(
          ({ node, leads, answers }) => answers && leads && stoppingNodes.includes(node),
        );
        // At the next start, the failover manager can reach the replicas that do not respond now, and may promote one
        // although it has missed writes. The change `reunite` has the guard check what that would lose.
        const unresponsive = checksNextStart && stopsPrimary ? database.replicas.filter(({ answers }) => !answers) : [];
        return [
          { kind: 'stop', database, nodes: stoppingNodes },
          ...unresponsive.map(({ node }): GuardedChange => ({ kind: 'reunite', database, node })),
        ];
      }),
  );
}

/** Formats the command that performs the action despite the guard, for the fix of a refusal. */
function formatForceCommand(lab: string, action: NodeAction, nodeNames: readonly string[] = [], zone?: string): string {
  const target = zone ?? (nodeNames.length === 1 ? nodeNames : []);
  return `\`${['quorate', action, lab, target, '--force'].flat().join(' ')}\` in a shell`;
}

/** Whether a command applies to a node. Without a list of names, it applies to all. */
const isTargeted = (node: string, nodeNames: readonly string[] | undefined): boolean =>
  nodeNames?.includes(node) ?? true;

/**
 * Whether the action brings this node back, given its current state.
 * @param isWholeLab whether the action applies to the whole lab. Starting a whole lab also resumes its paused nodes
 */
function comesBack(node: FoundNode, action: ReturnAction, isWholeLab: boolean): boolean {
  const { state } = node;
  if (action === 'reconnect') return state === 'running' && isNodeDisconnected(node);
  if (state === 'paused') return action === 'resume' || (action === 'start' && isWholeLab);
  if (state === 'stopped') return action !== 'resume';
  return state === 'running' && action === 'restart';
}
