import { execFileSync } from 'node:child_process';
import { PassThrough } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { pack } from 'tar-stream';
import { expect, it } from 'vitest';
import { listTarFolder, readFirstTarFileTail, readTarFolder, packTar } from './tar.ts';

const text = (value: string) => Buffer.from(value);
const deep = `${'folder/'.repeat(20)}${'f'.repeat(90)}`;

it('packs names, modes, owner and contents so that tar can read them', async () => {
  const archive = await packTar([
    { path: 'Dockerfile', content: text('FROM x\n'), mode: 0o644 },
    { path: deep, content: Buffer.alloc(513, 'y'), mode: 0o755 },
  ]);
  const listing = execFileSync('tar', ['-tvf', '-'], { input: archive, encoding: 'utf8' }).trim().split('\n');
  expect(listing).toEqual([
    expect.stringMatching(/^-rw-r--r--\s+root\/root\s+7 1970-01-01 \S+ Dockerfile$/),
    expect.stringMatching(new RegExp(`^-rwxr-xr-x\\s+root/root\\s+513 .* ${deep}$`)),
  ]);
  expect(execFileSync('tar', ['-xOf', '-', deep], { input: archive })).toEqual(Buffer.alloc(513, 'y'));
});

it('finds the first file in its own archives and in those of tar, after folders', async () => {
  const own = await packTar([{ path: 'a', content: text('hello'), mode: 0o600 }]);
  expect(await readFirstTarFileTail(own, 2)).toEqual({ fileSize: 5, bytes: text('lo') });
  const folder = execFileSync('tar', ['-cf', '-', '-C', '/etc', '--no-recursion', '.', 'hostname']);
  expect((await readFirstTarFileTail(folder, 1000))?.bytes).toEqual(execFileSync('cat', ['/etc/hostname']));
  expect(await readFirstTarFileTail(Buffer.alloc(1024), 1000)).toBeNull();
});

it('fails if an archive ends or breaks in the middle of its file', async () => {
  const half = (await packTar([{ path: 'a', content: Buffer.alloc(9000), mode: 0o600 }])).subarray(0, 5000);
  await expect(readFirstTarFileTail(half, 10)).rejects.toThrow();
  const breaking = new PassThrough();
  const reading = readFirstTarFileTail(breaking, 10);
  breaking.write(half, () => setImmediate(() => breaking.destroy(new Error('aborted'))));
  await expect(reading).rejects.toThrow();
});

it('packs the same files to the same bytes', async () => {
  const files = [{ path: 'a', content: text('hi'), mode: 0o600 }];
  expect(await packTar(files)).toEqual(await packTar(files));
});

it('reports an archive that breaks off as unreadable', async () => {
  const archive = pack();
  archive.entry({ name: 'folder', type: 'directory' });
  archive.entry({ name: 'folder/file' }, Buffer.alloc(4000));
  archive.finalize();
  const truncated = (await buffer(archive)).subarray(0, 2000);
  for (const read of [readTarFolder, listTarFolder, (bytes: Buffer) => readFirstTarFileTail(bytes, 10)])
    await expect(read(truncated)).rejects.toMatchObject({ code: 'source/unreadable' });
});
