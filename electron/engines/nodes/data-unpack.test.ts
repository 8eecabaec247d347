import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { beforeEach, expect, it, onTestFinished } from 'vitest';
import { packageRoot } from '../../lib/package-root.ts';

beforeEach(({ skip }) => skip(process.platform !== 'linux', 'nodes have the GNU tools'));

/** Unpacks the inputs `0`, `1` and so on, which a script writes. */
function unpack(script: string, ...words: string[]) {
  const folder = mkdtempSync(join(tmpdir(), 'quorate-unpack-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  cpSync(join(packageRoot, 'resources/node-programs/data'), join(folder, 'bin'), { recursive: true });
  for (const name of ['in', 'files']) mkdirSync(join(folder, name));
  execFileSync('bash', ['-ec', script], { cwd: join(folder, 'in') });
  const { status, stdout, stderr } = spawnSync('bash', [join(folder, 'bin/data-unpack'), ...words], {
    encoding: 'utf8',
  });
  const cwd = join(folder, 'files');
  const paths = status === 0 ? readFileSync(join(folder, 'paths'), 'utf8').split('\0').slice(0, -1) : [];
  const lines = paths.map((path) => execFileSync('grep', ['-aHr', '', '--', relative(cwd, path)], { cwd }).toString());
  return { stdout, stderr, files: lines.flatMap((text) => text.trim().split('\n').toSorted()) };
}

it.for([
  ['echo a >0', '-n $(x) ä.sql', ['-n $(x) ä.sql:a']],
  ['{ echo a | gzip; echo b | gzip; } >0', 'a.sql.gz', ['a.sql:a', 'a.sql:b']],
  ['mkdir -p x/y __MACOSX; echo a | gzip >x/y/a.sql.gz; touch x/._y; tar czf 0 x __MACOSX', 'a.tgz', ['a.sql:a']],
  ['mkdir shop; echo t >shop/toc.dat; echo r >shop/1.dat; tar cf 0 shop', 'a.tar', ['shop/1.dat:r', 'shop/toc.dat:t']],
  ['mkdir 0; echo t >0/toc.dat', 'schema', ['schema/toc.dat:t']],
] as const)('unpacks %s', ([script, name, files]) => {
  expect(unpack(script, 'unpack', name)).toMatchObject({ stderr: '', files });
});

it('keeps two files with one name apart, and in their order', () => {
  expect(unpack('echo a >0; echo b | gzip >1', 'unpack', 'x', 'x.gz').files).toEqual([
    'x:a',
    expect.stringMatching(/\/x:b$/),
  ]);
});

it('names a link as left out', () => {
  const { stdout, files } = unpack('echo a >a; ln -s a link; tar cf 0 a link', 'unpack', 'a.tar');
  expect([stdout, files]).toEqual([expect.stringContaining('left-out link: '), ['a:a']]);
});

it.for([
  ['seq 9999 | gzip >whole; head -c 999 whole >0', 'gzip cannot unpack it: gzip: stdin: unexpected end of file'],
  ['seq 9999 >a; tar cf whole a; head -c 9999 whole >0', 'Unexpected EOF'],
  [String.raw`printf '7z\xbc\xaf\x27\x1c' >0`, 'it is a 7z archive'],
  ['mkdir 0', 'it has no files'],
] as const)('refuses %s', ([script, reason]) => {
  expect(unpack(script, 'unpack', 'x')).toMatchObject({ stderr: expect.stringContaining(reason), files: [] });
});

it('leaves an archive as it is for a recipe that reads it itself', () => {
  expect(unpack('touch a; tar cf 0 a', 'keep', 'a.tar').files).toEqual([expect.stringMatching(/^a\.tar:.*ustar/s)]);
});
