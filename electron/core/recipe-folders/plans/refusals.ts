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

export type Removal = Lab & Leaving;

const refusal = (message: string, fix: string) => new LabError('input/invalid', message, { field: 'node', fix });

/** @throws LabError 'input/invalid' if a new lab is too small for a cluster */
export function checkSize({ title, nodes: { min } }: RecipeFile, request: LabRequest): void {
  if (forms(request) && request.nodes < min)
    throw new LabError('input/invalid', `${title} needs at least ${min} nodes.`, { field: 'nodes' });
}

/** @throws LabError 'input/invalid' if the lab is not finished */
export function refuseUnfinished(lab: Lab, node: string): void {
  const view = viewOf(lab);
  const open = view.nodes.find(
    ({ name, state, unfinished }) => name !== node && (state === 'created' || unfinished === true),
  );
  if (open !== undefined)
    throw refusal(
      `${open.name} has not finished joining.`,
      `Complete it first: ${quoted(view.name, { do: 'finish' })}`,
    );
}

/** @throws LabError 'input/invalid' if the cluster could not go on without the node. `force` does not change that */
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

/** Whether the node is the only one that takes the writes of a database without votes. */
export const isOnlyPrimary = (database: DatabaseView, node: string): boolean =>
  !hasVotes(database) && tallyOf(database).leader === node;

function refuseEndOfWrites(file: RecipeFile, { node, request, isReplaced }: Removal, database: DatabaseView): void {
  const { short, needsFollowers } = database;
  const { theActive, backup } = copyWords(database);
  const isPrimary = isOnlyPrimary(database, node);
  const [heir] = heirsIn(database);
  if (isPrimary && heir === undefined)
    throw refusal(`${node} is ${theActive} of ${short}, and no ${backup} can take over.`, `Repair a ${backup} first.`);
  if (isPrimary && (file.leave.length === 0 || database.promotedBy === undefined)) {
    const promote = file.databases.find(({ id }) => id === database.id)?.promote ?? null;
    const how = promote === null ? '.' : `: ${quoted(request.name, actionRemedy(promote, heir))}`;
    throw refusal(`${node} is ${theActive} of ${short}.`, `Promote a ${backup} first${how}`);
  }
  // Its successor confirms the writes again.
  if (isReplaced && !isPrimary) return;
  const confirming = inSync(database).map((one) => one.node);
  if ((isPrimary || confirming.includes(node)) && confirming.length <= (needsFollowers?.count ?? 0))
    throw refusal(
      `Without ${node}, ${short} would have too few ${backup}s, so clients could no longer write.`,
      'Add a node first.',
    );
}

/**
 * The node that forms a cluster again decides what all others keep.
 * @throws LabError 'input/invalid' unless it has the newest copy, or with `force`
 */
export function refuseOlderCopy({ id }: FileAction, asked: ActionRequest): void {
  const node = asked.node ?? '';
  const losses = viewOf(asked)
    .databases.filter(hasVotes)
    .flatMap((database) => {
      const { short, replicas } = database;
      if (tallyOf(database).state === 'quorum')
        return [
          { what: `${short} has a quorum, so ${node} would begin a second cluster`, instead: 'Let it join that one.' },
        ];
      const own = replicaOn(database, node)?.index ?? null;
      return replicas.flatMap(({ node: other, kind, index }) => {
        if (other === node || kind === 'none' || (own !== null && index !== null && index <= own)) return [];
        return own === null || index === null
          ? {
              what: `It is not known whether ${other} has writes that ${node} lacks`,
              instead: 'Start all nodes first.',
            }
          : {
              what: `${other} is at index ${index} of ${short}, and ${node} only at ${own}`,
              instead: 'Use the node with the highest index.',
            };
      });
    });
  acceptLosses(losses, consentTo(id, asked), null);
}
