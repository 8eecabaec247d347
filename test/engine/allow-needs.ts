import { recipes } from '../../electron/products/index.ts';
import type { BackendClient } from '../../shared/rpc/client.ts';

/** Returns the arguments with which a command may deploy a recipe: `--allow NEED` if it has a `needToAllow`. */
export function listAllowArguments(recipe: string): readonly string[] {
  const need = recipes.get(recipe)?.needToAllow;
  return need === undefined ? [] : ['--allow', need];
}

/** Lets a backend deploy every built-in recipe. It needs no engine. */
export async function allowAllNeeds(client: Pick<BackendClient, 'call'>): Promise<void> {
  for (const [recipe, { needToAllow: need }] of recipes)
    if (need !== undefined) await client.call('recipe.allow', { recipe, need });
}
