import { recipes } from '../../electron/products/index.ts';
import type { BackendClient } from '../../shared/rpc/client.ts';

const listNeeds = (recipe: string) => recipes.get(recipe)?.info.privileges.flatMap(({ need }) => need ?? []) ?? [];

/** Returns the arguments with which a command may deploy a recipe with any settings. */
export const listAllowArguments = (recipe: string): readonly string[] =>
  listNeeds(recipe).flatMap((need) => ['--allow', need]);

/** Lets a backend deploy every built-in recipe with any settings. It needs no engine. */
export async function allowAllNeeds(client: Pick<BackendClient, 'call'>): Promise<void> {
  for (const recipe of recipes.keys())
    for (const need of listNeeds(recipe)) await client.call('recipe.allow', { recipe, need });
}
