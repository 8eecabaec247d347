import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import {
  chmodSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import * as v from 'valibot';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { uploadPart } from '../../../shared/model/upload.ts';
import { startLocalNode, type LocalNode } from '../../../test/fakes/engines/local-node.ts';
import { buildNodeProgramCommand } from '../commands/program.ts';
import { Uploads } from './uploads.ts';

// The program in the node needs Linux.
describe.runIf(process.platform === 'linux')('an upload', () => {
  let node: LocalNode;
  let uploads: Uploads;
  const at = (...names: string[]) => join(node.folder, ...names);
  const start = (names: string[], replace: string[] = []) =>
    uploads.start({ lab: 'a', node: 'node-1', folder: node.folder, names, replace });
  const file = (id: string, path: string, text: string, size = text.length) =>
    uploads.write({ id, entry: { path, size }, base64: btoa(text) });

  beforeEach(async () => {
    node = await startLocalNode();
    uploads = new Uploads(node.engine);
  });
  afterEach(() => {
    vi.useRealTimers();
    node.remove();
  });

  it('places files and folders with odd and long names, in parts, once all has arrived', async () => {
    const [odd, long, bytes] = ['-ä "$(x)"\n*', 'l'.repeat(200), randomBytes(1500)];
    const id = await start([odd, 'tree']);
    await uploads.write({ id, entry: { path: odd, size: 1500 }, base64: bytes.subarray(0, 700).toString('base64') });
    await uploads.write({ id, base64: bytes.subarray(700).toString('base64') });
    await uploads.write({ id, entry: { path: 'tree/empty', size: null }, base64: '' });
    await file(id, `tree/${long}/${long}`, '');
    expect(readdirSync(node.folder).filter((name) => !name.startsWith('.quorate-cp-'))).toEqual([]);
    await uploads.end(id);
    expect(readFileSync(at(odd)).equals(bytes)).toBe(true);
    expect(readdirSync(at('tree'), { recursive: true }).toSorted()).toEqual(['empty', long, `${long}/${long}`]);
  });

  it('replaces only what it may, even if a file has appeared meanwhile', async () => {
    writeFileSync(at('old'), 'old');
    chmodSync(at('old'), 0o640);
    const copy = async (meanwhile: () => void) => {
      const id = await start(['old', 'new'], ['old']);
      await file(id, 'old', 'mine');
      await file(id, 'new', 'mine');
      meanwhile();
      await uploads.end(id);
    };
    await copy(() => undefined);
    expect([readFileSync(at('old'), 'utf8'), statSync(at('old')).mode & 0o777]).toEqual(['mine', 0o640]);
    const theirs = () => ['old', 'new'].forEach((name) => writeFileSync(at(name), 'theirs'));
    await expect(copy(theirs)).rejects.toMatchObject({ detail: expect.stringContaining('/new exists by now') });
    expect(['old', 'new'].map((name) => readFileSync(at(name), 'utf8'))).toEqual(['theirs', 'theirs']);
  });

  it('changes nothing if its input ends between two files', async () => {
    const attach = vi.spyOn(node.engine, 'attach');
    mkdirSync(at('tree'));
    await file(await start(['tree'], ['tree']), 'tree/first', 'one');
    (await attach.mock.results[0]?.value).endInput();
    await vi.waitUntil(() => node.programs.running === 0, { timeout: 9000 });
    expect(readdirSync(at('tree'))).toEqual([]);
  });

  it('leaves nothing behind if its program is killed, once the next agent has started', async () => {
    writeFileSync(at('a'), 'old');
    const id = await start(['a'], ['a']);
    await file(id, 'a', 'one', 4);
    await vi.waitUntil(() => readdirSync(node.folder, { recursive: true }).length === 3, { timeout: 9000 });
    node.killProgram();
    await vi.waitUntil(() => node.programs.running === 0, { timeout: 9000 });
    await expect(uploads.write({ id, base64: btoa('!') })).rejects.toThrow('The node is still running');
    const [perl = '', ...words] = buildNodeProgramCommand('agent');
    execFileSync(perl, words, { input: '' });
    await vi.waitUntil(() => readdirSync(node.folder).length === 1, { timeout: 9000 });
    expect(readFileSync(at('a'), 'utf8')).toBe('old');
  });

  it('completes a file that was being written in place when its node was killed', async () => {
    mkdirSync(at('drafts'));
    writeFileSync(at('drafts', '0'), 'new');
    writeFileSync(at('a'), 'nld and longer');
    const records = ['W', at('drafts'), '', 'P', at('drafts', '0'), at('a'), ''];
    const journal = `/var/tmp/.quorate-journal-${randomBytes(4).toString('hex')}`;
    // The agent of another test must not find it empty.
    writeFileSync(journal.replace('journal', 'next'), records.join('\0'));
    renameSync(journal.replace('journal', 'next'), journal);
    const [perl = '', ...words] = buildNodeProgramCommand('agent');
    execFileSync(perl, words, { input: '' });
    await vi.waitUntil(() => !existsSync(journal), { timeout: 9000 });
    expect([readFileSync(at('a'), 'utf8'), readdirSync(node.folder)]).toEqual(['new', ['a']]);
  });

  it('ends if a file has another size than announced', async () => {
    const [short, long] = [await start(['a']), await start(['a'])];
    await file(short, 'a', 'one', 4);
    await expect(uploads.end(short)).rejects.toThrow('fewer bytes');
    await expect(file(long, 'a', 'one', 2)).rejects.toThrow('more bytes');
    await expect(uploads.end(long)).rejects.toThrow('was interrupted');
  });

  it('ends if its page sends no more', async () => {
    vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
    const id = await start(['a']);
    vi.advanceTimersByTime(60_000);
    await expect(file(id, 'a', 'one')).rejects.toThrow('was interrupted');
  });
});

it.each(['../a', '/a', 'a//b', 'a/.', ''])('the path "%s" is refused', (path) => {
  expect(v.is(uploadPart, { id: '', entry: { path, size: 0 }, base64: '' })).toBe(false);
});
