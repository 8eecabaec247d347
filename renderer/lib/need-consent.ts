import { openNetworkKey } from '../../shared/model/open-network.ts';
import { findNeededPrivilege } from '../../shared/model/needed-privilege.ts';
import type { RecipeNeed } from '../../shared/model/recipe-need.ts';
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
 * Asks whether a lab, or all labs of a recipe, may have a privilege beyond the lab, and tells the backend a yes.
 * @returns whether the user has allowed it
 */
export async function askToAllowNeed(shell: ShellParts, recipeNeed: RecipeNeed): Promise<boolean> {
  const text = words.needConsent;
  const recipe = shell.stores.recipe(recipeNeed.recipe);
  const title = recipe?.title ?? recipeNeed.recipe;
  const { need, lab } = recipeNeed;
  const isNetwork = need === openNetworkKey;
  const isAllowed = await shell.questions.confirm({
    title: isNetwork ? text.networkQuestion(lab ?? title) : text.question(lab ?? title),
    lead: isNetwork ? text.networkRisk : text.risk,
    affectedObjects: [
      [text.privilege, `${findNeededPrivilege(recipe, need)?.text ?? need}.`],
      [text.alternative, isNetwork ? text.packages : text.virtualMachines],
    ],
    note: lab === undefined ? text.remembered(title) : text.oneLab,
    cancelTitle: words.common.cancel,
    confirmTitle: text.allow,
    isDangerous: true,
  });
  if (isAllowed) await shell.client.call('recipe.allow', recipeNeed);
  return isAllowed;
}
