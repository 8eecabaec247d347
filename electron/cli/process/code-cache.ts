import { isAscii } from 'node:buffer';
import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname } from 'node:path';
import { Script } from 'node:vm';
import { cacheFile, checksum, readCached, writeCached } from '../../lib/cache-file.ts';

/**
 * Where the compiled code for a command line is kept. Each verb has its own file, because V8 only compiles the
 * functions that run.
 * @returns null if nothing is to be kept
 */
export function codeFile(words: readonly string[]): string | null {
  const verb = words.some((word) => ['--help', '-h'].includes(word)) ? 'help' : words[0]?.replace(/^-+/, '');
  // A server would hold all the code in memory that it has ever run.
  if (verb === undefined || verb === 'serve' || !/^\w+$/.test(verb)) return null;
  return cacheFile(`${verb}-${process.arch}-${process.versions.v8}`);
}

/** Bytes before the code: the processor time of the command that kept it, in ms. */
const timeBytes = 4;

/**
 * The code is kept again if a command needs this many times that processor time, e.g. `list` once there are labs.
 * Measuring the code would take 8 ms.
 */
const moreWork = 1.25;

/**
 * Runs a CommonJS file, with the code that an earlier process has compiled from it, if there is any. Node only does
 * this itself from version 22.8.
 * @returns a function that keeps what has been compiled by then, unless the kept code was enough. It never throws
 */
export function runScript(filename: string, kept: string | null): () => void {
  const source = readAsFunction(filename);
  // V8 itself only compares the length of the source.
  const sum = kept === null ? 0 : checksum(source);
  const bytes = kept === null ? null : readCached(kept, sum);
  // Node keeps a long Latin-1 string outside of V8's heap, which spares a garbage collection.
  const wrapped = source.toString(isAscii(source) ? 'latin1' : 'utf8');
  const script = new Script(wrapped, { filename, ...(bytes && { cachedData: bytes.subarray(timeBytes) }) });
  const module = { exports: {} };
  const run = script.runInThisContext() as (...given: unknown[]) => void;
  run(module, module.exports, createRequire(filename), filename, dirname(filename));
  const keptTime = bytes === null || script.cachedDataRejected === true ? null : bytes.readUInt32BE();
  return kept === null ? () => {} : keeper(kept, sum, script, keptTime);
}

/** A closure inside `runScript` would hold the source in memory. @param keptTime null if no kept code was used */
const keeper = (file: string, sum: number, script: Script, keptTime: number | null) => (): void => {
  const time = Math.round(process.cpuUsage().user / 1000);
  if (keptTime !== null && time <= keptTime * moreWork) return;
  const head = Buffer.alloc(timeBytes);
  // Without kept code, much of the time went into compiling. With 0, the next command stores its own time.
  head.writeUInt32BE(keptTime === null ? 0 : time);
  writeCached(file, sum, Buffer.concat([head, script.createCachedData()]));
};

/** The file inside a function, in one buffer. Joining strings would copy its megabytes again. */
function readAsFunction(filename: string): Buffer {
  const [head, tail] = ['(function (module, exports, require, __filename, __dirname) {', '\n})'];
  const file = openSync(filename, 'r');
  try {
    const bytes = Buffer.allocUnsafe(head.length + fstatSync(file).size + tail.length);
    let end = bytes.write(head);
    for (let read = 1; read > 0; end += read) read = readSync(file, bytes, end, bytes.length - tail.length - end, null);
    return bytes.subarray(0, end + bytes.write(tail, end));
  } finally {
    closeSync(file);
  }
}
