import { createHash } from 'node:crypto';
import type { BuildSource } from '../../../engines/images/build-source.ts';
import { packTar, type TarFile } from '../../../lib/tar.ts';
import { selectDockerfileVersion, parentImage, setParentImageTag } from './dockerfile.ts';
import { isBuildFile } from './version.ts';
import { convertWindowsScript } from './windows-scripts.ts';

/**
 * Returns the name by which `Images` knows the image of a recipe folder.
 * @param filesDigest the digest of the files from which the image is built
 */
export const getRecipeImageName = (recipeName: string, filesDigest: string): string =>
  `own-${recipeName}@${filesDigest}`;

/** Returns the name of the same image with the product's older version. */
export const getPreviousImageName = (image: string): string => `${image}@previous`;

/**
 * Resolves an image name from {@link getRecipeImageName} or {@link getPreviousImageName} to the source from which the
 * image is built. Returns undefined for any other name.
 * @param getFiles returns the recipe's files that have this digest. It is called only when the image is built
 */
export function findRecipeImageSource(
  name: string,
  getFiles: (recipeName: string, filesDigest: string) => readonly TarFile[],
): BuildSource | undefined {
  const [, recipeName, filesDigest, previousSuffix = ''] =
    /^own-([a-z0-9-]+)@([0-9a-f]{64})(@previous)?$/.exec(name) ?? [];
  if (recipeName === undefined || filesDigest === undefined) return undefined;
  const isPrevious = previousSuffix !== '';
  const prepareDockerfile = (file: TarFile, parentTag: string): TarFile => {
    const text = selectDockerfileVersion(Buffer.from(file.content).toString(), isPrevious);
    return { ...file, content: Buffer.from(setParentImageTag(text, parentTag)) };
  };
  return {
    parent: parentImage,
    // Use 32 hex digits: with 8, anybody could craft a recipe whose image is mistaken for that of another one.
    tag: (parentTag) =>
      `quorate/own-${recipeName}:${createHash('sha256').update(`${parentTag}\n${filesDigest}${previousSuffix}`).digest('hex').slice(0, 32)}`,
    pack: async (parentTag) =>
      packTar(
        getFiles(recipeName, filesDigest)
          .filter(isBuildFile)
          .map((file) =>
            file.path === 'Dockerfile' ? prepareDockerfile(file, parentTag) : convertWindowsScript(file),
          ),
      ),
  };
}
