import type { WireError } from '../../../shared/errors.ts';
import type { ImageState } from '../../../shared/model/recipe.ts';
import type { ImageBuildProgress } from '../../../shared/model/stored-image.ts';
import type { Images } from '../../engines/images/images.ts';
import type { Catalogue } from './catalogue.ts';

/**
 * Lists the images that are built in advance, without duplicates and in the order of their recipes. Images of recipe
 * folders are never built in advance.
 * @param withUpgrades whether to also list the images to which nodes can be upgraded
 */
export function listPrebuiltImages(recipes: Catalogue, withUpgrades = false): readonly string[] {
  // Only recipe folders have a version.
  const builtInRecipes = [...recipes.values()].filter(({ version }) => version === undefined);
  const names = builtInRecipes.flatMap(({ image, upgrade, auxiliaryImages = [] }) => [
    ...[image, ...auxiliaryImages],
    ...(withUpgrades && upgrade !== undefined ? [upgrade.image] : []),
  ]);
  return [...new Set(names)];
}

/**
 * Builds images in this order. The first one is built alone, since most users deploy it first. The others follow two at
 * a time: one can unpack packages while the other downloads. A failure does not stop the others.
 * @returns the errors, by the name of the image
 */
export async function buildImagesInOrder(
  names: readonly string[],
  build: (name: string) => Promise<unknown>,
  signal: AbortSignal,
): Promise<ReadonlyMap<string, unknown>> {
  const failures = new Map<string, unknown>();
  const buildFromQueue = async (queue: string[]) => {
    for (let name = queue.shift(); name !== undefined && !signal.aborted; name = queue.shift())
      await build(name).catch((error: unknown) => failures.set(name, error));
  };
  await buildFromQueue(names.slice(0, 1));
  const sharedQueue = names.slice(1);
  await Promise.all([buildFromQueue(sharedQueue), buildFromQueue(sharedQueue)]);
  return failures;
}

/**
 * Calls `onStates` with the state of each recipe's image, at once and after each possible change. If an image could not
 * be built, its error replaces the state. Returns a function that unsubscribes.
 * @param subscribeToEngine calls its listener at once and after each change of the engine or the recipes, and returns a
 *   function that unsubscribes
 */
export function watchImages(
  images: Images,
  recipes: Catalogue,
  subscribeToEngine: (listener: () => void) => () => void,
  onStates: (states: Readonly<Record<string, ImageState | WireError>>) => void,
): () => void {
  let latestUpdateId = 0;
  const update = async () => {
    const updateId = ++latestUpdateId;
    const pendingEntries = [...recipes.values()].map(async ({ info: { kind }, image, auxiliaryImages = [] }) => {
      const failures = await Promise.all([image, ...auxiliaryImages].map((name) => images.findFailure(name)));
      return [kind, failures.find((failure) => failure !== null) ?? (await images.state(image))] as const;
    });
    const statesByRecipe = Object.fromEntries(await Promise.all(pendingEntries));
    // Skip an outdated result, since a later update may finish first.
    if (updateId === latestUpdateId) onStates(statesByRecipe);
  };
  const unsubscribers = [subscribeToEngine(() => void update()), images.onChange(() => void update())];
  return () => {
    // Makes the updates that are still running outdated.
    latestUpdateId++;
    for (const unsubscribe of unsubscribers) unsubscribe();
  };
}

/** The shortest time between two reports of progress. A package manager prints hundreds of lines in a second. */
const progressIntervalMs = 250;

/**
 * Calls `onProgress` with the progress of each recipe whose image is being built, at once and after each change.
 * Returns a function that unsubscribes.
 */
export function watchImageProgress(
  images: Pick<Images, 'findProgress' | 'onProgress'>,
  recipes: Catalogue,
  onProgress: (progressByRecipe: Readonly<Record<string, ImageBuildProgress>>) => void,
): () => void {
  let latestUpdateId = 0;
  let timer: ReturnType<typeof setTimeout> | undefined;
  const update = async () => {
    timer = undefined;
    const updateId = ++latestUpdateId;
    const pendingEntries = [...recipes.values()].map(async ({ info: { kind }, image }) => {
      const progress = await images.findProgress(image);
      return progress === null ? [] : [[kind, progress] as const];
    });
    const entries = (await Promise.all(pendingEntries)).flat();
    if (updateId === latestUpdateId) onProgress(Object.fromEntries(entries));
  };
  const unsubscribe = images.onProgress(() => (timer ??= setTimeout(() => void update(), progressIntervalMs)));
  void update();
  return () => {
    latestUpdateId++;
    clearTimeout(timer);
    unsubscribe();
  };
}
