import { createHash } from 'node:crypto';
import type { BuildSource } from '../../../engines/images/build-source.ts';
import { packTar, type TarFile } from '../../../lib/tar.ts';
import { selectDockerfileVersion, parentImage, setParentImageTag } from './dockerfile.ts';
import { isBuildFile } from './version.ts';
import { convertWindowsScript } from './windows-scripts.ts';

/**
 * Returns the name by which `Images` knows the image of a recipe folder.
 * @param build the digest of the files from which it is built
 */
export const getRecipeImageName = (recipe: string, build: string): string => `own-${recipe}@${build}`;

/** Returns the name of the same image with the product's older version. */
export const getPreviousImageName = (image: string): string => `${image}@previous`;

/**
 * Resolves an image name from {@link getRecipeImageName} or {@link getPreviousImageName} to the source from which it is
 * built. Returns undefined for any other name. The source's `tag` and `pack` get the tag of the base image, and return
 * the image's own tag and its build context.
 * @param getFiles returns the files with this digest. It is called only for a build
 */
export function findRecipeImageSource(
  name: string,
  getFiles: (recipe: string, build: string) => readonly TarFile[],
): BuildSource | undefined {
  const [, recipe, build, previousSuffix = ''] = /^own-([a-z0-9-]+)@([0-9a-f]{64})(@previous)?$/.exec(name) ?? [];
  if (recipe === undefined || build === undefined) return undefined;
  const isPrevious = previousSuffix !== '';
  const prepareDockerfile = (file: TarFile, parentTag: string): TarFile => {
    const text = selectDockerfileVersion(Buffer.from(file.content).toString(), isPrevious);
    return { ...file, content: Buffer.from(setParentImageTag(text, parentTag)) };
  };
  return {
    parent: parentImage,
    // Use 32 hex digits: with 8, anybody could craft a recipe whose image is mistaken for that of another one.
    tag: (baseTag) =>
      `quorate/own-${recipe}:${createHash('sha256').update(`${baseTag}\n${build}${previousSuffix}`).digest('hex').slice(0, 32)}`,
    pack: async (baseTag) =>
      packTar(
        getFiles(recipe, build)
          .filter(isBuildFile)
          .map((file) => (file.path === 'Dockerfile' ? prepareDockerfile(file, baseTag) : convertWindowsScript(file))),
      ),
  };
}
