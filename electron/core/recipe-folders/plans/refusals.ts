import { LabError } from '../../../../shared/errors.ts';
import { hasVotes, type DatabaseView } from '../../../../shared/model/database.ts';
import type { LabRequest } from '../../../../shared/model/request.ts';
import { inSync } from '../../../../shared/verdict/activity.ts';
import { copyWords } from '../../../../shared/verdict/copy-words.ts';
import { tallyOf } from '../../../../shared/verdict/quorum.ts';
import { actionRemedy, quoted } from '../../../../shared/verdict/remedy.ts';
import { refuseQuorumLoss } from '../../recipes/database-health.ts';
import { viewOf } from '../../recipes/lab-objects.ts';
import type { ActionRequest, Lab } from '../../recipes/lab.ts';
import type { FileAction, RecipeFile } from '../format/recipe-file.ts';
import { heirsIn, membersIn } from './members.ts';
import { forms } from './nodes.ts';
import { acceptLosses } from '../../recipes/guard/accept.ts';
import { consentTo } from '../../recipes/losses.ts';
import { replicaOn } from '../../recipes/promote-by-hand.ts';
import type { Leaving } from '../../recipes/lab.ts';

/** A lab together with the node that is to be removed from it. */
export type Removal = Lab & Leaving;

const refusal = (message: string, fix: string) => new LabError('input/invalid', message, { field: 'node', fix });

/**
 * Checks the size of a new lab from a recipe folder.
 * @throws LabError 'input/invalid' if it is too small for a cluster
 */
export function checkSize({ title, nodes: { min } }: RecipeFile, request: LabRequest): void {
  if (forms(request) && request.nodes < min)
    throw new LabError('input/invalid', `${title} needs at least ${min} nodes.`, { field: 'nodes' });
}

/** Refuses to add `node` while another node has not finished joining. @throws LabError 'input/invalid' */
export function refuseUnfinished(lab: Lab, node: string): void {
  const view = viewOf(lab);
  const unfinishedNode = view.nodes.find(
    ({ name, state, unfinished }) => name !== node && (state === 'created' || unfinished === true),
  );
  if (unfinishedNode !== undefined)
    throw refusal(
      `${unfinishedNode.name} has not finished joining.`,
      `Complete it first: ${quoted(view.name, { do: 'finish' })}`,
    );
}

/**
 * Refuses the removal of a node if the cluster could not continue without it, even with `force`.
 * @throws LabError 'input/invalid'
 */
export function refuseRemoval(file: RecipeFile, lab: Removal): void {
  const { node, request } = lab;
  const view = viewOf(lab);
  const { all } = membersIn(file, view);
  if (all.every((one) => one === node))
    throw refusal(`${node} is the only member.`, `Destroy ${request.name} instead.`);
  if (all.includes(node) && all.length <= file.nodes.min && forms(request) && lab.isReplaced !== true)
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
  !hasVotes(database) && tallyOf(database).leader === node;

/** Refuses a removal after which a database without voting would accept no writes: no primary, or too few standbys. */
function refuseEndOfWrites(file: RecipeFile, { node, request, isReplaced }: Removal, database: DatabaseView): void {
  const { short, needsFollowers } = database;
  const { theActive, backup } = copyWords(database);
  const isPrimary = isOnlyPrimary(database, node);
  const [candidate] = heirsIn(database);
  if (isPrimary && candidate === undefined)
    throw refusal(`${node} is ${theActive} of ${short}, and no ${backup} can take over.`, `Repair a ${backup} first.`);
  if (isPrimary && (file.leave.length === 0 || database.promotedBy === undefined)) {
    const promote = file.databases.find(({ id }) => id === database.id)?.promote ?? null;
    const how = promote === null ? '.' : `: ${quoted(request.name, actionRemedy(promote, candidate))}`;
    throw refusal(`${node} is ${theActive} of ${short}.`, `Promote a ${backup} first${how}`);
  }
  // A replaced standby does not reduce the count, since its successor will acknowledge writes again.
  if (isReplaced && !isPrimary) return;
  const acknowledging = inSync(database).map((one) => one.node);
  if ((isPrimary || acknowledging.includes(node)) && acknowledging.length <= (needsFollowers?.count ?? 0))
    throw refusal(
      `Without ${node}, ${short} would have too few ${backup}s, so clients could no longer write.`,
      'Add a node first.',
    );
}

/**
 * Refuses to form the cluster again from a node that may not have the newest data, because all other nodes would then
 * adopt its data.
 * @throws LabError 'input/invalid' unless it has the newest replica, or `force` is set
 */
export function refuseOlderCopy({ id }: FileAction, request: ActionRequest): void {
  const node = request.node ?? '';
  const losses = viewOf(request)
    .databases.filter(hasVotes)
    .flatMap((database) => {
      const { short, replicas } = database;
      if (tallyOf(database).state === 'quorum')
        return [
          { what: `${short} has a quorum, so ${node} would begin a second cluster`, instead: 'Let it join that one.' },
        ];
      const nodeIndex = replicaOn(database, node)?.index ?? null;
      return replicas.flatMap(({ node: other, kind, index }) => {
        if (other === node || kind === 'none' || (nodeIndex !== null && index !== null && index <= nodeIndex))
          return [];
        return nodeIndex === null || index === null
          ? {
              what: `It is not known whether ${other} has writes that ${node} lacks`,
              instead: 'Start all nodes first.',
            }
          : {
              what: `${other} is at index ${index} of ${short}, and ${node} only at ${nodeIndex}`,
              instead: 'Use the node with the highest index.',
            };
      });
    });
  acceptLosses(losses, consentTo(id, request), null);
}
