import { LabError } from '../../../../shared/errors.ts';
import { hasVotes, type DatabaseView } from '../../../../shared/model/database.ts';
import type { LabRequest } from '../../../../shared/model/request.ts';
import { listReplicatingBackups } from '../../../../shared/verdict/activity.ts';
import { getRolePhrases } from '../../../../shared/verdict/role-phrases.ts';
import { getTally } from '../../../../shared/verdict/quorum.ts';
import { actionRemedy, quoteRemedy } from '../../../../shared/verdict/remedy.ts';
import { refuseQuorumLoss } from '../../recipes/database-health.ts';
import { requireView } from '../../recipes/lab-objects.ts';
import type { ActionRequest, LabContext } from '../../recipes/lab.ts';
import type { FileAction, RecipeFile } from '../format/recipe-file.ts';
import { listFollowersByIndex, getStepMembers } from './members.ts';
import { shouldFormCluster } from './nodes.ts';
import { acceptLosses } from '../../recipes/guard/accept.ts';
import { getActionConsent } from '../../recipes/losses.ts';
import { findReplica } from '../../recipes/manual-promotion.ts';
import type { RemovalRequest } from '../../recipes/lab.ts';

/** A lab together with the node that is to be removed from it. */
export type MemberRemoval = LabContext & RemovalRequest;

const refusal = (message: string, fix: string) => new LabError('input/invalid', message, { field: 'node', fix });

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
    throw refusal(
      `${unfinishedNode.name} has not finished joining.`,
      `Complete it first: ${quoteRemedy(view.name, { do: 'finish' })}`,
    );
}

/**
 * Refuses the removal of a node if the cluster could not continue without it, even with `force`.
 * @throws LabError 'input/invalid'
 */
export function refuseUnsafeRemoval(file: RecipeFile, lab: MemberRemoval): void {
  const { node, request } = lab;
  const view = requireView(lab);
  const { all: members } = getStepMembers(file, view);
  if (members.every((one) => one === node))
    throw refusal(`${node} is the only member.`, `Destroy ${request.name} instead.`);
  const fallsBelowMinimum = members.includes(node) && members.length <= file.nodes.min && lab.isReplaced !== true;
  if (fallsBelowMinimum && shouldFormCluster(request))
    throw refusal(`${file.title} needs at least ${file.nodes.min} nodes.`, 'Add a node first.');
  refuseQuorumLoss(
    view,
    node,
    view.databases.flatMap((one) => (hasVotes(one) ? [one.id] : [])),
  );
  for (const database of view.databases) if (!hasVotes(database)) refuseEndOfWrites(file, lab, database);
}

/** Whether the node is the single primary of a database without voting. */
export const isOnlyPrimary = (database: DatabaseView, node: string): boolean =>
  !hasVotes(database) && getTally(database).leader === node;

/** Refuses a removal after which a database without voting would accept no writes: no primary, or too few standbys. */
function refuseEndOfWrites(
  file: RecipeFile,
  { node, request, isReplaced }: MemberRemoval,
  database: DatabaseView,
): void {
  const { short, needsFollowers } = database;
  const { theActive, backup } = getRolePhrases(database);
  const isPrimary = isOnlyPrimary(database, node);
  const [candidate] = listFollowersByIndex(database);
  if (isPrimary && candidate === undefined)
    throw refusal(`${node} is ${theActive} of ${short}, and no ${backup} can take over.`, `Repair a ${backup} first.`);
  // Only the recipe's `leave` steps can make a failover manager switch over before the removal.
  const canSwitchOver = file.leave.length > 0 && database.promotedBy !== undefined;
  if (isPrimary && !canSwitchOver) {
    const promote = file.databases.find(({ id }) => id === database.id)?.promote ?? null;
    const commandSuffix = promote === null ? '.' : `: ${quoteRemedy(request.name, actionRemedy(promote, candidate))}`;
    throw refusal(`${node} is ${theActive} of ${short}.`, `Promote a ${backup} first${commandSuffix}`);
  }
  // A replaced standby does not reduce the count, since its successor will acknowledge writes again.
  if (isReplaced && !isPrimary) return;
  const acknowledgingStandbys = listReplicatingBackups(database).map((one) => one.node);
  // Removing the primary also costs a standby, because one is promoted.
  const losesStandby = isPrimary || acknowledgingStandbys.includes(node);
  if (losesStandby && acknowledgingStandbys.length <= (needsFollowers?.count ?? 0))
    throw refusal(
      `Without ${node}, ${short} would have too few ${backup}s, so clients could no longer write.`,
      'Add a node first.',
    );
}

/**
 * Refuses to form the cluster again from a node that may not have the newest data, because all other nodes would then
 * adopt its data. It lists the possible losses, each with `description` would be lost and what to do `instead`: the
 * cluster still has a quorum, another replica has a higher log index, or an index is unknown.
 * @throws LabError 'input/invalid' if there is a possible loss, unless `force` is set
 */
export function refuseStaleBootstrap({ id }: FileAction, request: ActionRequest): void {
  const node = request.node ?? '';
  const losses = requireView(request)
    .databases.filter(hasVotes)
    .flatMap((database) => {
      const { short, replicas } = database;
      if (getTally(database).state === 'quorum')
        return [
          {
            description: `${short} has a quorum, so ${node} would begin a second cluster`,
            advice: 'Let it join that one.',
          },
        ];
      const nodeIndex = findReplica(database, node)?.index ?? null;
      return replicas.flatMap(({ node: other, kind, index }) => {
        const isKnownNotNewer = nodeIndex !== null && index !== null && index <= nodeIndex;
        if (other === node || kind === 'none' || isKnownNotNewer) return [];
        return nodeIndex === null || index === null
          ? {
              description: `It is not known whether ${other} has writes that ${node} lacks`,
              advice: 'Start all nodes first.',
            }
          : {
              description: `${other} is at index ${index} of ${short}, and ${node} only at ${nodeIndex}`,
              advice: 'Use the node with the highest index.',
            };
      });
    });
  acceptLosses(losses, getActionConsent(id, request), null);
}
