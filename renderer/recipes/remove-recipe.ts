import type { RecipeCard } from '../../shared/model/recipe-card.ts';
import type { Shell } from '../lib/shell.svelte.ts';
import { words } from '../lib/words.ts';

/** After confirmation, removes one of the user's own recipes from the list of recipes. */
export async function confirmAndRemoveRecipe(shell: Shell, { kind: name, title }: RecipeCard): Promise<void> {
  const labsOfRecipe = (shell.stores.labs ?? []).filter(({ recipe }) => recipe === name).map((lab) => lab.name);
  const isConfirmed = await shell.questions.confirm({
    title: words.recipe.removeQuestion(title),
    lead: words.recipe.removeExplanation,
    ...(labsOfRecipe.length === 0 ? {} : { note: words.recipe.labsKeepWorking(labsOfRecipe) }),
    cancelTitle: words.common.cancel,
    confirmTitle: words.recipe.removeButton(name),
    isDangerous: true,
  });
  if (isConfirmed) await shell.awaitOrShowError(shell.client.call('recipe.remove', { name }));
}
