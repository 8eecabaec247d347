import type { RecipeReview, ReviewedFile } from '../../../../shared/model/recipe-folder.ts';
import type { TarFile } from '../../../lib/tar.ts';
import { explainNeeds } from '../privileges.ts';
import type { RecipeApprovals } from './approvals.ts';
import type { CompiledVersion } from './compile.ts';
import { diffLines } from './difference.ts';
import { isRecipeYamlPath, decodeUtf8Text } from './folder-files.ts';
import { isBuildFile } from './version.ts';
import type { RecipeFolderVersions } from './versions.ts';
import { convertWindowsScript } from './windows-scripts.ts';

/**
 * The maximum size of one file's text in a review, and of all texts together. The Dockerfile and recipe.yaml are always
 * shown.
 */
const maxShownBytes = { file: 128 * 1024, all: 512 * 1024 } as const;

/**
 * Builds the review that the user sees before approving a version of a recipe folder: its files, its privileges, and
 * what has changed since the earlier version, which is the last one that the user has approved in full. `replaces`
 * names the version that the catalogue lists under this name now.
 */
export function buildRecipeReview(
  version: CompiledVersion,
  versions: RecipeFolderVersions,
  approvals: RecipeApprovals,
): RecipeReview {
  const { hash, file, manifest } = version;
  const getFiles = (one: CompiledVersion) => versions.files(one)?.map(convertWindowsScript) ?? null;
  const files = getFiles(version);
  const { extent, allowedNeeds } = approvals.getPermissions(version);
  const otherApprovals = versions.approvalStore
    .records()
    .approvals.filter((one) => one.name === file.name && one.hash !== hash);
  const earlierVersion = versions.findByHash(otherApprovals.findLast(({ partial }) => !partial)?.hash ?? '');
  const earlierFiles = files === null || earlierVersion === undefined ? null : getFiles(earlierVersion);
  const replaces = otherApprovals.find(({ added }) => added)?.hash;
  const removedFiles = earlierFiles?.map(({ path }) => path).filter((path) => !files?.some((one) => one.path === path));
  // Without an earlier version, no need is marked as new.
  const hadNeed = (need: string) => earlierVersion?.file.needs.some((one) => one.need === need) !== false;
  return {
    ...versions.describe(version),
    name: file.name,
    title: file.title,
    summary: file.summary,
    approved: extent !== 'nothing',
    files: reviewFiles(
      files ?? [{ path: 'recipe.yaml', content: Buffer.from(manifest.text), mode: 0o644 }],
      earlierFiles,
    ),
    // Without the files, only the recipe.yaml from a lab's labels can be shown.
    ...(files === null ? { partial: true } : {}),
    privileges: explainNeeds(Object.fromEntries(file.needs.map(({ need, reason }) => [need, reason]))).map(
      (privilege) => ({
        ...privilege,
        ...(privilege.level === 'host' && allowedNeeds.includes(privilege.need) ? { allowed: true } : {}),
        ...(hadNeed(privilege.need) ? {} : { isNew: true }),
      }),
    ),
    ...(earlierVersion && removedFiles ? { earlier: { hash: earlierVersion.hash, removedFiles } } : {}),
    ...(replaces === undefined ? {} : { replaces }),
  };
}

/**
 * Ranks a file for the review. Files that run come first, so that a long README cannot push them beyond the size limit.
 */
function getRank(file: TarFile): number {
  if (file.path === 'Dockerfile') return 0;
  if (isRecipeYamlPath(file.path)) return 1;
  if (file.mode === 0o755) return 2;
  return isBuildFile(file) ? 3 : 4;
}

/**
 * Prepares the files for the review, the most important first. A file's text is left out if it is binary or exceeds the
 * size limits. If there are `earlierFiles`, each file is marked as new, the same or changed, with a line diff where
 * possible.
 */
function reviewFiles(files: readonly TarFile[], earlierFiles: readonly TarFile[] | null): readonly ReviewedFile[] {
  let remainingBytes: number = maxShownBytes.all;
  return files
    .toSorted((a, b) => getRank(a) - getRank(b))
    .map((file): ReviewedFile => {
      const { path, content } = file;
      const isAlwaysShown = path === 'Dockerfile' || isRecipeYamlPath(path);
      const fits = content.length <= Math.min(remainingBytes, maxShownBytes.file);
      const text = isAlwaysShown || fits ? toDisplayText(content) : null;
      if (text !== null) remainingBytes -= content.length;
      const shown = { path, bytes: content.length, text };
      if (earlierFiles === null) return shown;
      const oldContent = earlierFiles.find((one) => one.path === path)?.content;
      if (oldContent === undefined) return { ...shown, change: 'new' };
      if (Buffer.compare(oldContent, content) === 0) return { ...shown, change: 'same' };
      const oldText = text === null || oldContent.length > maxShownBytes.file ? null : toDisplayText(oldContent);
      const difference = text === null || oldText === null ? {} : { difference: diffLines(oldText, text) };
      return { ...shown, change: 'changed', ...difference };
    });
}

/**
 * Returns a file's text for display, or null if it is binary. Characters that could hide part of a script (control
 * characters and invisible ones) are escaped.
 */
function toDisplayText(content: Uint8Array): string | null {
  // Show a script even if it contains binary data, since a shell would run it all the same.
  const isScript = content[0] === 0x23 && content[1] === 0x21; // `#!`
  const text = isScript ? Buffer.from(content).toString() : decodeUtf8Text(content);
  const escape = (letter: string) => `\\u${(letter.codePointAt(0) ?? 0).toString(16).padStart(4, '0')}`;
  // Matches control characters, format characters, and line and paragraph separators, apart from line feeds and tabs.
  return text?.replaceAll(/(?![\n\t])[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu, escape) ?? null;
}
