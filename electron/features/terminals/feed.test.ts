import { expect, it } from 'vitest';
import { terminalCredit } from '../../../shared/rpc/terminal-stream.ts';
import { TerminalFeed } from './feed.ts';

function feed() {
  const got: string[] = [];
  const made = new TerminalFeed({
    onOutput: (bytes) => got.push(Buffer.from(bytes).toString()),
    onEnd: (error) => got.push(`end ${error?.code ?? 'well'}`),
  });
  return { feed: made, got };
}

const { windowBytes } = terminalCredit;
const bytes = (text: string) => Buffer.from(text);

it('sends the snapshot first, then what was pushed before it was ready, then later output', () => {
  const { feed: one, got } = feed();
  one.push(bytes('b'));
  expect([got, one.isLagging]).toEqual([[], false]);
  one.begin(bytes('a'));
  one.push(bytes('c'));
  expect(got).toEqual(['a', 'b', 'c']);
});

it('sends no more than its credit, splits output there, and continues when credit comes back', () => {
  const { feed: one, got } = feed();
  one.begin(bytes(''));
  one.push(bytes('x'.repeat(windowBytes - 1)));
  one.push(bytes('abc'));
  expect([got.at(-1), one.isLagging]).toEqual(['a', true]);
  one.ack(1);
  expect([got.at(-1), one.isLagging]).toEqual(['b', true]);
  one.ack(1_000_000_000);
  expect([got.at(-1), one.isLagging]).toEqual(['c', false]);
});

it('ends once, after everything was sent', () => {
  const { feed: one, got } = feed();
  one.push(bytes('last'));
  one.finish({ code: 'engine/unreachable', message: '' });
  expect(got).toEqual([]);
  one.begin(bytes('x'.repeat(windowBytes)));
  expect(got).toHaveLength(1);
  one.ack(windowBytes);
  one.ack(4);
  expect(got.slice(1)).toEqual(['last', 'end engine/unreachable']);
});
