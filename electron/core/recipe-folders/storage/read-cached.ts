import { statSync } from 'node:fs';
import { join } from 'node:path';
import { deserialize, serialize } from 'node:v8';
import { getCacheFilePath, checksumCacheSource, readCached, writeCached } from '../../../lib/cache-file.ts';
import { readRecipeFile, type RecipeFileResult } from '../format/read-recipe-file.ts';

/** The number of cache files. A text's slot is its length modulo this prime. */
const cacheSlots = 251;

type CachedResult = Omit<RecipeFileResult, 'locateScriptLine'>;

/**
 * Like `readRecipeFile`, but with a cache on disk. Every command needs the recipes of all labs, and parsing them would
 * more than double its start-up time.
 * @param build identifies the build of Quorate; a new build invalidates the cache. Null when running from source, in
 *   which case nothing is cached
 */
export function readRecipeCached(text: string, build = getBuildId()): CachedResult {
  const file = build === null ? null : getCacheFilePath(`recipe-${text.length % cacheSlots}`);
  if (build === null || file === null) return readRecipeFile(text);
  const bytes = readCached(file, checksumCacheSource(build));
  const cached = bytes === null ? null : (deserialize(bytes) as CachedResult & { readonly text: string });
  // Compare the whole text, not a checksum, since its scripts are what the user has approved.
  if (cached?.text === text) return cached;
  const { recipe, problems, warnings } = readRecipeFile(text);
  writeCached(file, checksumCacheSource(build), serialize({ text, recipe, problems, warnings }));
  return { recipe, problems, warnings };
}

/**
 * Identifies the running build by the command line's bundle, since all bundles are built together into one folder.
 * Returns null if there is none.
 */
function getBuildId(): string | null {
  const bundle = statSync(join(import.meta.dirname, 'cli.cjs'), { throwIfNoEntry: false });
  return bundle === undefined ? null : `${process.versions.v8} ${bundle.size} ${bundle.ctime.getTime()}`;
}
