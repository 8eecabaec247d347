import type { RecipeCard } from '../../shared/model/recipe-card.ts';
import { uploadLimits } from '../../shared/model/upload.ts';
import type { DataSource } from '../../shared/rpc/transfer-data.ts';
import { partOf } from '../lab/upload/send-files.ts';
import { toBase64 } from '../lib/base64.ts';
import { namesOf, type Picked } from '../lib/picked-files.ts';

/** The recipe is not known while the page loads, or if it is a folder that was not added. The backend then decides. */
export const mayLoadData = (recipe: Pick<RecipeCard, 'loadsData'> | undefined): boolean =>
  recipe === undefined || recipe.loadsData === true;

/**
 * Whether a file that is dropped on a lab is meant as its data. A lab that cannot load any gets only `.db`, so that it
 * can say why.
 */
export const isDataFile = ({ name }: Pick<File, 'name'>, recipe: Pick<RecipeCard, 'loadsData'> | undefined): boolean =>
  mayLoadData(recipe) ? !/\.(?:ya?ml|json)$/i.test(name) : /\.db$/i.test(name);

/** The files and folders of a drop. A drop has no order of its own, so they are sorted by name. */
export function sourcesOf(picked: readonly Picked[]): readonly DataSource[] {
  const names = namesOf(picked).toSorted((a, b) => a.localeCompare(b, 'en', { numeric: true }));
  return names.map((name) => ({
    name,
    entries: picked
      .filter(({ path }) => path === name || path.startsWith(`${name}/`))
      .map(({ path, file }) => ({
        path: path.slice(name.length),
        bytes: file?.size ?? 0,
        read: file === null ? null : () => readParts(file, path),
      })),
  }));
}

async function* readParts(file: File, path: string): AsyncGenerator<string> {
  for (let at = 0; at < file.size; at += uploadLimits.chunkBytes) yield toBase64(await partOf(file, path, at));
}
