import { folderLimits, isIgnoredRecipeFile, type RecipeSource } from '../../shared/model/recipe-folder.ts';
import { toBase64 } from '../lib/base64.ts';
import { sumPickedBytes, pickFiles, type PickedEntry } from '../lib/picked-files.ts';
import type { Shell } from '../lib/shell.svelte.ts';
import { words } from '../lib/words.ts';

/** Whether a file is a recipe folder's `recipe.yaml` (or `recipe.yml`). */
export const isRecipeFile = ({ name }: File): boolean => /^recipe\.ya?ml$/.test(name);

/** Returns a file's absolute path in the desktop app. Returns '' in a browser, which does not reveal paths. */
const getAbsolutePath = (shell: Shell, file: File): string => shell.desktop?.pathOf(file) ?? '';

/** Lets the user choose a recipe folder, and opens the review dialog that adds it. */
export async function chooseRecipeFolder(shell: Shell): Promise<void> {
  const entries = await pickFiles('folder');
  const [firstEntry] = entries;
  if (firstEntry?.file == null) return;
  const absolutePath = getAbsolutePath(shell, firstEntry.file);
  const isPathKnown = absolutePath !== '';
  // The entry's path starts with the folder's name, e.g. `etcd/recipe.yaml`. Removing the rest (`/recipe.yaml`) from
  // the absolute path leaves the path of the folder.
  const suffixLength = firstEntry.path.length - firstEntry.path.indexOf('/');
  openReview(shell, isPathKnown ? { path: absolutePath.slice(0, -suffixLength) } : await readContents(entries));
}

/**
 * Opens the review dialog for a recipe folder that was dropped on the page.
 * @param listDroppedEntries only called if the folder's path is unknown, and then before the first `await`
 */
export async function openDroppedRecipe(
  shell: Shell,
  folder: File | undefined,
  listDroppedEntries: () => Promise<readonly PickedEntry[]>,
): Promise<void> {
  const path = folder === undefined ? '' : getAbsolutePath(shell, folder);
  if (path !== '') return openReview(shell, { path });
  // The first entry is the dropped folder itself. Only the entries inside it belong to the recipe.
  const entries = await listDroppedEntries();
  openReview(shell, await readContents(entries.filter((entry) => entry.path.startsWith(`${entries[0]?.path}/`))));
}

/**
 * Opens the review dialog for the folder of a `recipe.yaml`.
 * @throws Error in a browser, which does not reveal the file's path
 */
export function openRecipeFile(shell: Shell, file: File): void {
  const path = getAbsolutePath(shell, file);
  if (path === '') throw new Error(words.recipe.dropWholeFolder);
  openReview(shell, { path });
}

const openReview = (shell: Shell, source: RecipeSource): void =>
  void shell.recipeDialogs.review({ source, purpose: 'add' });

/** Reads the folder's files for upload to the backend, because a browser does not reveal paths. */
async function readContents(entries: readonly PickedEntry[]): Promise<RecipeSource> {
  // Each path starts with the name of the chosen folder, which is removed. Entries for folders have no `file`.
  const recipeFiles = entries.flatMap(({ path, file }) => {
    const namesBelowFolder = path.split('/').slice(1);
    if (file === null || namesBelowFolder.some(isIgnoredRecipeFile)) return [];
    return { path: path.slice(path.indexOf('/') + 1), file };
  });
  if (recipeFiles.length > folderLimits.files) throw new Error(words.files.tooManyFiles(folderLimits.files));
  if (sumPickedBytes(recipeFiles) > folderLimits.uploadBytes)
    throw new Error(words.recipe.tooLarge(folderLimits.uploadBytes / 1024));
  const encodeFile = async ({ path, file }: (typeof recipeFiles)[number]) => ({
    path,
    base64: toBase64(new Uint8Array(await file.arrayBuffer())),
  });
  return { files: await Promise.all(recipeFiles.map(encodeFile)) };
}
