import { expect, test, vi } from 'vitest';
import { searchPaletteActions } from '../find-actions.ts';
import { buildManualPage } from './build-page.ts';
import { formerPages } from './former-pages.ts';
import { buildManualSectionActions } from './section-actions.ts';
import { isMovedPage } from './tree.ts';

const texts = import.meta.glob<string>(
  [
    '../../../README.md',
    '../../../docs/*.md',
    '../../../docs/reference/*.md',
    '../../../docs/contributing/{architecture,diagnosis}.md',
  ],
  {
    eager: true,
    query: '?raw',
    import: 'default',
  },
);
const pages = Object.entries(texts)
  .map(([file, text]) => ({
    ...buildManualPage(text),
    path: file.replaceAll('../', ''),
  }))
  .filter((page) => !isMovedPage(page));

test("the README's table has every page once, in one of its groups", () => {
  const listed = pages.find(({ path }) => path === 'README.md')?.contentsGroups ?? [];
  const paths = pages.map(({ path }) => path).filter((path) => path !== 'README.md');
  expect(listed.map(({ title }) => title)).toEqual(['Start', 'Tasks', 'Products', 'Concepts', 'Extend', 'Reference']);
  expect(listed.flatMap(({ urls }) => urls).toSorted()).toEqual(paths.toSorted());
  expect(listed.at(-1)?.urls.toSorted()).toEqual(paths.filter((path) => path.startsWith('docs/reference/')).toSorted());
});

test.each(formerPages)('the palette finds the released page %s by its file and its title', (file, title, now) => {
  for (const query of [file, `docs/${file}`, title]) {
    const open = vi.fn();
    for (const { action } of searchPaletteActions(buildManualSectionActions(pages, open), query, null)) action.run();
    expect(open, query).toHaveBeenCalledWith(...`docs/${now}`.split('#'));
  }
});
