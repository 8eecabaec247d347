import type { RecipeNeed } from '../../shared/model/recipe-need.ts';
import { describeHostPrivileges } from '../../shared/text/host-privileges.ts';
import type { BackendClient } from '../../shared/rpc/client.ts';
import type { ConfirmationDialogs } from './questions.svelte.ts';
import type { BackendStores } from './stores.svelte.ts';
import { words } from './words.ts';

/** The parts of the shell that the question uses. */
interface ShellParts {
  readonly client: Pick<BackendClient, 'call'>;
  readonly questions: ConfirmationDialogs;
  readonly stores: BackendStores;
}

/**
 * Asks whether a built-in recipe may have its need, and has the backend remember a yes.
 * @returns whether the user has allowed it
 */
export async function askToAllowNeed(shell: ShellParts, recipeNeed: RecipeNeed): Promise<boolean> {
  const text = words.needConsent;
  const recipe = shell.stores.recipe(recipeNeed.recipe);
  const title = recipe?.title ?? recipeNeed.recipe;
  const isAllowed = await shell.questions.confirm({
    title: text.question(title),
    lead: text.risk,
    affectedObjects: [
      [text.privilege, recipe === undefined ? recipeNeed.need : describeHostPrivileges(recipe).join('\n')],
      [text.alternative, text.virtualMachines],
    ],
    note: text.remembered(title),
    cancelTitle: words.common.cancel,
    confirmTitle: text.allow,
    isDangerous: true,
  });
  if (isAllowed) await shell.client.call('recipe.allow', recipeNeed);
  return isAllowed;
}
