import { chownSync, mkdtempSync, readFileSync, rmSync, statSync, utimesSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { getCodeCachePath, runWithCodeCache } from './code-cache.ts';

const isRoot = process.geteuid?.() === 0;
let folder = '';
const at = (...names: string[]) => join(folder, ...names);
const kept = () => at('code', 'list');
const workFor = (ms: number) => vi.spyOn(process, 'cpuUsage').mockReturnValue({ user: ms * 1000, system: 0 });

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'quorate-code-'));
  vi.stubEnv('HOME', folder);
  workFor(0);
});
afterEach(() => {
  vi.unstubAllEnvs();
  vi.restoreAllMocks();
  rmSync(folder, { recursive: true });
});

/** Runs a script that writes this word into a file. Returns what it wrote, and whether its code was kept anew. */
function run(word: string, file = kept()) {
  writeFileSync(at('main.cjs'), `require('node:fs').writeFileSync(__dirname + '/said', '${word}');`);
  const isThere = () => statSync(kept(), { throwIfNoEntry: false });
  if (isThere()) utimesSync(kept(), 0, 0);
  runWithCodeCache(at('main.cjs'), file)();
  return { said: readFileSync(at('said'), 'utf8'), isWritten: (isThere()?.mtimeMs ?? 0) > 0 };
}

it('keeps the compiled code once, and then uses it', () => {
  expect(run('one')).toEqual({ said: 'one', isWritten: true });
  expect(run('one')).toEqual({ said: 'one', isWritten: false });
});

it('keeps the code again after a command that has worked much longer than those with kept code before it', () => {
  const isWrittenAfter = (ms: number) => {
    workFor(ms);
    return run('one').isWritten;
  };
  expect([400, 200, 220, 400, 200, 420].map(isWrittenAfter)).toEqual([true, true, false, true, false, false]);
});

it('does not run the code of another source with the same length', () => {
  run('old');
  expect(run('new')).toEqual({ said: 'new', isWritten: true });
});

it.each([
  ['empty', () => Buffer.alloc(0)],
  ['cut off', (bytes: Buffer) => bytes.subarray(0, -8)],
  ['partly zeroes', (bytes: Buffer) => bytes.fill(0, 100, 200)],
])('replaces code that is %s', (_name, damage) => {
  run('one');
  writeFileSync(kept(), damage(readFileSync(kept())));
  expect(run('one')).toEqual({ said: 'one', isWritten: true });
});

it('runs the script if its code cannot be kept', () => {
  expect(run('one', at('main.cjs', 'below-a-file'))).toEqual({ said: 'one', isWritten: false });
});

it.runIf(isRoot)('does not use the code or the home folder of another user', () => {
  run('one');
  chownSync(kept(), 1234, 1234);
  expect(run('one').isWritten).toBe(true);
  chownSync(folder, 1234, 1234);
  expect(getCodeCachePath(['list'])).toBeNull();
});

it('has a file for each verb, and none for what is not a word', () => {
  const verbOf = (...words: string[]) => basename(getCodeCachePath(words) ?? 'none').split('-')[0];
  expect([verbOf('list', '--json'), verbOf('list', '--help'), verbOf('--version')]).toEqual([
    'list',
    'help',
    'version',
  ]);
  expect([verbOf(), verbOf('../list'), verbOf('serve')]).toEqual(['none', 'none', 'none']);
});
