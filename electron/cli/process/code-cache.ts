// Importing `isAscii` by name would fail on an old Node before its version is checked.
import buffer from 'node:buffer';
import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname } from 'node:path';
import { Script } from 'node:vm';
import { getCacheFilePath, checksumCacheSource, readCacheFile, writeCacheFile } from '../../lib/cache-file.ts';

/**
 * Returns the path of the V8 code cache for a command line. A code cache stores compiled code, so that the next start
 * is faster. Each subcommand has its own file, because V8 only compiles the functions that run.
 * @returns null if no cache is to be used
 */
export function getCodeCachePath(argv: readonly string[]): string | null {
  // Leading dashes are dropped, so that `--version` gets the file `version`.
  const subcommand = argv.some((arg) => ['--help', '-h'].includes(arg)) ? 'help' : argv[0]?.replace(/^-+/, '');
  // `serve` gets no cache, because that long-running server would load all the code that any earlier server has run,
  // and hold it in memory.
  if (subcommand === undefined || subcommand === 'serve' || !/^\w+$/.test(subcommand)) return null;
  return getCacheFilePath(`${subcommand}-${process.arch}-${process.versions.v8}`);
}

/** The size of the header before the cached code. It holds the CPU time, in ms, of the command that wrote the cache. */
const headerBytes = 4;

/**
 * The cache is rewritten if a command needs more than this multiple of the stored CPU time. That suggests that it ran
 * code which the cache lacks, e.g. because `list` first ran without labs. CPU time serves as a proxy, because measuring
 * the size of the compiled code would take 8 ms.
 */
const rewriteCpuFactor = 1.25;

/**
 * Runs a CommonJS file with the V8 code cache that an earlier process has written for it, if there is one. Node.js has
 * such a cache built in only since version 22.8.
 * @returns a function that saves the code compiled so far, unless the existing cache was sufficient. It never throws
 */
export function runWithCodeCache(filename: string, cachePath: string | null): () => void {
  const sourceBytes = readAsModuleFunction(filename);
  // The cache stores a checksum of the source, because V8 only checks that the source has the same length.
  const sourceChecksum = cachePath === null ? 0 : checksumCacheSource(sourceBytes);
  const cacheBytes = cachePath === null ? null : readCacheFile(cachePath, sourceChecksum);
  // Node.js stores a long Latin-1 string outside V8's heap, which spares a garbage collection.
  const sourceText = sourceBytes.toString(buffer.isAscii(sourceBytes) ? 'latin1' : 'utf8');
  const script = new Script(sourceText, {
    filename,
    ...(cacheBytes === null ? {} : { cachedData: cacheBytes.subarray(headerBytes) }),
  });
  const module = { exports: {} };
  const moduleFunction = script.runInThisContext() as (...args: unknown[]) => void;
  moduleFunction(module, module.exports, createRequire(filename), filename, dirname(filename));
  const wasCacheUsed = cacheBytes !== null && script.cachedDataRejected !== true;
  const cachedCpuMs = wasCacheUsed ? cacheBytes.readUInt32BE() : null;
  return cachePath === null ? () => {} : createCacheSaver(cachePath, sourceChecksum, script, cachedCpuMs);
}

/**
 * Creates the function that saves the cache. As a closure in `runWithCodeCache`, that function would hold the source in
 * memory.
 * @param cachedCpuMs the CPU time stored in the cache, or null if no cache was used
 */
const createCacheSaver =
  (cachePath: string, sourceChecksum: number, script: Script, cachedCpuMs: number | null) => (): void => {
    const cpuMs = Math.round(process.cpuUsage().user / 1000);
    const wasCacheSufficient = cachedCpuMs !== null && cpuMs <= cachedCpuMs * rewriteCpuFactor;
    if (wasCacheSufficient) return;
    const header = Buffer.alloc(headerBytes);
    // A command that ran without a cache spent much of its time compiling, so its CPU time is no baseline. Storing 0
    // makes the next command rewrite the cache with its own time.
    header.writeUInt32BE(cachedCpuMs === null ? 0 : cpuMs);
    writeCacheFile(cachePath, sourceChecksum, Buffer.concat([header, script.createCachedData()]));
  };

/**
 * Reads the file into one buffer, wrapped in the CommonJS module function. Wrapping it as a string would copy several
 * megabytes again.
 */
function readAsModuleFunction(filename: string): Buffer {
  const [head, tail] = ['(function (module, exports, require, __filename, __dirname) {', '\n})'];
  const descriptor = openSync(filename, 'r');
  try {
    const bytes = Buffer.allocUnsafe(head.length + fstatSync(descriptor).size + tail.length);
    let end = bytes.write(head);
    let bytesRead: number;
    do {
      bytesRead = readSync(descriptor, bytes, end, bytes.length - tail.length - end, null);
      end += bytesRead;
    } while (bytesRead > 0);
    return bytes.subarray(0, end + bytes.write(tail, end));
  } finally {
    closeSync(descriptor);
  }
}
