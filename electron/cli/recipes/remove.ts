import { printResult, type CliContext } from '../cli.ts';

/**
 * Runs `quorate recipe remove`: removes a recipe that the user added from the list of recipes.
 * @throws LabError 'input/unknown' | 'input/invalid'
 */
export async function removeRecipe(cli: CliContext, name: string): Promise<void> {
  await cli.client.call('recipe.remove', { name });
  printResult(cli, 'removed', { removed: name }, () => [
    `Removed the recipe ${name}. Its labs and snapshots keep working.`,
  ]);
}
