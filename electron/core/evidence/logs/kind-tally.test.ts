import { expect, it } from 'vitest';
import { KindTallies, maxKindsPerNode } from './kind-tally.ts';
import { getLineKind } from './line-kind.ts';

it.each([
  ['00012|raft|INFO|server 3a5f at tcp:172.28.3.11:6643 left', '00940|raft|INFO|server dcba at tcp:10.0.0.2:1 left'],
  ['[120] LOG:  redo starts at 0/5A3C000', '[7] LOG:  redo starts at 1/FF'],
  ['1:S 03 Jan 2027 13:00:01.5 * members: 1, 2, 3', '99:S 28 Feb 2027 09:10:11.123 * members: 4'],
  ['{"ts":1,"msg":"lost node-1","peers":["a"]}', '{"ts":2,"msg":"lost node-2"}'],
])('takes %s and %s for one kind', (a, b) => expect(getLineKind(a)).toBe(getLineKind(b)));

it.each([
  ['role "app" does not exist', 'role "replicator" does not exist'],
  ['{"msg":"cannot open","error":"no such file"}', '{"msg":"cannot open","error":"permission denied"}'],
])('tells %s from %s', (a, b) => expect(getLineKind(a)).not.toBe(getLineKind(b)));

it('keeps only the latest kinds', () => {
  const tallies = new KindTallies();
  const toWord = (number: number) => String(number).replaceAll(/\d/g, (digit) => 'ghijklmnop'.charAt(Number(digit)));
  const times = Array.from({ length: 3 * maxKindsPerNode }, (_, index) => index);
  tallies.add(times.map((at) => ({ at, node: 'node-1', file: 'a', level: 'info', text: toWord(at) })));
  expect(tallies.list().map(({ firstAt }) => firstAt)).toEqual(times.slice(-maxKindsPerNode));
});

it('counts no routine line', () => {
  const tallies = new KindTallies();
  tallies.add([{ at: 0, node: 'node-1', file: 'a', level: 'error', text: 'client hung up', isRoutine: true }]);
  expect(tallies.list()).toEqual([]);
});
