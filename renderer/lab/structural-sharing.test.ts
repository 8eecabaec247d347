import { expect, it } from 'vitest';
import { shareUnchangedParts } from './structural-sharing.ts';

const view = () => ({
  at: 1,
  nodes: [
    { name: 'a', up: true },
    { name: 'b', up: true },
  ],
  links: [{ from: 'a', to: 'b' }],
});

it('reuses only the unchanged parts of a view', () => {
  const before = view();
  const next = shareUnchangedParts(before, {
    ...view(),
    at: 2,
    nodes: [
      { name: 'a', up: false },
      { name: 'b', up: true },
    ],
  });
  expect(next).toEqual({
    at: 2,
    nodes: [
      { name: 'a', up: false },
      { name: 'b', up: true },
    ],
    links: view().links,
  });
  expect([next.links === before.links, next.nodes === before.nodes]).toEqual([true, false]);
  expect([next.nodes[0] === before.nodes[0], next.nodes[1] === before.nodes[1]]).toEqual([false, true]);
});

it('returns the previous view if nothing changed', () => {
  const before = view();
  expect(shareUnchangedParts(before, view())).toBe(before);
});

it.each([
  ['an item that is gone', [1, 2], [1]],
  ['an item that is new', [1], [1, 2]],
  ['a field that is gone', { a: 1, b: undefined }, { a: 1 }],
  ['a field that is new', { a: 1 }, { a: 1, b: null }],
  ['a list instead of a record', { 0: 'a' }, ['a']],
  ['null instead of a record', { a: 1 }, null],
  ['a record instead of null', null, { a: 1 }],
] as const)('detects a change: %s', (_what, before, next) => {
  const parts: unknown = shareUnchangedParts<unknown>(before, structuredClone(next));
  expect(parts).toStrictEqual(next);
});
