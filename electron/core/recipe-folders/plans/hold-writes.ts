import { commandsStep } from '../../recipes/commands.ts';
import type { ActionRequest } from '../../recipes/lab.ts';
import { requireView } from '../../recipes/lab-objects.ts';
import { findReplica } from '../../recipes/manual-promotion.ts';
import type { ManualFailover } from '../../recipes/recipe.ts';
import type { Step } from '../../steps/step.ts';
import { getMainDatabase, type RecipeFile } from '../format/recipe-file.ts';
import { scriptCommand } from '../run-script.ts';
import { findMainDatabaseView } from './members.ts';

/**
 * A *hold* keeps an old primary from acknowledging writes. Returns a function that builds the commands which begin and
 * end a hold on a node. Undefined if the recipe lacks the scripts `holdWrites` and `releaseWrites`.
 */
export function getWriteHold(recipeFile: RecipeFile): ManualFailover['buildWriteBlockCommands'] {
  const { holdWrites, releaseWrites, user } = getMainDatabase(recipeFile);
  if (holdWrites === null || releaseWrites === null) return undefined;
  return (node) => ({
    block: [scriptCommand(node, holdWrites, user)],
    unblock: [scriptCommand(node, releaseWrites, user)],
  });
}

/**
 * Whether the recipe has manual failover but cannot stop the old primary from accepting writes. A recipe with a
 * failover manager needs no such hold, since the manager demotes the old primary.
 */
export function isWriteHoldMissing(recipeFile: RecipeFile): boolean {
  const hasManualFailover = getMainDatabase(recipeFile).promote !== null;
  return hasManualFailover && getWriteHold(recipeFile) === undefined;
}

/** The caution shown before an old primary whose writes cannot be held is made to follow the new one. */
export const formatStopClientsCaution = (node: string): string =>
  `Stop all clients first. The recipe has no \`holdWrites\`, so a write that reaches ${node} after the comparison is erased.`;

/**
 * Holds the writes of an old primary during the steps that compare and erase its replica, so that no write arrives
 * between the comparison and the erasure.
 */
export function withWritesHeld(
  recipeFile: RecipeFile,
  request: ActionRequest,
  steps: readonly Step[],
): readonly Step[] {
  const node = request.node ?? '';
  const replica = findReplica(findMainDatabaseView(recipeFile, requireView(request)), node);
  const acceptsWrites = replica?.answers === true && replica.leads === true;
  const commands = acceptsWrites ? getWriteHold(recipeFile)?.(node) : undefined;
  if (commands === undefined) return steps;
  const { block, unblock } = commands;
  return [
    commandsStep('hold-writes', `Hold writes on ${node}`, [block], { undo: unblock, undoesWithoutAsking: true }),
    ...steps,
    commandsStep('release-writes', `End the hold on ${node}`, [unblock]),
  ];
}
