import { expect, it } from 'vitest';
import { recipes } from '../../products/index.ts';
import { parseLogLines } from './log-file.ts';

const changedAt = Date.parse('2027-01-01T00:00:05Z');

function read(recipe: string, name: string, text: string) {
  const log = recipes.get(recipe)?.logs?.find((one) => one.name === name) ?? expect.unreachable();
  return parseLogLines(text, log, { node: 'node-1', previousLine: null, modifiedAt: changedAt }).map(
    ({ at, untimed, level, text: rest }) => `${untimed ? '~' : ''}${new Date(at).toISOString()} ${level} ${rest}`,
  );
}

it.each([
  ['ovn-raft', 'ovn-northd', '2026-12-26T03:16:39.274Z|', '00008|jsonrpc|WARN|a|INFO|b', '03:16:39.274Z warning'],
  ['microovn', 'daemon', '2026-12-26T03:16:39.274Z ', 'formation: done', '03:16:39.274Z info'],
  ['postgres', 'postgresql', '2026-12-26 03:11:00.890 UTC ', '[120] a@b FATAL:  no', '03:11:00.890Z error'],
  ['incus', 'incus', 'time="2026-12-26T03:10:36Z" ', 'level=warning msg="a"', '03:10:36.000Z warning'],
  ['ovn-pacemaker', 'corosync', 'Dec 26 03:17:24 ', '[80] node-2 corosync warning [KNET  ] a', '03:17:24.000Z warning'],
  ['ovn-pacemaker', 'pacemaker', 'Dec 26 03:17:39.769 ', 'node-1 a [1] (b) \tinfo: c error: d', '03:17:39.769Z info'],
  ['ovn-pacemaker', 'watchdog', 'Sat Dec 26 03:17:24 2026: ', 'stood still: reset', '03:17:24.000Z warning'],
])('reads the time and level of %s: %s', (recipe, name, time, rest, expected) => {
  expect(read(recipe, name, `${time}${rest}\n`)).toEqual([`2026-12-26T${expected} ${rest}`]);
});

it('gives lines that continue another one its time and level', () => {
  const text = '2026-12-26 03:11:00.890 UTC [1] ERROR:  a\n2026-12-26 03:11:00.891 UTC [1] STATEMENT:  b\n\tc\n';
  expect(read('postgres', 'postgresql', text)).toEqual([
    '2026-12-26T03:11:00.890Z error [1] ERROR:  a',
    '2026-12-26T03:11:00.891Z error [1] STATEMENT:  b',
    '~2026-12-26T03:11:00.891Z error \tc',
  ]);
});

it('sorts a log without times by its last change, and keeps what only looks like a time', () => {
  expect(read('openattic', 'openattic', 'a\n')).toEqual(['~2027-01-01T00:00:05.000Z info a']);
  expect(read('microovn', 'daemon', '12:99Z a\n')).toEqual(['~2027-01-01T00:00:05.000Z info 12:99Z a']);
});

it('has logs for every recipe, each with a name of its own', () => {
  for (const { logs = [], info } of recipes.values()) {
    expect(logs, info.kind).not.toEqual([]);
    expect(new Set(logs.map(({ name }) => name)).size).toBe(logs.length);
  }
});
