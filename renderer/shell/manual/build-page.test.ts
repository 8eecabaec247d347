import { expect, test } from 'vitest';
import { buildPage, tagsIn } from './build-page.ts';
import { targetOf, type Piece } from './tree.ts';

const files = import.meta.glob<string>(
  ['../../../README.md', '../../../docs/*.md', '../../../resources/images/*/README.md'],
  { eager: true, query: '?raw', import: 'default' },
);
const pages = new Map(
  Object.entries(files).map(([file, text]) => [
    file.replace('../../../', ''),
    tagsIn(JSON.parse(buildPage(text).json) as Piece[]),
  ]),
);

test('every link between the pages of the manual leads to a page and a heading', () => {
  const links = [...pages].flatMap(([from, tags]) =>
    tags.flatMap(({ url }) => (url === undefined ? [] : [{ from, url, target: targetOf(url, from) }])),
  );
  const inner = links.filter(
    ({ target }) => target !== null && (pages.has(target.path) || target.path.startsWith('docs/')),
  );
  const broken = inner.filter(
    ({ target }) =>
      pages.get(target?.path ?? '')?.some(({ anchor }) => target?.anchor === '' || anchor === target?.anchor) !== true,
  );
  expect(inner.length).toBeGreaterThan(30);
  expect(broken.map(({ from, url }) => `${from}: ${url}`)).toEqual([]);
});

test('HTML stays text, and a title ends at its colon', () => {
  const { title, json } = buildPage('# Drills: more\n\nA <b>.\n');
  expect([title, (JSON.parse(json) as Piece[])[1]]).toEqual(['Drills', { tag: 'p', children: ['A ', '<b>', '.'] }]);
});
