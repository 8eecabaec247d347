import type { NodeAccess } from '../../engines/node-access.ts';
import { tryRead } from '../../lib/try-read.ts';
import type { Recipe } from './recipe.ts';

/**
 * Reads a node's files to predict in which databases it will accept writes as soon as it starts. Returns the ids of
 * those databases, or null if the files cannot be read.
 */
export async function readDatabasesActiveOnStart(
  engine: Pick<NodeAccess, 'copyFrom'>,
  recipe: Pick<Recipe, 'listDatabasesStartingAsPrimary'>,
  containerId: string,
): Promise<readonly string[] | null> {
  const readFile = async (path: string) => {
    const bytes = await engine.copyFrom(containerId, path);
    return bytes === null ? null : new TextDecoder().decode(bytes);
  };
  if (recipe.listDatabasesStartingAsPrimary === undefined) return [];
  return (await tryRead(recipe.listDatabasesStartingAsPrimary(readFile))) ?? null;
}
