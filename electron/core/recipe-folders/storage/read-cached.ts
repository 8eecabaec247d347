import { statSync } from 'node:fs';
import { join } from 'node:path';
import { deserialize, serialize } from 'node:v8';
import { getCacheFilePath, checksumCacheSource, readCacheFile, writeCacheFile } from '../../../lib/cache-file.ts';
import { readRecipeFile, type RecipeFileResult } from '../format/read-recipe-file.ts';

/** The number of cache files, a prime. The length of a recipe's text decides which file it uses. */
const cacheSlots = 251;

type CachedResult = Omit<RecipeFileResult, 'locateScriptLine'>;

/**
 * Like `readRecipeFile`, but with a cache on disk. Every command needs the recipes of all labs, and parsing them would
 * more than double its start-up time.
 * @param buildId a new build of Quorate invalidates the cache. Null when running from source, in which case nothing is
 *   cached
 */
export function readRecipeCached(text: string, buildId = getBuildId()): CachedResult {
  const cacheFile = buildId === null ? null : getCacheFilePath(`recipe-${text.length % cacheSlots}`);
  if (buildId === null || cacheFile === null) return readRecipeFile(text);
  const bytes = readCacheFile(cacheFile, checksumCacheSource(buildId));
  const cached = bytes === null ? null : (deserialize(bytes) as CachedResult & { readonly text: string });
  // Compare the whole text, not a checksum. After a collision, scripts would run that the user has not approved.
  if (cached?.text === text) return cached;
  const { recipe, problems, warnings } = readRecipeFile(text);
  writeCacheFile(cacheFile, checksumCacheSource(buildId), serialize({ text, recipe, problems, warnings }));
  return { recipe, problems, warnings };
}

/**
 * Identifies the running build by `cli.cjs`. All bundles are built together, so that file stands for all. Returns null
 * if it does not exist.
 */
function getBuildId(): string | null {
  const bundle = statSync(join(import.meta.dirname, 'cli.cjs'), { throwIfNoEntry: false });
  return bundle === undefined ? null : `${process.versions.v8} ${bundle.size} ${bundle.ctime.getTime()}`;
}
