import { mkdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { homedir } from 'node:os';
import { dirname, join } from 'node:path';
import { Script } from 'node:vm';
import zlib from 'node:zlib';
import { cacheFolder } from '../../lib/user-folders.ts';

/** Bytes at the start of a file of compiled code: the checksum of the source and the code. V8 only compares the length of the source. */
const sumBytes = 4;

/**
 * Where the compiled code for a command line is kept. Each verb has its own file, because V8 only compiles the functions that run.
 * @returns null if nothing is to be kept: with the home folder of another user, as under `sudo` on macOS, and before Node 22.2, except in 20
 */
export function codeFile(words: readonly string[]): string | null {
  const verb = words.some((word) => ['--help', '-h'].includes(word)) ? 'help' : words[0]?.replace(/^-+/, '');
  // A server would hold all the code in memory that it has ever run.
  if (verb === undefined || verb === 'serve' || !/^\w+$/.test(verb) || zlib.crc32 === undefined) return null;
  return orNull(() => {
    const { platform, env, arch, versions } = process;
    const home = homedir();
    return isOwn(home) ? join(cacheFolder({ platform, env, home }), 'code', `${verb}-${arch}-${versions.v8}`) : null;
  });
}

/**
 * Runs a CommonJS file, with the code that an earlier process has compiled from it, if there is any. Node only does this itself from version 22.8.
 * @returns a function that keeps what has been compiled by then, unless the kept code was used. It never throws
 */
export function runScript(filename: string, kept: string | null): () => void {
  const source = readFileSync(filename);
  const sum = (code: Buffer) => zlib.crc32(code, zlib.crc32(source));
  const cachedData = kept === null ? null : orNull(() => readCode(kept, sum));
  const wrapped = `(function (module, exports, require, __filename, __dirname) {${source.toString()}\n})`;
  const script = new Script(wrapped, { filename, ...(cachedData === null ? {} : { cachedData }) });
  const module = { exports: {} };
  const run = script.runInThisContext() as (...given: unknown[]) => void;
  run(module, module.exports, createRequire(filename), filename, dirname(filename));
  return () => {
    if (kept === null || script.cachedDataRejected === false) return;
    orNull(() => writeCode(kept, script.createCachedData(), sum));
  };
}

type Sum = (code: Buffer) => number;

function readCode(file: string, sum: Sum): Buffer | null {
  if (!isOwn(file)) return null;
  const bytes = readFileSync(file);
  const code = bytes.subarray(sumBytes);
  return bytes.readUInt32BE() === sum(code) ? code : null;
}

function writeCode(file: string, code: Buffer, sum: Sum): void {
  const bytes = Buffer.concat([Buffer.alloc(sumBytes), code]);
  bytes.writeUInt32BE(sum(code));
  mkdirSync(dirname(file), { recursive: true, mode: 0o700 });
  // If two commands write at once, or one is killed, the checksum is wrong and the next command writes it again.
  writeFileSync(file, bytes, { mode: 0o600 });
}

/** Code that another user could have written is never run. Windows has no user ids, but its folder is private. */
function isOwn(path: string): boolean {
  return process.geteuid === undefined || statSync(path).uid === process.geteuid();
}

/** Without the kept code a command only starts more slowly, so a missing file or a full or read-only disk is no error. */
function orNull<T>(work: () => T): T | null {
  try {
    return work();
  } catch {
    return null;
  }
}
