import { expect, it } from 'vitest';
import { createFolderWithFiles } from '../../../../test/fakes/own-recipes.ts';
import { readRecipeFolder } from './folder-files.ts';
import { getRecipeImageName, findRecipeImageSource } from './recipe-images.ts';
import { convertWindowsScript } from './windows-scripts.ts';

const script = '#!/bin/sh\necho Grüße\n';
const saved = script.replaceAll('\n', '\r\n');
const latin = (text: string) => Buffer.from(text, 'latin1');
const read = (path: string, content: Buffer) => readRecipeFolder(createFolderWithFiles({ [path]: content })).files;

it.each([
  ['Windows-1252', latin(saved)],
  ['UTF-16', Buffer.from(`\ufeff${saved}`, 'utf16le')],
  ['UTF-16 without a byte order mark', Buffer.from(saved, 'utf16le')],
  ['big-endian UTF-16', Buffer.from(`\ufeff${saved}`, 'utf16le').swap16()],
])('builds a script in %s as one that runs, and hashes the bytes that were saved', async (_name, content) => {
  const files = read('hello', content);
  expect(files[0]?.content).toEqual(content);
  expect(files.map(convertWindowsScript)).toEqual([{ path: 'hello', content: Buffer.from(script), mode: 0o755 }]);
  const packed = await findRecipeImageSource(getRecipeImageName('a', '0'.repeat(64)), () => files)?.pack('parent');
  expect(Buffer.from(packed ?? []).toString()).toContain(script);
});

it('converts a script that is only sourced, and does not make it a program', () => {
  expect(read('lib.sh', latin('a=ü\r\n')).map(convertWindowsScript)).toMatchObject([
    { content: Buffer.from('a=ü\n'), mode: 0o644 },
  ]);
});

it.each(['#!/bin/sh\r\necho \xcf\xf0\xe8\xe2\xe5\xf2\r\n', '#!/usr/bin/python3\r\n# coding: cp1252\r\nprint("ü")\r\n'])(
  'only converts the line ends of %j',
  (text) =>
    expect(read('run', latin(text)).map(convertWindowsScript)[0]?.content).toEqual(latin(text.replaceAll('\r', ''))),
);

it.each([
  ['run', latin(script)],
  ['installer', latin('#!/bin/sh\nexit\n\xff\r\n')],
  ['rows.csv', latin('ü\r\n')],
  ['rows.txt', Buffer.from('\ufeffa\r\n', 'utf16le')],
])('leaves %s as it is', (path, content) =>
  expect(read(path, content).map(convertWindowsScript)[0]?.content).toEqual(content),
);
