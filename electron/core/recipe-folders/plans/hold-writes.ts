import { commandsStep } from '../../recipes/commands.ts';
import type { ActionRequest } from '../../recipes/lab.ts';
import { viewOf } from '../../recipes/lab-objects.ts';
import { replicaOn } from '../../recipes/promote-by-hand.ts';
import type { ByHand } from '../../recipes/recipe.ts';
import type { Step } from '../../steps/step.ts';
import { mainDatabase, type RecipeFile } from '../format/recipe-file.ts';
import { scriptOn } from '../run-script.ts';
import { mainIn } from './members.ts';

/** The recipe's `holdWrites` and `releaseWrites` as commands. Undefined if it has none. */
export function holdOf(file: RecipeFile): ByHand['holdWrites'] {
  const { holdWrites, releaseWrites, user } = mainDatabase(file);
  if (holdWrites === null || releaseWrites === null) return undefined;
  return (node) => ({ hold: [scriptOn(node, holdWrites, user)], release: [scriptOn(node, releaseWrites, user)] });
}

/**
 * Whether a person promotes, and the recipe cannot stop the writes of the old primary. A manager demotes it by itself.
 */
export const lacksHold = (file: RecipeFile): boolean =>
  mainDatabase(file).promote !== null && holdOf(file) === undefined;

/** What users are told before such an old primary follows the new one. */
export const stopClientsFirst = (node: string): string =>
  `Stop all clients first. The recipe has no \`holdWrites\`, so a write that reaches ${node} after the comparison is erased.`;

/**
 * Puts a hold around the steps that compare and erase the copy of an old primary, so that no write arrives between
 * them.
 */
export function whileHeld(file: RecipeFile, asked: ActionRequest, steps: readonly Step[]): readonly Step[] {
  const node = asked.node ?? '';
  const own = replicaOn(mainIn(file, viewOf(asked)), node);
  const commands = own?.answers === true && own.leads === true ? holdOf(file)?.(node) : undefined;
  if (commands === undefined) return steps;
  const { hold, release } = commands;
  return [
    commandsStep('hold-writes', `Hold writes on ${node}`, [hold], { undo: release, undoAtOnce: true }),
    ...steps,
    commandsStep('release-writes', `End the hold on ${node}`, [release]),
  ];
}
