import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { build } from 'esbuild';
import { beforeEach, expect, it, vi } from 'vitest';
import { replaceFile } from './drafts.ts';

let folder = '';
const at = (name: string) => join(folder, name);
const read = (name: string) => fs.readFileSync(at(name), 'utf8');

beforeEach(({ skip }) => {
  skip(process.platform === 'win32', 'It has no modes and no shell.');
  folder = fs.mkdtempSync(join(tmpdir(), "quorate-it's-"));
  fs.writeFileSync(at('file'), 'old', { mode: 0o640 });
  return () => fs.rmSync(folder, { recursive: true });
});

/**
 * Runs lines in another process, which has `fs`, `FileDrafts`, `replaceFile` and the path `file`.
 * @param limit a line of shell before it
 */
async function inProcess(lines: string, limit = ':'): Promise<unknown[]> {
  const contents = `import { FileDrafts, replaceFile } from './drafts.ts'; const fs = require('fs'), file = ${JSON.stringify(at('file'))}; ${lines}`;
  const built = await build({
    stdin: { contents, resolveDir: import.meta.dirname },
    bundle: true,
    platform: 'node',
    write: false,
  });
  const child = spawn('sh', ['-c', `${limit}; exec "$0"`, process.execPath], { stdio: ['pipe', 'ignore', 'ignore'] });
  child.stdin.end(built.outputFiles[0]?.text);
  return once(child, 'exit');
}

it('replaces a file through a link, and keeps its mode', async () => {
  fs.symlinkSync('file', at('link'));
  await replaceFile(at('link'), 'new');
  await replaceFile(at('fresh'), 'new', 0o700);
  expect([read('file'), fs.statSync(at('file')).mode & 0o777, fs.statSync(at('fresh')).mode & 0o777]).toEqual([
    'new',
    0o640,
    0o700,
  ]);
  expect(fs.readdirSync(folder)).toEqual(['file', 'fresh', 'link']);
});

/** An ACL as Linux stores it, which lets the user 4242 read and write, and the file's group do nothing. */
const acl = `0200000001000600ffffffff020006009210000004000000ffffffff10000600ffffffff20000000ffffffff`;
const python = (code: string, path: string) =>
  execFileSync('python3', ['-c', `import os, sys; path = sys.argv[1]; ${code}`, path], { encoding: 'utf8' });

it.for([
  ['file', 'system.posix_acl_access'],
  ['file', 'user.note'],
  ['.', 'system.posix_acl_default'],
] as const)('keeps the attributes of a file if "%s" has %s', async ([name, attribute], { skip }) => {
  skip(process.platform !== 'linux' || !fs.existsSync('/usr/bin/python3'), 'Python sets the attributes, on Linux.');
  python(`os.setxattr(path, '${attribute}', bytes.fromhex('${acl}'))`, at(name));
  const readAttributes = () => python('print([(n, os.getxattr(path, n)) for n in os.listxattr(path)])', at('file'));
  const before = readAttributes();
  await replaceFile(at('file'), 'new');
  expect([read('file'), readAttributes()]).toEqual(['new', before]);
});

it('replaces a file without attributes in one step', async ({ skip }) => {
  skip(process.platform !== 'linux', 'Only on Linux can Quorate tell that it has none.');
  const reader = await fs.promises.open(at('file'));
  await replaceFile(at('file'), 'new');
  expect(await reader.readFile('utf8').finally(() => reader.close())).toBe('old');
});

it('leaves a file as it was if the disk is full', async () => {
  expect(await inProcess(`void replaceFile(file, 'x'.repeat(99999))`, 'ulimit -f 10')).toEqual([1, null]);
  expect([read('file'), fs.readdirSync(folder)]).toEqual(['old', ['file']]);
});

const draft = `const drafts = new FileDrafts(); fs.writeFileSync(drafts.createForExistingFile(Buffer.from(file)), 'new and longer');`;

it('leaves no draft if its process is killed', async () => {
  expect(await inProcess(`${draft} process.kill(process.pid, 9)`)).toEqual([null, 'SIGKILL']);
  await vi.waitUntil(() => fs.readdirSync(folder).length === 1, { timeout: 9000 });
  expect(read('file')).toBe('old');
});

it('completes a file with two names if its process is killed while that is written', async () => {
  fs.linkSync(at('file'), at('twin'));
  const kill = `const write = fs.writeSync; fs.writeSync = (...all) => { write(...all); process.kill(process.pid, 9); };`;
  expect(await inProcess(`${draft} ${kill} drafts.commit()`)).toEqual([null, 'SIGKILL']);
  await vi.waitUntil(() => fs.readdirSync(folder).length === 2, { timeout: 9000 });
  expect([read('file'), read('twin')]).toEqual(['new and longer', 'new and longer']);
});

it('leaves a file with two names as it was if there is no room for its new end', async () => {
  fs.linkSync(at('file'), at('twin'));
  const full = `const write = fs.writeSync; fs.writeSync = (...all) => { write(...all); throw new Error('full'); };`;
  expect(await inProcess(`${draft} ${full} try { drafts.commit() } finally { drafts.close() }`)).toEqual([1, null]);
  expect([read('file'), fs.readdirSync(folder)]).toEqual(['old', ['file', 'twin']]);
});
