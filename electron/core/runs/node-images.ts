import { LabError } from '../../../shared/errors.ts';
import { listed, plural } from '../../../shared/text/sentences.ts';
import type { Engine } from '../../engines/engine.ts';
import type { Found, FoundImage, FoundNode } from '../../engines/found.ts';
import type { Step } from '../steps/step.ts';
import type { Images } from '../../engines/images/images.ts';
import { imageOf } from '../recipes/node-setup.ts';
import type { Lab } from '../recipes/lab.ts';
import type { Recipe } from '../recipes/recipe.ts';

/** An image of a recipe. */
export interface NodeImage {
  /** In `resources/images/`. */
  readonly folder: string;
  /** Its name in the engine. */
  readonly tag: string;
}

/** The images that nodes of a lab can have, and the nodes that have the next version. */
export interface LabImages {
  readonly usual: NodeImage;
  /** Null if the recipe has no upgrade. */
  readonly next: NodeImage | null;
  readonly upgraded: readonly string[];
}

export async function imagesOf(
  { engine, images }: { readonly engine: Pick<Engine, 'images'>; readonly images: Pick<Images, 'tag'> },
  recipe: Pick<Recipe, 'image' | 'upgrade' | 'versions'>,
  { request, found }: Pick<Lab, 'request'> & { readonly found: Pick<Found, 'nodes'> },
): Promise<LabImages> {
  const named = async (folder: string): Promise<NodeImage> => ({ folder, tag: await images.tag(folder) });
  const usual = await named(imageOf(recipe, request));
  if (recipe.upgrade === undefined) return { usual, next: null, upgraded: [] };
  const next = await named(recipe.upgrade.image);
  return { usual, next, upgraded: nodesWithImage(found.nodes, await engine.images.list(), next) };
}

const repository = (tag: string) => tag.replace(/:[^:]*$/, '');

/** The nodes that were created from this image, or from an earlier build of it. */
export function nodesWithImage(
  nodes: readonly FoundNode[],
  images: readonly FoundImage[],
  { tag }: NodeImage,
): readonly string[] {
  const builds = images.filter((image) => repository(image.tag) === repository(tag)).flatMap(({ usedBy }) => usedBy);
  return nodes.filter(({ name }) => builds.includes(name)).map(({ node }) => node);
}

/**
 * The image for a new node. It has the version of the other nodes, because a cluster does not accept members of another
 * version.
 * @throws LabError 'input/invalid' with field `node` in the middle of an upgrade
 */
export function imageForNewNode(nodes: readonly FoundNode[], { usual, next, upgraded }: LabImages): NodeImage {
  if (next === null || upgraded.length === 0) return usual;
  const older = nodes.map(({ node }) => node).filter((node) => !upgraded.includes(node));
  if (older.length === 0) return next;
  const names = listed(older);
  throw new LabError(
    'input/invalid',
    `${names} still ${plural(older.length, 'has', 'have')} the older version. No node can join until the upgrade is complete.`,
    { field: 'node', fix: `Upgrade ${names}, then add a node.` },
  );
}

/** Builds an image if it is missing. */
export const imageStep = ({ folder, tag }: NodeImage, vm?: true): Step => ({
  kind: 'image',
  id: 'image',
  title: 'Prepare the node image',
  timeout: 1_800_000,
  image: folder,
  tag,
  vm,
});

/**
 * The tag of the image that the nodes of a lab have, if its recipe is a folder. New nodes get the same: the folder may
 * be gone, and an update of Quorate changes the parent image. Null if there is none.
 * @param lab `image`: the tag for a new lab
 */
export async function keptImage(
  engine: Pick<Engine, 'images'>,
  { version }: Pick<Recipe, 'version'>,
  lab: { readonly found: Pick<Found, 'nodes'>; readonly image: string },
): Promise<string | null> {
  if (version === undefined) return null;
  const builds = (await engine.images.list()).filter(({ tag }) => repository(tag) === repository(lab.image));
  return builds.find(({ usedBy }) => lab.found.nodes.some(({ name }) => usedBy.includes(name)))?.tag ?? null;
}
