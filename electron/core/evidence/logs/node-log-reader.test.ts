import { spawnSync } from 'node:child_process';
import {
  appendFileSync,
  createReadStream,
  existsSync,
  mkdirSync,
  mkdtempSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, expect, it } from 'vitest';
import type { FoundNode } from '../../../engines/found-resources.ts';
import { readStreamTail, type FileTail } from '../../../lib/file-end.ts';
import { NodeLogReader } from './node-log-reader.ts';

let path = '';
beforeEach(({ skip }) => {
  skip(process.platform !== 'linux', 'The programs of this machine stand for those of a node.');
  const folder = mkdtempSync(join(tmpdir(), 'quorate-logs-'));
  path = join(folder, 'a.log');
  return () => rmSync(folder, { recursive: true });
});

const line = (second: number, text: string) => `2026-01-01T00:00:0${second}Z ${text}\n`;

/** The logs of a node whose files are those of this machine. It lacks the second log of its recipe. */
function open(mostBytes = 1000) {
  const calls: string[] = [];
  const engine = {
    exec: (_id: string, [program = '', ...words]: readonly string[]) => {
      calls.push(program);
      const { status, stdout, stderr } = spawnSync(program, words, {
        encoding: 'utf8',
        env: { ...process.env, LC_ALL: 'C' },
      });
      return Promise.resolve({ exitCode: status ?? 1, stdout, stderr, timedOut: false });
    },
    copyTailFrom: (_id: string, file: string, most: number): Promise<FileTail | null> => {
      calls.push('copy');
      return existsSync(file) ? readStreamTail(createReadStream(file), most) : Promise.resolve(null);
    },
  };
  const format = { timestampPattern: /^(\S+Z) / };
  const logs = new NodeLogReader(
    engine,
    [
      { name: 'a', path, format },
      { name: 'b', path: `${path}.none`, format },
    ],
    mostBytes,
  );
  const look = (node: Partial<FoundNode> = {}) =>
    logs.poll(
      { id: '1', node: 'node-1', state: 'running', since: 1, ...node } as FoundNode,
      new AbortController().signal,
    );
  const texts = async (node?: Partial<FoundNode>) => (await look(node)).lines.map(({ text }) => text);
  return { engine, calls, look, texts };
}

it('returns each line once and whole, and only asks for sizes while nothing is written', async () => {
  const { texts, calls } = open();
  writeFileSync(path, `${line(1, 'one')}2026-01-01T00:00:01Z twö`);
  expect(await texts()).toEqual(['one']);
  appendFileSync(path, ' more\n');
  expect(await texts()).toEqual(['twö more']);
  calls.length = 0;
  expect([await texts(), calls]).toEqual([[], ['stat']]);
});

it('reads all logs with one program, and names the one that it cannot read', async () => {
  const { look, texts, calls } = open();
  writeFileSync(path, line(1, 'one'));
  writeFileSync(`${path}.none`, line(2, 'two'));
  expect([await texts(), calls]).toEqual([
    ['one', 'two'],
    ['stat', 'perl'],
  ]);
  appendFileSync(path, line(3, 'three'));
  rmSync(`${path}.none`);
  mkdirSync(join(`${path}.none`, 'a'.repeat(100)), { recursive: true });
  expect(await look()).toMatchObject({
    lines: [{ text: 'three' }],
    notes: [{ text: `Cannot read ${path}.none of node-1: Is a directory` }],
  });
});

it('has the last lines of a node that was killed, and continues after its start', async () => {
  const { texts, calls } = open();
  writeFileSync(path, line(1, 'one'));
  await texts();
  appendFileSync(path, line(1, 'last words'));
  expect(await texts({ state: 'stopped' })).toEqual(['last words']);
  calls.length = 0;
  expect([await texts({ state: 'stopped' }), calls]).toEqual([[], []]);
  appendFileSync(path, line(1, 'back'));
  expect(await texts()).toEqual(['back']);
});

it('continues after a file was rotated, emptied, or restored with its node', async () => {
  const { texts } = open();
  writeFileSync(path, line(1, 'one'));
  await texts();
  renameSync(path, `${path}.1`);
  writeFileSync(path, line(2, 'a new and longer file'));
  expect(await texts()).toEqual(['a new and longer file']);
  writeFileSync(path, line(3, 'short'));
  expect(await texts()).toEqual(['short']);
  writeFileSync(path, line(1, 'one') + line(4, 'restored'));
  expect(await texts({ id: '2' })).toEqual(['restored']);
});

it.each(['running', 'paused', 'stopped'] as const)(
  'says from when on a long file of a %s node is complete',
  async (state) => {
    writeFileSync(path, line(1, 'one') + line(2, 'two') + line(3, 'three'));
    expect(await open(40).look({ state })).toMatchObject({
      lines: [{ text: 'three' }],
      completeFrom: Date.parse('2026-01-01T00:00:03Z'),
    });
  },
);

it('tells a node without logs from one whose logs cannot be read', async () => {
  const { engine, look } = open();
  expect((await look()).notes).toEqual([{ node: 'node-1', text: 'node-1 has no log files.', failed: false }]);
  engine.copyTailFrom = () => Promise.reject(new Error('The machine is off.'));
  expect((await look({ state: 'stopped' })).notes).toEqual([
    { node: 'node-1', text: 'Cannot read the logs of node-1: The machine is off.', failed: true },
  ]);
});
