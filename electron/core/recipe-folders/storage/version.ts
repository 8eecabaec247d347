import { createHash } from 'node:crypto';
import * as v from 'valibot';
import { recipeHash } from '../../../../shared/model/recipe-folder.ts';
import type { TarFile } from '../../../lib/tar.ts';
import { tryParseJson } from '../../../lib/state/state-file.ts';
import { isRecipeYamlPath } from './folder-files.ts';

/**
 * The SHA-256 digests of a recipe folder's files, apart from recipe.yaml. `build` covers the files from which the image
 * is built, and `other` covers the rest.
 */
export const folderDigestsSchema = v.object({ build: recipeHash, other: recipeHash });

const manifestSchema = v.object({ ...folderDigestsSchema.entries, text: v.string() });

/**
 * The manifest of a recipe folder, which a lab stores in a label: the text of recipe.yaml, and the digests of the other
 * files. The hash that identifies the recipe's version is computed from the manifest, so a label cannot pass for
 * another version.
 */
export type RecipeManifest = v.InferOutput<typeof manifestSchema>;

/**
 * Whether a file affects the image. recipe.yaml does not, nor do the top-level files `*.md` (READMEs and walkthroughs)
 * and `*.quorate.yaml` (lab files).
 */
export const isBuildFile = ({ path }: TarFile): boolean =>
  !isRecipeYamlPath(path) && !/^[^/]+\.(md|quorate\.ya?ml)$/i.test(path);

const sha256 = (content: string | Uint8Array) => createHash('sha256').update(content).digest('hex');

/**
 * Hashes a list of files as lines of digest and path. That is unambiguous, because a path cannot contain a line end.
 * File modes are left out, because they follow from the content.
 */
const hashFiles = (files: readonly TarFile[]) =>
  sha256(files.map(({ path, content }) => `${sha256(content)}  ${path}\n`).join(''));

/** Builds the manifest of a recipe folder. @param files the folder's files, sorted by path */
export function buildRecipeManifest(files: readonly TarFile[]): RecipeManifest {
  const recipeFile = files.find(({ path }) => isRecipeYamlPath(path));
  return {
    build: hashFiles(files.filter(isBuildFile)),
    other: hashFiles(files.filter((file) => file !== recipeFile && !isBuildFile(file))),
    text: Buffer.from(recipeFile?.content ?? []).toString(),
  };
}

/** Computes the hash that identifies a version. Labs store it, so the algorithm must never change. */
export const computeVersionHash = ({ text, build, other }: RecipeManifest): string =>
  sha256(`${sha256(text)}\n${build}\n${other}\n`);

/** Parses the manifest in a lab's label. Returns null if it is damaged, or belongs to another version. */
export function parseRecipeManifest(label: string | undefined, versionHash: string): RecipeManifest | null {
  const result = v.safeParse(manifestSchema, tryParseJson(label ?? ''));
  return result.success && computeVersionHash(result.output) === versionHash ? result.output : null;
}
