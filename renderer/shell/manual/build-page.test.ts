import { expect, test } from 'vitest';
import { buildPage } from './build-page.ts';
import type { Piece } from './tree.ts';

test('HTML stays text, and a title ends at its colon', () => {
  const { title, json } = buildPage('# Drills: more\n\nA <b>.\n');
  expect([title, (JSON.parse(json) as Piece[])[1]]).toEqual(['Drills', { tag: 'p', children: ['A ', '<b>', '.'] }]);
});

test('a picture keeps its description, and comments and diagrams are left out', () => {
  const { json } = buildPage('<!-- Generated -->\n\n![A lab](pictures/lab.png)\n\n```mermaid\nflowchart\n```\n');
  expect(JSON.parse(json)).toEqual([
    { tag: 'p', children: [{ tag: 'img', picture: { url: 'pictures/lab.png', alt: 'A lab' }, children: [] }] },
  ]);
});

test('a table lists the pages in its first column', () => {
  expect(buildPage('| a | b |\n|---|---|\n| [One](one.md) | [Two](two.md) |\n').listed).toEqual(['one.md']);
});
