import { commandsStep } from '../../recipes/commands.ts';
import type { ActionRequest } from '../../recipes/lab.ts';
import { viewOf } from '../../recipes/lab-objects.ts';
import { replicaOn } from '../../recipes/promote-by-hand.ts';
import type { ByHand } from '../../recipes/recipe.ts';
import type { Step } from '../../steps/step.ts';
import { mainDatabase, type RecipeFile } from '../format/recipe-file.ts';
import { scriptOn } from '../run-script.ts';
import { mainIn } from './members.ts';

/**
 * Returns a function that gives the recipe's `holdWrites` and `releaseWrites` scripts as commands for a node, or
 * undefined if the recipe has none.
 */
export function holdOf(file: RecipeFile): ByHand['holdWrites'] {
  const { holdWrites, releaseWrites, user } = mainDatabase(file);
  if (holdWrites === null || releaseWrites === null) return undefined;
  return (node) => ({ hold: [scriptOn(node, holdWrites, user)], release: [scriptOn(node, releaseWrites, user)] });
}

/**
 * Whether the recipe has manual failover but cannot stop the old primary from accepting writes. With a failover manager
 * that is not needed, since the manager demotes it.
 */
export const lacksHold = (file: RecipeFile): boolean =>
  mainDatabase(file).promote !== null && holdOf(file) === undefined;

/** The caution shown before an old primary whose writes cannot be held is made to follow the new one. */
export const stopClientsFirst = (node: string): string =>
  `Stop all clients first. The recipe has no \`holdWrites\`, so a write that reaches ${node} after the comparison is erased.`;

/**
 * Wraps the steps that compare and erase the replica of an old primary in a hold on its writes, so that no write
 * arrives between the comparison and the erasure.
 */
export function whileHeld(file: RecipeFile, request: ActionRequest, steps: readonly Step[]): readonly Step[] {
  const node = request.node ?? '';
  const replica = replicaOn(mainIn(file, viewOf(request)), node);
  const commands = replica?.answers === true && replica.leads === true ? holdOf(file)?.(node) : undefined;
  if (commands === undefined) return steps;
  const { hold, release } = commands;
  return [
    commandsStep('hold-writes', `Hold writes on ${node}`, [hold], { undo: release, undoAtOnce: true }),
    ...steps,
    commandsStep('release-writes', `End the hold on ${node}`, [release]),
  ];
}
