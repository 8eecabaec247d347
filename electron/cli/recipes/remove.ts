import { print, type Cli } from '../cli.ts';

/**
 * Runs `quorate recipe remove`: removes a recipe that the user added from the list of recipes.
 * @throws LabError 'input/unknown' | 'input/invalid'
 */
export async function removeRecipe(cli: Cli, name: string): Promise<void> {
  await cli.client.call('recipe.remove', { name });
  print(cli, 'removed', { removed: name }, () => [`Removed the recipe ${name}. Its labs and snapshots keep working.`]);
}
