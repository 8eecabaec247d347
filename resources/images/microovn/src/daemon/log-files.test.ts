import { closeSync, mkdtempSync, openSync, readFileSync, rmSync, statSync, writeFileSync, writeSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { rotateLargeLogs } from './log-files.ts';

let folder: string;
beforeEach(() => (folder = mkdtempSync(join(tmpdir(), 'logs-'))));
afterEach(() => rmSync(folder, { recursive: true }));

const at = (name: string) => join(folder, name);

test('empties a log that is too long while it is open, and keeps one copy', () => {
  const writer = openSync(at('a.log'), 'a');
  for (const line of ['first', 'second', 'third']) {
    writeSync(writer, `${line} ${'x'.repeat(100)}\n`);
    rotateLargeLogs(folder, 50);
    writeSync(writer, `after ${line}\n`);
  }
  closeSync(writer);
  expect(readFileSync(at('a.log'), 'utf8')).toBe('after third\n');
  expect(readFileSync(at('a.log.1'), 'utf8')).toMatch(/^after second\nthird x+\n$/);
});

test('ignores short logs, other files and a missing folder', () => {
  writeFileSync(at('a.log'), 'short\n');
  writeFileSync(at('b.txt'), 'x'.repeat(100));
  rotateLargeLogs(folder, 50);
  rotateLargeLogs(at('none'), 50);
  expect([statSync(at('a.log')).size, statSync(at('b.txt')).size]).toEqual([6, 100]);
});
