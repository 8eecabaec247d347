import { commandsStep, nodeCommand } from '../../recipes/commands.ts';
import type { ActionRequest } from '../../recipes/lab.ts';
import { requireView } from '../../recipes/lab-objects.ts';
import { findReplica } from '../../recipes/manual-promotion.ts';
import type { ManualFailover } from '../../recipes/recipe.ts';
import type { NodeCommand, Step } from '../../steps/step.ts';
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
 * failover manager has no such scripts, since the manager usually demotes the old primary.
 */
export function isWriteHoldMissing(recipeFile: RecipeFile): boolean {
  const hasManualFailover = getMainDatabase(recipeFile).promote !== null;
  return hasManualFailover && getWriteHold(recipeFile) === undefined;
}

/** The caution shown before an old primary whose writes cannot be held is made to follow the new one. */
export const formatStopClientsCaution = (node: string): string =>
  `Stop all clients first. The recipe has no \`holdWrites\`, so this needs force while ${node} is a primary, and erases any write that still reaches it.`;

/** How long a server may take to give up its role after the steps of a rejoin. */
const demotionTimeoutSeconds = 60;

/**
 * Builds the command that waits until a node no longer reports itself as the primary. A rejoin's steps may return
 * earlier, and a hold that ended then would let in writes that are about to be erased.
 */
export function awaitDemotionCommand(recipeFile: RecipeFile, node: string): NodeCommand {
  // `sed` drops whatever the status script prints before its JSON object.
  const isDemoted = `node-status ${getMainDatabase(recipeFile).id} | sed -n '/^\\s*{/,$p' | jq -en 'input.role != "leader"' >/dev/null`;
  return nodeCommand(
    node,
    'timeout',
    String(demotionTimeoutSeconds),
    'sh',
    '-c',
    `until ${isDemoted}; do sleep 0.2; done`,
  );
}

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
    commandsStep('release-writes', `End the hold on ${node}`, [[awaitDemotionCommand(recipeFile, node), ...unblock]], {
      timeout: 2 * demotionTimeoutSeconds * 1000,
    }),
  ];
}
