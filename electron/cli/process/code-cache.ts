import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname } from 'node:path';
import { Script } from 'node:vm';
import { cacheFile, readCached, writeCached } from '../../lib/cache-file.ts';

/**
 * Where the compiled code for a command line is kept. Each verb has its own file, because V8 only compiles the functions that run.
 * @returns null if nothing is to be kept
 */
export function codeFile(words: readonly string[]): string | null {
  const verb = words.some((word) => ['--help', '-h'].includes(word)) ? 'help' : words[0]?.replace(/^-+/, '');
  // A server would hold all the code in memory that it has ever run.
  if (verb === undefined || verb === 'serve' || !/^\w+$/.test(verb)) return null;
  return cacheFile(`${verb}-${process.arch}-${process.versions.v8}`);
}

/**
 * Runs a CommonJS file, with the code that an earlier process has compiled from it, if there is any. Node only does this itself from version 22.8.
 * @returns a function that keeps what has been compiled by then, unless the kept code was used. It never throws
 */
export function runScript(filename: string, kept: string | null): () => void {
  const source = readFileSync(filename);
  // V8 itself only compares the length of the source.
  const cachedData = kept === null ? null : readCached(kept, source);
  const wrapped = `(function (module, exports, require, __filename, __dirname) {${source.toString()}\n})`;
  const script = new Script(wrapped, { filename, ...(cachedData === null ? {} : { cachedData }) });
  const module = { exports: {} };
  const run = script.runInThisContext() as (...given: unknown[]) => void;
  run(module, module.exports, createRequire(filename), filename, dirname(filename));
  return () => {
    if (kept === null || script.cachedDataRejected === false) return;
    writeCached(kept, source, script.createCachedData());
  };
}
