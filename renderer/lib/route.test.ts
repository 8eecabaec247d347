import { expect, test } from 'vitest';
import { parseRoute, formatRouteHash } from './route.svelte.ts';

test('a route can be read from its own hash', () => {
  for (const route of [
    { page: 'home' },
    { page: 'lab', lab: 'microovn-1' },
    { page: 'lab', lab: 'a b/ü' },
    { page: 'lab', lab: 'results' },
    { page: 'lab', lab: 'results', view: 'results' },
    { page: 'lab', lab: 'a', view: 'results', result: 'drill:a:b/c' },
    { page: 'results' },
    { page: 'results', result: '585fc921' },
    { page: 'run', runId: 'run-1' },
  ] as const)
    expect(parseRoute(formatRouteHash(route))).toEqual(route);
});

test('unknown and invalid addresses lead to Home', () => {
  for (const hash of [
    '',
    '#',
    '#/',
    '#/lab/',
    '#/nope/x',
    '#/lab/%E0%A4%A',
    '#/results/%E0%A4%A',
    '#token=x',
    '#/link?name=a',
  ])
    expect(parseRoute(hash)).toEqual({ page: 'home' });
});

test('a link only contains the request', () => {
  expect(parseRoute('#/link?recipe=microovn&nodes=5&name=a')).toEqual({
    page: 'link',
    asked: { recipe: 'microovn', nodes: 5, name: 'a' },
  });
  expect(parseRoute('#/link?recipe=microovn&nodes=x')).toEqual({ page: 'link', asked: { recipe: 'microovn' } });
  expect(parseRoute('#/link?recipe=microovn&nodes=1.000')).toEqual({ page: 'link', asked: { recipe: 'microovn' } });
});
