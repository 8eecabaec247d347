import { folderLimits, isLeftOut, type RecipeSource } from '../../shared/model/recipe-folder.ts';
import { toBase64 } from '../lib/base64.ts';
import { bytesOf, pickFiles, type Picked } from '../lib/picked-files.ts';
import type { Shell } from '../lib/shell.svelte.ts';
import { words } from '../lib/words.ts';

/** Whether a file describes the recipe in its folder. */
export const isRecipeFile = ({ name }: File): boolean => /^recipe\.ya?ml$/.test(name);

/** Lets the user choose the folder of a recipe, and offers to add it. */
export async function chooseRecipe(shell: Shell): Promise<void> {
  const picked = await pickFiles('folder');
  const [first] = picked;
  if (first?.file == null) return;
  const path = shell.desktop?.pathOf(first.file) ?? '';
  // Both paths end with the part below the folder.
  const below = first.path.length - first.path.indexOf('/');
  offer(shell, path === '' ? await contentsOf(picked) : { path: path.slice(0, -below) });
}

/**
 * The same for a folder that was dropped.
 * @param list called at once, unless the desktop app knows the folder's path
 */
export async function dropRecipe(
  shell: Shell,
  folder: File | undefined,
  list: () => Promise<readonly Picked[]>,
): Promise<void> {
  const path = folder === undefined ? '' : (shell.desktop?.pathOf(folder) ?? '');
  if (path !== '') return offer(shell, { path });
  const picked = await list();
  offer(shell, await contentsOf(picked.filter((one) => one.path.startsWith(`${picked[0]?.path}/`))));
}

/** The same for its `recipe.yaml`. @throws Error in a browser */
export function openRecipeFile(shell: Shell, file: File): void {
  const path = shell.desktop?.pathOf(file) ?? '';
  if (path === '') throw new Error(words.recipe.wholeFolder);
  offer(shell, { path });
}

const offer = (shell: Shell, source: RecipeSource): void => void shell.recipeDialogs.review({ source, purpose: 'add' });

/** A browser tells no paths, so the backend gets the files. */
async function contentsOf(picked: readonly Picked[]): Promise<RecipeSource> {
  const own = picked.flatMap(({ path, file }) =>
    file === null || path.split('/').slice(1).some(isLeftOut) ? [] : { path: path.slice(path.indexOf('/') + 1), file },
  );
  if (own.length > folderLimits.files) throw new Error(words.files.tooMany(folderLimits.files));
  if (bytesOf(own) > folderLimits.uploadBytes) throw new Error(words.recipe.tooLarge(folderLimits.uploadBytes / 1024));
  const read = async ({ path, file }: (typeof own)[number]) => ({
    path,
    base64: toBase64(new Uint8Array(await file.arrayBuffer())),
  });
  return { files: await Promise.all(own.map(read)) };
}
