import type { RecipeReview, ReviewedFile } from '../../../../shared/model/recipe-folder.ts';
import type { TarFile } from '../../../lib/tar.ts';
import { explainNeeds } from '../privileges.ts';
import type { Approvals } from './approvals.ts';
import type { Version } from './compile.ts';
import { differenceOf } from './difference.ts';
import { isRecipeFile, textOf } from './folder-files.ts';
import { isBuildFile } from './version.ts';
import type { Versions } from './versions.ts';
import { runnable } from './windows-scripts.ts';

/** Bytes of the longest text that is shown, and of all together. The Dockerfile and recipe.yaml are always shown. */
const shownBytes = { file: 128 * 1024, all: 512 * 1024 } as const;

/** What the user sees of a version before approving it. */
export function reviewOf(version: Version, versions: Versions, approvals: Approvals): RecipeReview {
  const { hash, file, carried } = version;
  const filesOf = (one: Version) => versions.files(one)?.map(runnable) ?? null;
  const files = filesOf(version);
  const { may, allowed } = approvals.of(version);
  const others = versions.kept.records().approvals.filter((one) => one.name === file.name && one.hash !== hash);
  const earlier = versions.byHash(others.findLast(({ partial }) => !partial)?.hash ?? '');
  const before = files === null || earlier === undefined ? null : filesOf(earlier);
  const replaces = others.find(({ added }) => added)?.hash;
  const removedFiles = before?.map(({ path }) => path).filter((path) => !files?.some((one) => one.path === path));
  const hadNeed = (need: string) => earlier?.file.needs.some((one) => one.need === need) !== false;
  return {
    ...versions.describe(version),
    name: file.name,
    title: file.title,
    summary: file.summary,
    approved: may !== 'nothing',
    files: reviewFiles(files ?? [{ path: 'recipe.yaml', content: Buffer.from(carried.text), mode: 0o644 }], before),
    ...(files === null ? { partial: true } : {}),
    privileges: explainNeeds(Object.fromEntries(file.needs.map(({ need, reason }) => [need, reason]))).map((one) => ({
      ...one,
      ...(one.level === 'host' && allowed.includes(one.need) ? { allowed: true } : {}),
      ...(hadNeed(one.need) ? {} : { isNew: true }),
    })),
    ...(earlier && removedFiles ? { earlier: { hash: earlier.hash, removedFiles } } : {}),
    ...(replaces === undefined ? {} : { replaces }),
  };
}

/** What runs comes first, so that a long README cannot push it beyond the limit. */
const rankOf = (file: TarFile) =>
  [file.path === 'Dockerfile', isRecipeFile(file.path), file.mode === 0o755, isBuildFile(file), true].indexOf(true);

function reviewFiles(files: readonly TarFile[], before: readonly TarFile[] | null): readonly ReviewedFile[] {
  let left: number = shownBytes.all;
  return files
    .toSorted((a, b) => rankOf(a) - rankOf(b))
    .map((file): ReviewedFile => {
      const { path, content } = file;
      const text = rankOf(file) < 2 || content.length <= Math.min(left, shownBytes.file) ? shownText(content) : null;
      if (text !== null) left -= content.length;
      const shown = { path, bytes: content.length, text };
      if (before === null) return shown;
      const old = before.find((one) => one.path === path)?.content;
      if (old === undefined) return { ...shown, change: 'new' };
      if (Buffer.compare(old, content) === 0) return { ...shown, change: 'same' };
      const oldText = text === null || old.length > shownBytes.file ? null : shownText(old);
      const difference = text === null || oldText === null ? {} : { difference: differenceOf(oldText, text) };
      return { ...shown, change: 'changed', ...difference };
    });
}

/** Writes out the characters that could hide a part of a script: those that a terminal obeys, and invisible ones. */
function shownText(content: Uint8Array): string | null {
  // A script is shown whatever else it contains, since a shell would run it all the same.
  const isScript = content[0] === 0x23 && content[1] === 0x21;
  const text = isScript ? Buffer.from(content).toString() : textOf(content);
  const escape = (letter: string) => `\\u${(letter.codePointAt(0) ?? 0).toString(16).padStart(4, '0')}`;
  return text?.replaceAll(/(?![\n\t])[\p{Cc}\p{Cf}\p{Zl}\p{Zp}]/gu, escape) ?? null;
}
