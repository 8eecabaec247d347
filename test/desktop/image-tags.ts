import { join } from 'node:path';
import { createRecipeStore } from '../../electron/backend/all-recipes.ts';
import { Images } from '../../electron/engines/images/images.ts';
import { listPrebuiltImages } from '../../electron/core/recipes/node-images.ts';
import { FakeEngine } from '../fakes/engines/fake-engine.ts';

/**
 * Returns the tags of all node images that the Quorate installation in `folder` would build, and the versions of its
 * shipped recipes. Both are hashes of the source files, so two installations with the same result have the same files.
 */
export async function imageTags(folder: string): Promise<readonly string[]> {
  const resources = join(folder, 'resources');
  const recipes = createRecipeStore({
    shippedFolder: join(resources, 'recipes'),
    stateFolder: join(folder, 'no-state'),
  });
  const images = new Images({
    engine: new FakeEngine(),
    imagesFolder: join(resources, 'images'),
    externalSources: recipes.images,
  });
  const names = [...listPrebuiltImages(recipes, true), ...recipes.images.listCurrentNames()];
  const versions = recipes.values().flatMap(({ version }) => version ?? []);
  return [...(await Promise.all(names.map((name) => images.tag(name)))), ...versions];
}
