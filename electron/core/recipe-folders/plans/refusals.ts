import { LabError } from '../../../../shared/errors.ts';
import { hasElections } from '../../../../shared/model/replication.ts';
import type { DatabaseView } from '../../../../shared/model/database.ts';
import type { LabRequest } from '../../../../shared/model/request.ts';
import { listReplicatingStandbys } from '../../../../shared/verdict/activity.ts';
import { getRolePhrases } from '../../../../shared/verdict/role-phrases.ts';
import { getTally } from '../../../../shared/verdict/quorum.ts';
import { actionRemedy, quoteRemedy } from '../../../../shared/verdict/remedy.ts';
import { refuseRemovalThatLosesQuorum } from '../../recipes/database-health.ts';
import { requireView } from '../../recipes/lab-objects.ts';
import type { ActionRequest, LabContext } from '../../recipes/lab.ts';
import type { FileAction, RecipeFile } from '../format/recipe-file.ts';
import { listFollowersNewestFirst, getStepMembers } from './members.ts';
import { requireConsentForLosses } from '../../recipes/guard/accept.ts';
import { getActionConsent } from '../../recipes/losses.ts';
import { findReplica } from '../../recipes/manual-promotion.ts';
import type { RemovalRequest } from '../../recipes/lab.ts';
import { shouldFormCluster } from '../../recipes/by-hand.ts';

/** A lab together with the node that is to be removed from it. */
export type MemberRemoval = LabContext & RemovalRequest;

const createRefusal = (message: string, fix: string) => new LabError('input/invalid', message, { field: 'node', fix });

/**
 * Checks the size of a new lab from a recipe folder.
 * @throws LabError 'input/invalid' if it is too small for a cluster
 */
export function checkMinimumClusterSize({ title, nodes: { min } }: RecipeFile, request: LabRequest): void {
  if (shouldFormCluster(request) && request.nodes < min)
    throw new LabError('input/invalid', `${title} needs at least ${min} nodes.`, { field: 'nodes' });
}

/** Refuses to add `node` while another node has not finished joining. @throws LabError 'input/invalid' */
export function refuseWhileNodeUnfinished(lab: LabContext, node: string): void {
  const view = requireView(lab);
  const unfinishedNode = view.nodes.find(
    ({ name, state, unfinished }) => name !== node && (state === 'created' || unfinished === true),
  );
  if (unfinishedNode !== undefined)
    throw createRefusal(
      `${unfinishedNode.name} has not finished joining.`,
      `Complete it first: ${quoteRemedy(view.name, { do: 'finish' })}`,
    );
}

/**
 * Refuses the removal of a node if the cluster could not continue without it. `force` does not override this.
 * @throws LabError 'input/invalid'
 */
export function refuseUnsafeRemoval(recipeFile: RecipeFile, removal: MemberRemoval): void {
  const { node, request } = removal;
  const view = requireView(removal);
  const { allNodes: members } = getStepMembers(recipeFile, view);
  if (members.every((one) => one === node))
    throw createRefusal(`${node} is the only member.`, `Destroy ${request.name} instead.`);
  const fallsBelowMinimum =
    members.includes(node) && members.length <= recipeFile.nodes.min && removal.isReplaced !== true;
  if (fallsBelowMinimum && shouldFormCluster(request))
    throw createRefusal(`${recipeFile.title} needs at least ${recipeFile.nodes.min} nodes.`, 'Add a node first.');
  const votingDatabaseIds = view.databases.filter(hasElections).map(({ id }) => id);
  refuseRemovalThatLosesQuorum(view, node, votingDatabaseIds);
  for (const database of view.databases)
    if (!hasElections(database)) refuseRemovalThatStopsWrites(recipeFile, removal, database);
}

/** Whether the node is the single primary of a database without voting. */
export const isOnlyPrimary = (database: DatabaseView, node: string): boolean =>
  !hasElections(database) && getTally(database).leader === node;

