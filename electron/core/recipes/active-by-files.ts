import { LabError } from '../../../shared/errors.ts';
import type { NodeAccess } from '../../engines/node-access.ts';
import type { Recipe } from './recipe.ts';

/**
 * The ids of the databases in which the files of a node make it take writes when it starts. Null if they cannot be
 * read.
 */
export async function activeByFiles(
  engine: Pick<NodeAccess, 'copyFrom'>,
  recipe: Pick<Recipe, 'startsActive'>,
  id: string,
): Promise<readonly string[] | null> {
  const file = async (path: string) => {
    const bytes = await engine.copyFrom(id, path);
    return bytes === null ? null : new TextDecoder().decode(bytes);
  };
  try {
    return (await recipe.startsActive?.(file)) ?? [];
  } catch (error) {
    if (!(error instanceof LabError)) throw error;
    return null;
  }
}
