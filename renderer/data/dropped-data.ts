import type { RecipeCard } from '../../shared/model/recipe-card.ts';
import { isIgnoredRecipeFile } from '../../shared/model/recipe-folder.ts';
import { uploadLimits } from '../../shared/model/upload.ts';
import type { DataSource } from '../../shared/rpc/transfer-data.ts';
import { readFileChunk } from '../lab/upload/send-files.ts';
import { toBase64 } from '../lib/base64.ts';
import { listPickedNames, type PickedEntry } from '../lib/picked-files.ts';

/**
 * Whether a lab of this recipe may be able to load data. Also true if the recipe is unknown, which leaves the decision
 * to the backend. It is unknown while the page loads, or if it is a recipe folder that was not added to the app.
 */
export const mayLoadData = (recipe: Pick<RecipeCard, 'loadsData'> | undefined): boolean =>
  recipe === undefined || recipe.loadsData === true;

/**
 * Whether a file dropped on a lab is treated as data to load: any file but YAML or JSON. If the recipe cannot load
 * data, a `.db` file still counts, so that the user gets an explanation; other files do not.
 */
export const isDataFile = ({ name }: Pick<File, 'name'>, recipe: Pick<RecipeCard, 'loadsData'> | undefined): boolean =>
  mayLoadData(recipe) ? !/\.(?:ya?ml|json)$/i.test(name) : /\.db$/i.test(name);

/**
 * Groups dropped files into one data source per top-level file or folder. A drop is unordered, so the sources are
 * sorted by name. The entry of a folder has no `file`.
 */
export function buildDataSources(droppedEntries: readonly PickedEntry[]): readonly DataSource[] {
  const topLevelNames = listPickedNames(droppedEntries).toSorted((a, b) => a.localeCompare(b, 'en', { numeric: true }));
  return topLevelNames.map((name) => ({
    name,
    entries: droppedEntries
      .filter(({ path }) => path === name || path.startsWith(`${name}/`))
      .map(({ path, file }) => ({
        path: path.slice(name.length),
        bytes: file?.size ?? 0,
        read: file === null ? null : () => readBase64Chunks(file, path),
      })),
  }));
}

/**
 * Makes the files from the system's dialog look like a drop. That dialog lists no folders, so each is added before its
 * contents. It also lists what a drop leaves out, such as `.git`.
 */
export function withFolderEntries(files: readonly PickedEntry[]): readonly PickedEntry[] {
  const entriesByPath = new Map<string, PickedEntry>();
  for (const entry of files.toSorted((a, b) => (a.path < b.path ? -1 : 1))) {
    const names = entry.path.split('/');
    if (names.slice(1).some(isIgnoredRecipeFile)) continue;
    for (let depth = 1; depth < names.length; depth++) {
      const path = names.slice(0, depth).join('/');
      entriesByPath.set(path, { path, file: null });
    }
    entriesByPath.set(entry.path, entry);
  }
  return [...entriesByPath.values()];
}

async function* readBase64Chunks(file: File, path: string): AsyncGenerator<string> {
  for (let offset = 0; offset < file.size; offset += uploadLimits.partBytes)
    yield toBase64(await readFileChunk(file, path, offset));
}
