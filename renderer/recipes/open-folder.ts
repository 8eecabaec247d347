import { folderLimits, isIgnoredRecipeFile, type RecipeSource } from '../../shared/model/recipe-folder.ts';
import { toBase64 } from '../lib/base64.ts';
import { sumPickedBytes, pickFiles, type PickedEntry } from '../lib/picked-files.ts';
import type { Shell } from '../lib/shell.svelte.ts';
import { words } from '../lib/words.ts';

/** Whether a file is a recipe folder's `recipe.yaml` (or `recipe.yml`). */
export const isRecipeFile = ({ name }: File): boolean => /^recipe\.ya?ml$/.test(name);

/** Lets the user choose a recipe folder, and opens the review dialog that adds it. */
export async function chooseRecipeFolder(shell: Shell): Promise<void> {
  const picked = await pickFiles('folder');
  const [first] = picked;
  if (first?.file == null) return;
  const absolutePath = shell.desktop?.pathOf(first.file) ?? '';
  // Only the desktop app knows a file's absolute path. In a browser it is empty, and the files' contents are sent
  // instead. The folder's path is the absolute path without the part below the folder, e.g. `/home/me/etcd/recipe.yaml`
  // without `/recipe.yaml`.
  const suffixLength = first.path.length - first.path.indexOf('/');
  openReview(shell, absolutePath === '' ? await readContents(picked) : { path: absolutePath.slice(0, -suffixLength) });
}

/**
 * Opens the review dialog for a recipe folder that was dropped on the page.
 * @param listDropped lists the dropped files. It is called synchronously, unless the desktop app knows the folder's
 *   path
 */
export async function openDroppedRecipe(
  shell: Shell,
  folder: File | undefined,
  listDropped: () => Promise<readonly PickedEntry[]>,
): Promise<void> {
  const path = folder === undefined ? '' : (shell.desktop?.pathOf(folder) ?? '');
  if (path !== '') return openReview(shell, { path });
  // The first entry is the dropped folder itself. Only the entries inside it belong to the recipe.
  const picked = await listDropped();
  openReview(shell, await readContents(picked.filter((entry) => entry.path.startsWith(`${picked[0]?.path}/`))));
}

/**
 * Opens the review dialog for the folder of a `recipe.yaml`.
 * @throws Error in a browser, which does not reveal the file's path
 */
export function openRecipeFile(shell: Shell, file: File): void {
  const path = shell.desktop?.pathOf(file) ?? '';
  if (path === '') throw new Error(words.recipe.wholeFolder);
  openReview(shell, { path });
}

const openReview = (shell: Shell, source: RecipeSource): void =>
  void shell.recipeDialogs.review({ source, purpose: 'add' });

/** Reads the folder's files for upload to the backend, because a browser does not reveal paths. */
async function readContents(picked: readonly PickedEntry[]): Promise<RecipeSource> {
  // Each path starts with the name of the chosen folder, which is removed. Entries for folders have no `file`.
  const recipeFiles = picked.flatMap(({ path, file }) => {
    const namesBelowFolder = path.split('/').slice(1);
    if (file === null || namesBelowFolder.some(isIgnoredRecipeFile)) return [];
    return { path: path.slice(path.indexOf('/') + 1), file };
  });
  if (recipeFiles.length > folderLimits.files) throw new Error(words.files.tooMany(folderLimits.files));
  if (sumPickedBytes(recipeFiles) > folderLimits.uploadBytes)
    throw new Error(words.recipe.tooLarge(folderLimits.uploadBytes / 1024));
  const read = async ({ path, file }: (typeof recipeFiles)[number]) => ({
    path,
    base64: toBase64(new Uint8Array(await file.arrayBuffer())),
  });
  return { files: await Promise.all(recipeFiles.map(read)) };
}
