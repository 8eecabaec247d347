import { statSync } from 'node:fs';
import { join } from 'node:path';
import { deserialize, serialize } from 'node:v8';
import { cacheFile, checksum, readCached, writeCached } from '../../../lib/cache-file.ts';
import { readRecipeFile, type ReadRecipe } from '../format/read-recipe-file.ts';

/** How many texts are kept at most. */
const slots = 251;

type Read = Omit<ReadRecipe, 'placeIn'>;

/**
 * Like `readRecipeFile`, which takes a new process longer than its whole start. Every command needs the recipes of all
 * labs.
 * @param build changes with Quorate's code. Null if that runs from its sources, and then nothing is kept
 */
export function readRecipeCached(text: string, build = thisBuild()): Read {
  const file = build === null ? null : cacheFile(`recipe-${text.length % slots}`);
  if (build === null || file === null) return readRecipeFile(text);
  const bytes = readCached(file, checksum(build));
  const kept = bytes === null ? null : (deserialize(bytes) as Read & { readonly text: string });
  // The whole text is compared, since its scripts are what the user has approved.
  if (kept?.text === text) return kept;
  const { recipe, problems, warnings } = readRecipeFile(text);
  writeCached(file, checksum(build), serialize({ text, recipe, problems, warnings }));
  return { recipe, problems, warnings };
}

/** All bundles are built together, and lie in one folder. */
function thisBuild(): string | null {
  const bundle = statSync(join(import.meta.dirname, 'cli.cjs'), { throwIfNoEntry: false });
  return bundle === undefined ? null : `${process.versions.v8} ${bundle.size} ${bundle.ctime.getTime()}`;
}
