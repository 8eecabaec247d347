import { execFileSync } from 'node:child_process';
import { symlinkSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { folderLimits } from '../../../../shared/model/recipe-folder.ts';
import { createFolderWithFiles, buildMinimalRecipeFiles, writeFiles } from '../../../../test/fakes/own-recipes.ts';
import {
  readRecipeFolder,
  readUpload,
  resolveRecipeFolder,
  fingerprintFolder,
  type FolderFiles,
} from './folder-files.ts';
import { buildRecipeManifest, computeVersionHash, parseRecipeManifest } from './version.ts';

const hash = ({ files }: FolderFiles) => computeVersionHash(buildRecipeManifest(files));
const said = ({ problems }: FolderFiles) => problems.map(({ file, message }) => `${file}: ${message}`);
const upload = (files: Readonly<Record<string, string>>) =>
  readUpload(Object.entries(files).map(([path, text]) => ({ path, base64: Buffer.from(text).toString('base64') })));
const files = { 'recipe.yaml': 'a: 1\n', Dockerfile: 'FROM x\n', 'bin/run': '#!/bin/sh\ntrue\n', 'README.md': 'Hi\n' };

it('has the hash that labs have stored', () => {
  expect(hash(upload(files))).toBe('aa5c340ccadbfc5fedcb8b54aabd40ceab4ce5ed7ab141b26da9dd9fda496329');
});

it('has the same hash however it is saved and sent', () => {
  const windows = Object.entries(files).map(
    ([path, text]) => [path, `\ufeff${text.replaceAll('\n', '\r\n')}`] as const,
  );
  const folder = createFolderWithFiles({
    ...Object.fromEntries(windows),
    Dockerfile: Buffer.from('\ufeffFROM x\r\n', 'utf16le'),
    '.git/config': 'x',
    '.env': 'x',
    'bin/run~': 'x',
  });
  expect(readRecipeFolder(folder)).toEqual(upload(files));
  expect(readRecipeFolder(folder).files.map(({ path, mode }) => `${path} ${mode.toString(8)}`)).toEqual([
    'Dockerfile 644',
    'README.md 644',
    'bin/run 755',
    'recipe.yaml 644',
  ]);
});

it('gets another hash from every file and name, and another image only from those of the build', () => {
  const { 'bin/run': script, ...others } = files;
  const changed = [...Object.keys(files).map((path) => ({ ...files, [path]: 'new' })), { ...others, 'bin/go': script }];
  expect(new Set([files, ...changed].map((one) => hash(upload(one)))).size).toBe(6);
  const { build } = buildRecipeManifest(upload(files).files);
  expect(changed.map((one) => buildRecipeManifest(upload(one).files).build === build)).toEqual([
    true,
    false,
    false,
    true,
    false,
  ]);
});

it('takes a label only for the version that it describes', () => {
  const carried = buildRecipeManifest(upload(files).files);
  const read = (label: object) => parseRecipeManifest(JSON.stringify(label), computeVersionHash(carried));
  expect(read(carried)).toEqual(carried);
  expect([read({ ...carried, text: 'a: 2\n' }), read({ ...carried, build: carried.other }), read([])]).toEqual([
    null,
    null,
    null,
  ]);
});

it('leaves binary files as they are', () => {
  const program = Buffer.from('\x7fELF\0\r\n', 'latin1');
  expect(readRecipeFolder(createFolderWithFiles({ tool: program })).files).toEqual([
    { path: 'tool', content: program, mode: 0o755 },
  ]);
});

it('only reads regular files within the folder', ({ skip }) => {
  skip(process.platform === 'win32', 'links need a privilege there, and there are no named pipes in folders');
  const folder = createFolderWithFiles({ ...buildMinimalRecipeFiles(), '.env': 'secret', 'sub/a': 'a' });
  const outside = createFolderWithFiles({ key: 'secret' });
  const links = {
    away: join(outside, 'key'),
    folder: 'sub',
    gone: 'none',
    hidden: '.env',
    inside: 'sub/a',
    loop: 'loop',
  };
  for (const [name, target] of Object.entries(links)) symlinkSync(target, join(folder, name));
  execFileSync('mkfifo', [join(folder, 'pipe')]);
  const read = readRecipeFolder(folder);
  expect(read.files.map(({ path }) => path)).toEqual(['Dockerfile', 'inside', 'recipe.yaml', 'sub/a']);
  expect(said(read).map((line) => line.replace('It cannot be part of a recipe: ', ''))).toEqual([
    'away: it is a link that leaves the folder.',
    'folder: it is a link to a folder.',
    'gone: it does not exist, or is a link to nothing.',
    'hidden: it is a link to a hidden file.',
    'loop: it is a link to itself.',
    'pipe: it is a pipe, a socket or a device.',
  ]);
});

it('stops at its limits', () => {
  const folder = createFolderWithFiles({ large: '' });
  truncateSync(join(folder, 'large'), folderLimits.bytes + 1);
  expect(said(readRecipeFolder(folder))).toEqual(['large: A recipe can have at most 128 MiB.']);
  const many = Array.from({ length: folderLimits.files + 5 }, (_, index) => [`f${index}`, ''] as const);
  expect(said(upload(Object.fromEntries(many)))).toEqual(['f1000: A recipe can have at most 1000 files and folders.']);
});

it.each(['../up', '/root', 'a//b', 'a\\b', 'c:d', 'a\u001bb', 'a\u202eb', 'DOCKERFILE', 'Dockerfile/below'])(
  'refuses the path %j',
  (path) => expect(upload({ ...files, [path]: 'x' }).problems).not.toEqual([]),
);

it('finds the folder of a recipe.yaml, and says why something else is none', () => {
  const folder = createFolderWithFiles({ ...buildMinimalRecipeFiles(), 'sub/a': '' });
  expect(resolveRecipeFolder(join(folder, 'recipe.yaml'))).toBe(folder);
  expect(() => resolveRecipeFolder(join(folder, 'sub'))).toThrow('it has no recipe.yaml');
  expect(() => resolveRecipeFolder(join(folder, 'Dockerfile'))).toThrow('it is not a folder');
  expect(() => resolveRecipeFolder(join(folder, 'none'))).toThrow('it does not exist');
});

it('has a stamp that changes with its files', () => {
  const folder = createFolderWithFiles({ ...buildMinimalRecipeFiles(), 'sub/a': 'a' });
  const before = fingerprintFolder(folder);
  expect(fingerprintFolder(folder)).toBe(before);
  writeFiles(folder, { 'sub/a': 'ab' });
  expect([
    fingerprintFolder(folder) === before,
    fingerprintFolder(join(folder, 'sub')),
    fingerprintFolder(join(folder, 'none')),
  ]).toEqual([false, null, null]);
});
