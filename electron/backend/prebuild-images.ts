import { findBlockingNote } from '../../shared/model/engine.ts';
import type { Catalogue } from '../core/recipes/catalogue.ts';
import { buildImagesInOrder, listPrebuiltImages } from '../core/recipes/node-images.ts';
import { sidecarImageName, type Images } from '../engines/images/images.ts';
import { runPreflight } from '../engines/images/run-preflight.ts';
import { lacksLinkChecks } from '../engines/preflight.ts';
import type { EngineTargets } from '../engines/routing/engine-targets.ts';
import { tryRead } from '../lib/try-read.ts';

/** The services that {@link prebuildAppImages} uses. */
export interface PrebuildDeps {
  readonly targets: Pick<EngineTargets, 'whenReady' | 'main' | 'getHealth'>;
  readonly images: Pick<Images, 'prebuild' | 'tag'>;
  readonly recipes: Catalogue;
}

/**
 * Builds missing node images in the background of the app, so that the first deploy is faster. It waits for an
 * engine first, and meanwhile runs its preflight check if that is due, so that Home shows a failure before the first
 * deploy. `QUORATE_MAKE_IMAGES` selects the images:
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
  if (findBlockingNote(targets.getHealth()) !== undefined) return;
  // The empty callback discards the build's output.
  const prebuild = (name: string) => images.prebuild(name, () => {}, signal);
  const runPreflightIfDue = async () => {
    const result = targets.main.preflight?.getResult();
    if (result === undefined || (result !== null && !lacksLinkChecks(result))) return;
    await prebuild(sidecarImageName);
    await runPreflight({ engine: targets.main, images }, signal);
  };
  await Promise.all([
    buildImagesInOrder(listPrebuiltImages(recipes).slice(0, setting === 'yes' ? undefined : 1), prebuild, signal),
    // If it fails, the check is still due, and the first deploy runs it.
    tryRead(runPreflightIfDue()),
  ]);
}
