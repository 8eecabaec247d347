import { randomBytes } from 'node:crypto';
import { chmodSync, mkdirSync, readFileSync, symlinkSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { extract } from 'tar-stream';
import { expect, it, onTestFinished, vi } from 'vitest';
import { startLocalNode } from '../../../test/fakes/engines/local-node.ts';
import type { ReceivedCopyFrame } from '../../engines/nodes/outbound-copy.ts';
import { readCopyEntries } from './copy-entries.ts';
import { Downloads } from './downloads.ts';

vi.setConfig({ testTimeout: 60_000 });
const { signal } = new AbortController();

/** Downloads from this machine, through the real `send-files.pl`. */
async function setUp() {
  const node = await startLocalNode();
  const downloads = new Downloads(node.engine);
  onTestFinished(async () => {
    await downloads.closeAll();
    node.remove();
  });
  const open = (path: string) => downloads.open({ lab: 'a', node: 'node-1', path }, signal);
  const download = async (path: string) => {
    const opened = await open(path);
    const parts: Buffer[] = [];
    for (;;) {
      const part = await downloads.read(opened.id, signal);
      if (part.base64 === null) return { ...opened, content: Buffer.concat(parts), remarks: part.remarks };
      parts.push(Buffer.from(part.base64, 'base64'));
    }
  };
  return { node, downloads, open, download };
}

it('streams a file of several parts, with its name and size', async () => {
  const { node, download } = await setUp();
  const content = randomBytes(1_300_000);
  writeFileSync(join(node.folder, 'wal.bin'), content);
  const result = await download(join(node.folder, 'wal.bin'));
  expect(result).toMatchObject({ fileName: 'wal.bin', bytes: content.length, remarks: [] });
  expect(result.content.equals(content)).toBe(true);
});

it('streams a file that reports the size 0', async ({ skip }) => {
  skip(process.platform !== 'linux', 'It needs /proc.');
  const { download } = await setUp();
  const { bytes, content } = await download('/proc/version');
  expect([bytes, content.toString()]).toEqual([null, readFileSync('/proc/version', 'utf8')]);
});

it('packs a folder as a tar archive, with links, modes, empty and sparse files', async () => {
  const { node, download } = await setUp();
  const folder = join(node.folder, 'data');
  const large = randomBytes(700_000);
  mkdirSync(join(folder, 'sub'), { recursive: true });
  writeFileSync(join(folder, 'empty'), '');
  writeFileSync(join(folder, 'sparse'), 'x');
  truncateSync(join(folder, 'sparse'), 900_000);
  writeFileSync(join(folder, 'sub', 'large'), large);
  writeFileSync(join(folder, 'tool'), 'true');
  chmodSync(join(folder, 'tool'), 0o4750);
  symlinkSync('sub/large', join(folder, 'link'));
  const { fileName, content } = await download(`${folder}/`);
  expect(fileName).toBe('data.tar');
  const entries = extract();
  Readable.from(content).pipe(entries);
  const found = new Map<string, { type: unknown; mode: unknown; linkname: unknown; content: Buffer }>();
  for await (const entry of entries) {
    const { name, type, mode, linkname } = entry.header;
    found.set(name, { type, mode, linkname, content: await buffer(entry) });
  }
  expect([...found].map(([name, { type, content: bytes }]) => [name, type, bytes.length])).toEqual([
    ['data', 'directory', 0],
    ['data/empty', 'file', 0],
    ['data/link', 'symlink', 0],
    ['data/sparse', 'file', 900_000],
    ['data/sub', 'directory', 0],
    ['data/sub/large', 'file', 700_000],
    ['data/tool', 'file', 4],
  ]);
  expect(found.get('data/sub/large')?.content.equals(large)).toBe(true);
  expect(found.get('data/link')?.linkname).toBe('sub/large');
  expect(found.get('data/tool')?.mode).toBe(0o750);
});

it('refuses a missing path, and leaves no program in the node', async () => {
  const { node, open } = await setUp();
  await expect(open(join(node.folder, 'missing'))).rejects.toMatchObject({
    code: 'command/failed',
    detail: expect.stringContaining('No such file'),
  });
  expect(node.programs).toEqual({ started: 1, running: 0 });
});

it('stops the program when a download is closed halfway', async () => {
  const { node, downloads, open } = await setUp();
  writeFileSync(join(node.folder, 'large'), randomBytes(3_000_000));
  const { id } = await open(node.folder);
  await downloads.read(id, signal);
  await downloads.close(id);
  expect(node.programs).toEqual({ started: 1, running: 0 });
  await expect(downloads.read(id, signal)).rejects.toThrow('interrupted');
});

const frame = (type: string, content = '', number = 0): ReceivedCopyFrame => [type, number, Buffer.from(content)];

it.each([
  ['a path that leads upwards', [frame('D'), frame('D', '..')]],
  ['an absolute path', [frame('D'), frame('D', '/etc')]],
  ['a path through a link', [frame('D'), frame('L', 'out\0/etc'), frame('F', 'out/passwd')]],
  ['a file in place of a link', [frame('D'), frame('L', 'out\0/etc/passwd'), frame('F', 'out')]],
  ['a copy without its end', [frame('D')]],
])('refuses %s', async (_what, frames) => {
  const entries = readCopyEntries(Readable.from(frames)[Symbol.asyncIterator](), () => undefined);
  const paths: string[] = [];
  const readAll = async () => {
    for await (const { path } of entries) paths.push(path);
  };
  await expect(readAll()).rejects.toThrow('cannot be copied');
  expect(paths.filter((path) => path !== '')).toEqual(frames.length === 3 ? ['out'] : []);
});
