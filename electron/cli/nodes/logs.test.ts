import { afterEach, expect, it } from 'vitest';
import type { LogBatch, LogLine } from '../../../shared/model/logs.ts';
import { runCommandLineInProcess } from '../../../test/fakes/cli/command-line.ts';
import { parseSinceOption } from './logs.ts';

const line = (age: number, text: string, more: Partial<LogLine> = {}): LogLine => ({
  at: Date.now() - age,
  node: 'node-1',
  file: 'a',
  level: 'info',
  text,
  ...more,
});
const batch = (lines: readonly LogLine[], more: Partial<LogBatch> = {}): LogBatch => ({
  first: true,
  lines,
  files: ['a', 'long'],
  notes: [],
  completeFrom: null,
  ...more,
});

let clockOffsetMs = 0;
afterEach(() => void (clockOffsetMs = 0));
const engine = { getForLab: () => ({ health: () => ({ clockOffsetMs }) }) };

/** The lab is destroyed after the last batch. */
function logs(batches: readonly LogBatch[], ...words: readonly string[]) {
  const subscribe = (_topic: string, _input: object, push: (value: LogBatch) => void, end: (error: null) => void) => {
    const timers = [...batches.map((one) => setTimeout(() => push(one))), setTimeout(() => end(null))];
    return () => timers.forEach((timer) => clearTimeout(timer));
  };
  return runCommandLineInProcess(
    { client: { call: () => Promise.resolve({ state: 'ready' }), subscribe }, engine },
    'logs',
    'x',
    ...words,
  );
}

it('prints what there is, and new lines only with --follow', async () => {
  const batches = [batch([line(0, 'one', { at: 0 })]), batch([line(0, 'two', { untimed: true })])];
  expect(await logs(batches)).toMatchObject({ code: 0, stdout: '1970-01-01T00:00:00.000Z node-1 a     one\n' });
  expect((await logs(batches, '-f')).stdout).toMatch(/one\n {25}node-1 a {5}two\n$/);
});

it('filters by age, level and log', async () => {
  const error = { level: 'error' } as const;
  const wanted = line(1000, 'wanted', error);
  const lines = [line(120_000, 'old', error), line(1000, 'mild'), line(1000, 'b', { ...error, file: 'long' }), wanted];
  const { stdout } = await logs([batch(lines)], '--since', '1m', '--level', 'warning', '--file', 'a', '--json');
  expect(stdout).toBe(`${JSON.stringify(wanted)}\n`);
  expect((await logs([batch(lines)], '--file', 'b')).error).toMatchObject({ fix: 'Available logs: a, long.' });
});

it("counts an age on the engine's clock", async () => {
  clockOffsetMs = -3_600_000;
  const { stdout } = await logs([batch([line(4_000_000, 'old'), line(3_601_000, 'recent')])], '--since', '5m');
  expect(stdout).toMatch(/^[^\n]* recent\n$/);
});

it('ends with 1 if a log cannot be read, and says which lines are missing', async () => {
  const notes = [{ node: 'node-2', text: 'Cannot read it.', failed: true }];
  const { code, stderr } = await logs([batch([], { notes, completeFrom: 1000 })]);
  expect([code, stderr]).toEqual([1, expect.stringMatching(/^Cannot read it\.\n.*before 1970-01-01T00:00:01/)]);
});

it('reads an age or a time', () => {
  expect(['90s', '2h', '1970-01-01T00:00:05Z'].map((text) => parseSinceOption(text, 0))).toEqual([
    -90_000, -7_200_000, 5000,
  ]);
  for (const text of ['soon', '5', '2026-13-01'])
    expect(() => parseSinceOption(text, 0)).toThrow('must be an age or a time');
});
