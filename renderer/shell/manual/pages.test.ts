import { expect, test, vi } from 'vitest';
import { searchPaletteActions } from '../find-actions.ts';
import { buildManualPage } from './build-page.ts';
import { formerPages } from './former-pages.ts';
import { buildManualSectionActions } from './section-actions.ts';

const texts = import.meta.glob<string>(['../../../README.md', '../../../docs/*.md', '../../../docs/reference/*.md'], {
  eager: true,
  query: '?raw',
  import: 'default',
});
const pages = Object.entries(texts).map(([file, text]) => ({
  ...buildManualPage(text),
  path: file.replaceAll('../', ''),
}));

test("the README's table has every page once, in one of three groups", () => {
  const listed = pages.find(({ path }) => path === 'README.md')?.contentsGroups ?? [];
  const paths = pages.map(({ path }) => path).filter((path) => path !== 'README.md');
  expect(listed.map(({ title }) => title)).toEqual(['Guide', 'Concepts', 'Reference']);
  expect(listed.flatMap(({ urls }) => urls).toSorted()).toEqual(paths.toSorted());
  expect(listed[2]?.urls.toSorted()).toEqual(paths.filter((path) => path.startsWith('docs/reference/')).toSorted());
});

test.each(formerPages)('the palette finds the released page %s by its file and its title', (file, title, now) => {
  for (const query of [file, `docs/${file}`, title]) {
    const open = vi.fn();
    for (const { action } of searchPaletteActions(buildManualSectionActions(pages, open), query, null)) action.run();
    expect(open, query).toHaveBeenCalledWith(...`docs/${now}`.split('#'));
  }
});
