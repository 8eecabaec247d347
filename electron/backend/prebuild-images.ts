import type { Catalogue } from '../core/recipes/catalogue.ts';
import { buildImagesInOrder, listPrebuiltImages } from '../core/recipes/node-images.ts';
import type { Images } from '../engines/images/images.ts';
import type { EngineTargets } from '../engines/routing/engine-targets.ts';

/** The services that {@link prebuildAppImages} uses. */
export interface PrebuildDeps {
  readonly targets: EngineTargets;
  readonly images: Images;
  readonly recipes: Catalogue;
}

/**
 * Builds missing node images in the background of the app, so that the first deploy is faster. It builds them only if
 * `npm start` has set `QUORATE_MAKE_IMAGES`, and waits for an engine first.
 * A failed build does not reject the promise, because `images` stores the error for display. Only the signal does.
 */
export async function prebuildAppImages({ targets, images, recipes }: PrebuildDeps, signal: AbortSignal) {
  if (process.env['QUORATE_MAKE_IMAGES'] !== 'yes') return;
  await targets.whenReady(signal);
  await buildImagesInOrder(
    listPrebuiltImages(recipes),
    // The empty callback discards the build's output.
    (name) => images.prebuild(name, () => {}, signal),
    signal,
  );
}
