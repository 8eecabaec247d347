import { expect, test } from 'vitest';
import { buildManualPage } from './build-page.ts';
import { listSearchableSections, searchManual } from './search.ts';

const pages = {
  'docs/reference/limits.md': '# Limits\n\nA kill, a kill and a kill.\n\n## Snapshots\n\nA little one, in C++.',
  'docs/faults.md': `# Faults

## Nodes

To make all programs of a node crash at once, you kill it. Take snapshots first.

## Break a disk

| timer | value |
|---|---|
| ttl | kill --power |

Then kill it again.`,
};
const sections = listSearchableSections(
  Object.entries(pages).map(([path, text]) => ({ ...buildManualPage(text), path })),
);

test.each([
  ['the guide first, and there the section that has the word more often', 'KILL', ['Break a disk', 'Nodes', 'Limits']],
  ['a heading before any text', 'snapshot', ['Snapshots', 'Nodes']],
  ['only sections with all words', 'crash kill', ['Nodes']],
  ['the start of a cell, but not the inside of a word', 'ttl', ['Break a disk']],
  ['an option', '--power', ['Break a disk']],
  ['the characters of regular expressions as text', 'c++', ['Snapshots']],
  ['nothing for an empty query', ' ', []],
  ['the target of a link', 'faults.md', ['Faults']],
  ['the target of a released link', 'https://example.org/blob/main/docs/labs.md#break-a-disk', ['Break a disk']],
])('finds %s', (_, query, headings) => {
  expect(searchManual(sections, query).map(({ heading }) => heading)).toEqual(headings);
});

test('quotes the passage around the word, from the start of a word on', () => {
  expect(searchManual(sections, 'nodes Kill')[0]?.excerpt).toEqual({
    before: '…crash at once, you ',
    match: 'kill',
    after: ' it. Take snapshots first.',
  });
});
