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

/** The maximum size of the texts in a review. The Dockerfile and recipe.yaml are shown whatever their size. */
const maxShownBytes = { perFile: 128 * 1024, total: 512 * 1024 } as const;

/**
 * Builds the review that the user sees before approving a version of a recipe folder: its files, the privileges that it
 * needs, and what has changed since the last version that the user has approved.
 */
export function buildRecipeReview(
  version: CompiledVersion,
  versions: RecipeFolderVersions,
  approvals: RecipeApprovals,
): RecipeReview {
  const { hash, file: recipe, manifest } = version;
  const readFiles = (compiled: CompiledVersion) => versions.findFiles(compiled)?.map(convertWindowsScript) ?? null;
  const files = readFiles(version);
  const { extent: approvedExtent, allowedNeeds } = approvals.getPermissions(version);
  const otherApprovals = versions.approvalStore
    .readRecords()
    .approvals.filter((approval) => approval.name === recipe.name && approval.hash !== hash);
  // A partial approval only covers recipe.yaml, so it has no files to compare with.
  const lastFullApproval = otherApprovals.findLast(({ partial }) => !partial);
  const earlierVersion = versions.findByHash(lastFullApproval?.hash ?? '');
  const earlierFiles = files === null || earlierVersion === undefined ? null : readFiles(earlierVersion);
  const hashInCatalogue = otherApprovals.find(({ added: isInCatalogue }) => isInCatalogue)?.hash;
  const removedFiles = earlierFiles
    ?.map(({ path }) => path)
    .filter((path) => !files?.some((file) => file.path === path));
  // A need is a privilege that recipe.yaml requests. Without an earlier version, none is marked as new.
  const isNewNeed = (need: string) =>
    earlierVersion !== undefined && !earlierVersion.file.needs.some((earlier) => earlier.need === need);
  return {
    ...versions.describe(version),
    name: recipe.name,
    title: recipe.title,
    summary: recipe.summary,
    approved: approvedExtent !== 'nothing',
    files: reviewFiles(
      files ?? [{ path: 'recipe.yaml', content: Buffer.from(manifest.text), mode: 0o644 }],
      earlierFiles,
    ),
    // If the files are unavailable, the review only has the recipe.yaml that is stored in a lab's labels.
    ...(files === null ? { partial: true } : {}),
    privileges: explainNeeds(Object.fromEntries(recipe.needs.map(({ need, reason }) => [need, reason]))).map(
      (privilege) => ({
        ...privilege,
        ...(privilege.level === 'host' && allowedNeeds.includes(privilege.need) ? { allowed: true } : {}),
        ...(isNewNeed(privilege.need) ? { isNew: true } : {}),
      }),
    ),
    ...(earlierVersion && removedFiles ? { earlier: { hash: earlierVersion.hash, removedFiles } } : {}),
    ...(hashInCatalogue === undefined ? {} : { replaces: hashInCatalogue }),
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
  let remainingBytes: number = maxShownBytes.total;
  return files
    .toSorted((a, b) => getRank(a) - getRank(b))
    .map((file): ReviewedFile => {
      const { path, content } = file;
      const isAlwaysShown = path === 'Dockerfile' || isRecipeYamlPath(path);
      const fits = content.length <= Math.min(remainingBytes, maxShownBytes.perFile);
      const text = isAlwaysShown || fits ? toDisplayText(content) : null;
      if (text !== null) remainingBytes -= content.length;
      const reviewedFile = { path, bytes: content.length, text };
      if (earlierFiles === null) return reviewedFile;
      const oldContent = earlierFiles.find((earlierFile) => earlierFile.path === path)?.content;
      if (oldContent === undefined) return { ...reviewedFile, change: 'new' };
      if (Buffer.compare(oldContent, content) === 0) return { ...reviewedFile, change: 'same' };
      const oldText = text === null || oldContent.length > maxShownBytes.perFile ? null : toDisplayText(oldContent);
      const difference = text === null || oldText === null ? {} : { difference: diffLines(oldText, text) };
      return { ...reviewedFile, change: 'changed', ...difference };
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
  const escape = (character: string) => `\\u${(character.codePointAt(0) ?? 0).toString(16).padStart(4, '0')}`;
  // Matches control characters, format characters, and line and paragraph separators, apart from line feeds and tabs.
  return text?.replaceAll(/(?![\n\t])[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu, escape) ?? null;
}
