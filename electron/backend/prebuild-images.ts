import type { Catalogue } from '../core/recipes/catalogue.ts';
import { buildImagesInOrder, listPrebuiltImages } from '../core/recipes/node-images.ts';
import type { Images } from '../engines/images/images.ts';
import type { EngineTargets } from '../engines/routing/engine-targets.ts';

/** The services that {@link prebuildAppImages} uses. */
export interface PrebuildDeps {
  readonly targets: Pick<EngineTargets, 'whenReady'>;
  readonly images: Pick<Images, 'prebuild'>;
  readonly recipes: Catalogue;
}

/**
 * Builds missing node images in the background of the app, so that the first deploy is faster. It waits for an
 * engine first. `QUORATE_MAKE_IMAGES` selects the images:
 * - `yes`, which `npm start` sets: those of all built-in recipes.
 * - `no`, which the tests set: none.
 * - Otherwise, as in an installed app: only the image of the first recipe, since all of them take gigabytes.
 *
 * A failed build does not reject the promise, because `images` stores the error for display. Only the signal does.
 */
export async function prebuildAppImages({ targets, images, recipes }: PrebuildDeps, signal: AbortSignal) {
  const setting = process.env['QUORATE_MAKE_IMAGES'];
  if (setting === 'no') return;
  await targets.whenReady(signal);
  await buildImagesInOrder(
    listPrebuiltImages(recipes).slice(0, setting === 'yes' ? undefined : 1),
    // The empty callback discards the build's output.
    (name) => images.prebuild(name, () => {}, signal),
    signal,
  );
}
