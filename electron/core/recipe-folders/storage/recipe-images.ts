import { createHash } from 'node:crypto';
import type { BuildSource } from '../../../engines/images/build-source.ts';
import { packTar, type TarFile } from '../../../lib/tar.ts';
import { inVersion, parentImage, withParent } from './dockerfile.ts';
import { isBuildFile } from './version.ts';
import { runnable } from './windows-scripts.ts';

/** The name of a recipe's image for `Images`. @param build the digest of its files */
export const imageName = (recipe: string, build: string): string => `own-${recipe}@${build}`;

/** The name of the same image with the product's older version. */
export const previousImage = (image: string): string => `${image}@previous`;

/**
 * Undefined if this is no {@link imageName}.
 * @param filesOf the folder with this digest. Only a build asks for it
 */
export function recipeImage(
  name: string,
  filesOf: (recipe: string, build: string) => readonly TarFile[],
): BuildSource | undefined {
  const [, recipe, build, previous = ''] = /^own-([a-z0-9-]+)@([0-9a-f]{64})(@previous)?$/.exec(name) ?? [];
  if (recipe === undefined || build === undefined) return undefined;
  return {
    parent: parentImage,
    // With 8 digits, anybody could write a recipe whose image is taken for that of another one.
    tag: (parent) =>
      `quorate/own-${recipe}:${createHash('sha256').update(`${parent}\n${build}${previous}`).digest('hex').slice(0, 32)}`,
    pack: async (parent) =>
      packTar(
        filesOf(recipe, build)
          .filter(isBuildFile)
          .map((file) =>
            file.path === 'Dockerfile'
              ? {
                  ...file,
                  content: Buffer.from(
                    withParent(inVersion(Buffer.from(file.content).toString(), previous !== ''), parent),
                  ),
                }
              : runnable(file),
          ),
      ),
  };
}
