import { createHash } from 'node:crypto';
import * as v from 'valibot';
import { recipeHash } from '../../../../shared/model/recipe-folder.ts';
import type { TarFile } from '../../../lib/tar.ts';
import { parsed } from '../../../lib/state/state-file.ts';
import { isRecipeFile } from './folder-files.ts';

/** SHA-256 of the files that the image is built from, and of the others apart from recipe.yaml. */
export const digests = v.object({ build: recipeHash, other: recipeHash });

const carried = v.object({ ...digests.entries, text: v.string() });

/**
 * What a lab carries of its recipe. The hash of the folder follows from it, so a label cannot pass for another version,
 * and the tag of the image is known without the files.
 */
export type Carried = v.InferOutput<typeof carried>;

/** A change of recipe.yaml, a README, a walkthrough or a lab file needs no new image. */
export const isBuildFile = ({ path }: TarFile): boolean =>
  !isRecipeFile(path) && !/^[^/]+\.(md|quorate\.ya?ml)$/i.test(path);

const sha256 = (content: string | Uint8Array) => createHash('sha256').update(content).digest('hex');

/** Names have no line ends, and modes follow from the content. */
const digestOf = (files: readonly TarFile[]) =>
  sha256(files.map(({ path, content }) => `${sha256(content)}  ${path}\n`).join(''));

/** @param files sorted by path */
export function carriedOf(files: readonly TarFile[]): Carried {
  const own = files.find(({ path }) => isRecipeFile(path));
  return {
    build: digestOf(files.filter(isBuildFile)),
    other: digestOf(files.filter((file) => file !== own && !isBuildFile(file))),
    text: Buffer.from(own?.content ?? []).toString(),
  };
}

/** The name of a version. Labs store it, so it must never be computed in another way. */
export const hashOf = ({ text, build, other }: Carried): string => sha256(`${sha256(text)}\n${build}\n${other}\n`);

/** The value of the label. Null if it is damaged, or belongs to another version. */
export function readCarried(label: string | undefined, hash: string): Carried | null {
  const read = v.safeParse(carried, parsed(label ?? ''));
  return read.success && hashOf(read.output) === hash ? read.output : null;
}
