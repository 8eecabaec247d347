import { expect, test, vi } from 'vitest';
import { searchPaletteActions } from '../find-actions.ts';
import { buildManualPage } from './build-page.ts';
import { buildManualSectionActions } from './section-actions.ts';

const text = `# Guide

## Uninstalling

## Keys

| key | meaning |
|---|---|
| \`electionTimer\` | not \`this\` |
| \`database/no-quorum\` | |

## Terms

| term | meaning |
|---|---|
| rolling upgrade | not this |
| RTO | |

${'## Destroy\n\n'.repeat(20)}`;
const open = vi.fn();
const entries = buildManualSectionActions([{ ...buildManualPage(text), path: 'docs/guide.md' }], open);
const destroy = { id: 'destroy', title: 'Destroy other…', group: 'Labs', lab: 'other', run: () => undefined };
const find = (query: string) => searchPaletteActions([...entries, destroy], query, 'own').map(({ action }) => action);

test.each([
  ['uninstall', 'Uninstalling'],
  ['electionTimer', 'Keys'],
  ['no-quorum', 'Keys'],
  ['rolling upgrade', 'Terms'],
])('"%s" leads to its heading', (query, heading) => {
  const found = find(query);
  expect(found.map(({ title }) => title)).toEqual([`Manual: Guide, ${heading}`]);
  found[0]?.run();
  expect(open).toHaveBeenLastCalledWith('docs/guide.md', heading.toLowerCase());
});

test.each(['', 'de', 'dstry', 'this'])('"%s" finds no heading', (query) => {
  expect(find(query).filter(({ isReference }) => isReference)).toEqual([]);
});

test('only a few headings are listed, after all other entries, each with its own id', () => {
  const found = find('destroy');
  expect([found[0], new Set(found.map(({ id }) => id)).size]).toEqual([destroy, 9]);
});

test('a term comes before an entry that it only abbreviates', () => {
  const restore = { id: 'restore', title: 'Restore a to a snapshot…', group: 'Labs', run: () => undefined };
  expect(searchPaletteActions([restore, ...entries], 'RTO', null).map(({ action }) => action.title)).toEqual([
    'Manual: Guide, Terms',
    restore.title,
  ]);
});
