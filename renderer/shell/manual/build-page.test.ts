import { expect, test } from 'vitest';
import { buildManualPage } from './build-page.ts';
import type { ManualPiece } from './tree.ts';

test('HTML stays text, and a title ends at its colon', () => {
  const { title, contentJson } = buildManualPage('# Drills: more\n\nA <b>.\n');
  expect([title, (JSON.parse(contentJson) as ManualPiece[])[1]]).toEqual([
    'Drills',
    { tag: 'p', children: ['A ', '<b>', '.'] },
  ]);
});

test('a picture keeps its description, and comments are left out', () => {
  const { contentJson } = buildManualPage('<!-- Generated -->\n\n![A lab](pictures/lab.png)');
  expect(JSON.parse(contentJson)).toEqual([
    { tag: 'p', children: [{ tag: 'img', picture: { url: 'pictures/lab.png', alt: 'A lab' }, children: [] }] },
  ]);
});

test('a bold first cell begins a group of pages, which goes on while that cell is empty', () => {
  const rows = ['**A** | [1](1.md), [2](2.md)', '| [3](3.md)', '**B** | [4](4.md)', 'other | [5](5.md)', '| [6](6.md)'];
  expect(
    buildManualPage(`| | page |\n|---|---|\n${rows.map((row) => `| ${row} |`).join('\n')}`).contentsGroups,
  ).toEqual([
    { title: 'A', urls: ['1.md', '2.md', '3.md'] },
    { title: 'B', urls: ['4.md'] },
  ]);
});
