import { expect, it } from 'vitest';
import { endsBeforeFork, computeFork, parseTimelineHistory, parseWalSegments, type WalState } from './history.ts';

/** A copy that has left its earlier timelines at these positions, e.g. `1 0/10`. */
const copy = (end: bigint, timeline = 1, history = '', more: Partial<WalState> = {}) => ({
  node: 'a',
  systemId: '77',
  isPrimary: false,
  history: parseTimelineHistory(history, timeline),
  segmentBytes: 16n << 20n,
  walFolder: '/wal',
  ...more,
  endPosition: end,
});
const primary = { isPrimary: true };

it('reads history files, and refuses other text', () => {
  expect(
    parseTimelineHistory('1\t0/3000060\tno recovery target specified\n\n2\t1/A0\tno recovery target specified\n', 4),
  ).toEqual([
    { number: 1, startPosition: 0n },
    { number: 2, startPosition: 0x3000060n },
    { number: 4, startPosition: 0x1000000a0n },
  ]);
  expect(() => parseTimelineHistory('cat: No such file', 2)).toThrow('cannot be read');
});

it('reads the names of segments for any size, and ignores other files', () => {
  const names = ['000000020000000100000003', '00000002.history', 'archive_status', '0000000100000000000000FF'];
  expect(parseWalSegments(names, 1n << 20n)).toEqual([
    { timeline: 1, startPosition: 0xff00000n },
    { timeline: 2, startPosition: 0x100300000n },
  ]);
});

it.each([
  ['a standby that is behind', copy(5n), copy(9n, 1, '', primary), 9n, true],
  ['a standby that is ahead of another', copy(9n), copy(5n), 5n, false],
  [
    'an old primary that stopped at the promotion',
    copy(16n, 1, '', primary),
    copy(99n, 2, '1 0/10', primary),
    16n,
    true,
  ],
  ['an old primary that went on', copy(17n, 1, '', primary), copy(99n, 2, '1 0/10', primary), 16n, false],
  ['a new primary, against the old one', copy(20n, 2, '1 0/10', primary), copy(99n, 1, '', primary), 16n, false],
  ['a timeline with the same number', copy(40n, 2, '1 0/20', primary), copy(99n, 2, '1 0/10', primary), 16n, false],
  [
    'one that also began at the same place',
    copy(40n, 2, '1 0/10', primary),
    copy(99n, 2, '1 0/10', primary),
    16n,
    false,
  ],
  [
    'one that has gone further, and has ended',
    copy(40n, 2, '1 0/10', primary),
    copy(9999n, 3, '1 0/10\n2 0/1000', primary),
    16n,
    false,
  ],
])('finds the fork of %s', (_what, one, other, position, hasNothingMore) => {
  const fork = computeFork(one, other) ?? expect.fail('no fork');
  expect([fork.position, endsBeforeFork(one, fork)]).toEqual([position, hasNothingMore]);
});

it('finds nothing in common between two databases', () => {
  expect(computeFork(copy(5n), copy(9n, 1, '', { systemId: '78' }))).toBeNull();
});