/** Refuses a removal after which a database without voting would accept no writes: no primary, or too few standbys. */
function refuseRemovalThatStopsWrites(
  recipeFile: RecipeFile,
  { node, request, isReplaced }: MemberRemoval,
  database: DatabaseView,
): void {
  const { short: databaseTitle, needsFollowers } = database;
  const { thePrimary, backupNoun: standbyNoun } = getRolePhrases(database);
  const isPrimary = isOnlyPrimary(database, node);
  const [candidate] = listFollowersNewestFirst(database);
  if (isPrimary && candidate === undefined)
    throw createRefusal(
      `${node} is ${thePrimary} of ${databaseTitle}, and no ${standbyNoun} can take over.`,
      `Repair a ${standbyNoun} first.`,
    );
  // Only the recipe's `leave` steps can make a failover manager switch over before the removal.
  const hasFailoverManager = database.promotedBy !== undefined;
  const canSwitchOver = recipeFile.leave.length > 0 && hasFailoverManager;
  if (isPrimary && !canSwitchOver) {
    const promoteActionId = recipeFile.databases.find(({ id }) => id === database.id)?.promote ?? null;
    const commandSuffix =
      promoteActionId === null ? '.' : `: ${quoteRemedy(request.name, actionRemedy(promoteActionId, candidate))}`;
    throw createRefusal(
      `${node} is ${thePrimary} of ${databaseTitle}.`,
      `Promote a ${standbyNoun} first${commandSuffix}`,
    );
  }
  // Replacing a standby does not reduce the number of standbys.
  if (isReplaced && !isPrimary) return;
  const acknowledgingStandbys = listReplicatingStandbys(database).map((one) => one.node);
  // Removing the primary also costs a standby, because one is promoted.
  const losesStandby = isPrimary || acknowledgingStandbys.includes(node);
  const requiredStandbyCount = needsFollowers?.count ?? 0;
  if (losesStandby && acknowledgingStandbys.length <= requiredStandbyCount)
    throw createRefusal(
      `Without ${node}, ${databaseTitle} would have too few ${standbyNoun}s, so clients could no longer write.`,
      'Add a node first.',
    );
}

/**
 * Refuses to form the cluster again from a node that may not have the newest data, because all other nodes would then
 * adopt its data.
 * @throws LabError 'input/invalid' if writes could be lost, unless `force` is set
 */
export function refuseStaleBootstrap({ id }: FileAction, request: ActionRequest): void {
  const node = request.node ?? '';
  const losses = requireView(request)
    .databases.filter(hasElections)
    .flatMap((database) => listBootstrapLosses(database, node));
  requireConsentForLosses(losses, getActionConsent(id, request), /* instead */ null);
}

/**
 * Lists how writes of one database could be lost if its cluster were formed again from `node`: the cluster still has a
 * quorum, another replica has a higher log index, or an index is unknown.
 */
function listBootstrapLosses(database: DatabaseView, node: string) {
  const { short: databaseTitle, replicas } = database;
  if (getTally(database).state === 'quorum')
    return [
      {
        description: `${databaseTitle} has a quorum, so ${node} would begin a second cluster`,
        advice: 'Let it join that one.',
      },
    ];
  const nodeIndex = findReplica(database, node)?.index ?? null;
  return replicas.flatMap(({ node: other, kind, index: otherIndex }) => {
    const isKnownNotNewer = nodeIndex !== null && otherIndex !== null && otherIndex <= nodeIndex;
    if (other === node || kind === 'none' || isKnownNotNewer) return [];
    return nodeIndex === null || otherIndex === null
      ? {
          description: `It is not known whether ${other} has writes that ${node} lacks`,
          advice: 'Start all nodes first.',
        }
      : {
          description: `${other} is at index ${otherIndex} of ${databaseTitle}, and ${node} only at ${nodeIndex}`,
          advice: 'Use the node with the highest index.',
        };
  });
}
