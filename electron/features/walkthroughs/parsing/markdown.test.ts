import { describe, expect, it } from 'vitest';
import { recipes } from '../../../products/index.ts';
import { inlineToPlainText } from './inline.ts';
import { parseSingleStepWalkthrough } from '../../../../test/fakes/walkthroughs/read.ts';
import { listAuthorHints, readWalkthrough } from './read-walkthrough.ts';

const head = '---\ntitle: T\nminutes: 3\nrecipe: ovn-raft\n---\n\n';
const read = (body: string) => readWalkthrough(head + body, recipes).walkthrough;

describe('ordinary Markdown is accepted', () => {
  it.each([
    ['Replace <name> or <your lab>.', 'Replace <name> or <your lab>.'],
    ['<name>', '<name>'],
    ['Press <kbd>Ctrl</kbd>+<kbd>C</kbd>,<br>then <b>wait</b>.', 'Press Ctrl+C, then wait.'],
    ['Write to anna@example.org or root@node-1.lab.', 'Write to anna@example.org or root@node-1.lab.'],
    ['From ~5 to ~/a~, ~~not~~ 6', 'From ~5 to ~/a~, not 6'],
    ['[a](../a.md), [b](#setup), [c](javascript:x) and[^1]\n\n[^1]: d', 'a, b, c and[1]'],
    ['![The lab](lab.png)', '[Image: The lab]'],
    ['<p align="center"><img src="a.png" alt="A"></p>', '[Image: A]'],
  ])('%j', (text, shown) => {
    const { blocks, mistakes, warnings } = parseSingleStepWalkthrough(text);
    expect([...mistakes, ...warnings]).toEqual([]);
    expect(blocks[0]?.type === 'paragraph' && inlineToPlainText(blocks[0].content).trim()).toBe(shown);
    expect(JSON.stringify(blocks)).not.toContain('"link"');
  });

  it('with web pages and images as links, which the learner has to open', () => {
    const text = '[a][docs] ![b](https://example.org/b.png) [![c](https://example.org/c)](https://example.org/d)';
    expect(parseSingleStepWalkthrough(`${text}\n\n[docs]: https://example.org/a`).blocks).toMatchObject([
      {
        content: [
          { type: 'link', url: 'https://example.org/a' },
          {},
          { type: 'link', url: 'https://example.org/b.png', content: [{ text: '[Image: b]' }] },
          {},
          { type: 'link', url: 'https://example.org/d', content: [{ type: 'text' }] },
        ],
      },
    ]);
  });

  it.each([
    "<details><summary>Show the answer</summary>\n\n'''bash node-1\nls\n'''\n\n</details>",
    "<details open>\n  <summary>\n  <b>Show the answer</b>\n  </summary>\n'''bash node-1\nls\n'''\n</details>",
    "<br>\n<details><summary>Show the answer</summary>\n## Here\n'''bash node-1\nls\n'''\nDone.</details>",
  ])('with any summary of a fold: %j', (text) => {
    expect(parseSingleStepWalkthrough(text)).toMatchObject({
      blocks: [{ type: 'solution', title: 'Show the answer' }],
      commands: ['node-1$ ls'],
    });
  });

  it.each([
    ['A.\n\n## One\n\n## Two', ['One', 'Two']],
    ['# Title\n\nA.\n\nB.\n\n## One\n\n### Part', ['Introduction', 'One']],
    ['A.\n\n# One\n\nB.\n\n# Two\n\nC.', ['One', 'Two']],
    ['# Title\n\nA.\n\n## One\n\nB.\n\n# Part 2\n\n## Two', ['One', 'Two']],
    ['# Title\n\nA.\n\n### One\n\n### Two', ['One', 'Two']],
    ['A.\n\nB.', ['T']],
    ['---\nlayout: post\n---\nA.\n\n## One', ['One']],
  ])('with its steps and its summary: %j', (body, titles) => {
    expect(read(body)).toMatchObject({ summary: 'A.', steps: titles.map((title) => ({ title })) });
  });

  it('with keys of other programs, but not with misspelt ones', () => {
    for (const front of ['notes: read this', 'tags: [a, b]', 'theme: dark', 'date: 2024-01-02'])
      expect(parseSingleStepWalkthrough('A.', { front })).toMatchObject({ mistakes: [], warnings: [] });
    expect(parseSingleStepWalkthrough('A.', { front: 'node: 5' }).mistakes).toEqual([
      expect.stringContaining('Did you mean "nodes"?'),
    ]);
    expect(parseSingleStepWalkthrough('A.', { front: 'setting: { demo: no }' }).mistakes).toEqual([
      expect.stringContaining('"settings"'),
    ]);
    expect(parseSingleStepWalkthrough('A.', { front: 'demo: false' }).warnings).toEqual([
      expect.stringContaining('below `settings`'),
    ]);
  });

  it('with a recipe in capitals, and on virtual machines', () => {
    expect(parseSingleStepWalkthrough('A.', { recipe: 'OVN-Raft', front: 'on: vm' }).walkthrough?.needs).toEqual({
      recipe: 'ovn-raft',
      nodes: 3,
      on: 'vm',
    });
    expect(parseSingleStepWalkthrough('A.', { front: 'settings: { datapath: kernel }' }).mistakes[0]).toContain(
      'Add the line `on: vm`',
    );
    expect(parseSingleStepWalkthrough('A.', { front: 'on: incus:far' }).mistakes).toHaveLength(1);
  });
});

it('knows the names of `find` wherever a node can stand', () => {
  const body = "[It](#$leader)\n\n'''bash $leader\nls\n'''\n\n'''bash quorate\nquorate kill $lab $leader\n'''\n\n";
  const checks = '- [ ] Down `nodes.$leader.state = stopped`\n- [ ] Other `databases.nb.quorum.leader != $leader`\n';
  const front = 'find: { leader: databases.nb.quorum.leader }';
  expect(parseSingleStepWalkthrough(`${body}${checks}- [ ] There \`$leader$ true\``, { front })).toMatchObject({
    mistakes: [],
    walkthrough: { find: { leader: 'databases.nb.quorum.leader' } },
  });
  expect(parseSingleStepWalkthrough(body, { front: 'find: { leader: databases.nb.quorum.term }' }).mistakes).toEqual([
    expect.stringMatching(/^5: .*does not name a node/),
  ]);
});

it('finds the mistakes of the steps together with those of the front matter', () => {
  const front = '---\ntitle: A: b\nminutes: 1\nrecipe: postgresql\nnodes: 5\n---\n';
  const { problems } = readWalkthrough(`${front}## B\n\`\`\`sh node-5\nls\n\`\`\`\n[It](#node-6)`, recipes);
  expect(problems.map(({ line }) => line)).toEqual([2, 4, 11]);
});

it('notes that a file has no commands', () => {
  const notes = (body: string) => listAuthorHints(read(body) ?? expect.unreachable());
  expect(notes('## One\n\nA.')).toEqual([expect.stringContaining('no commands')]);
  expect(notes('## One\n\n```bash node-1\nls\n```')).toEqual([]);
});

describe('limits', () => {
  it.each([
    ['quotes', '>'.repeat(5000)],
    ['lists', `${'- '.repeat(5000)}a`],
    ['indented lists', Array.from({ length: 60 }, (_, level) => `${'  '.repeat(level)}- a`).join('\n')],
    ['folds', '<details>\n'.repeat(100)],
    ['emphasis', `${'*a '.repeat(200)}${'a* '.repeat(200)}`],
  ])('refuse deep %s', (_kind, text) => {
    expect(parseSingleStepWalkthrough(text).mistakes).toEqual([expect.stringContaining('nested too deeply')]);
  });

  it('refuse a paragraph of brackets', () => {
    expect(parseSingleStepWalkthrough('['.repeat(50_000)).mistakes).toEqual([
      expect.stringMatching(/^10: This paragraph has more/),
    ]);
  });

  it('end the list of mistakes with the number of the rest', () => {
    const { mistakes } = parseSingleStepWalkthrough('- [ ] No condition\n'.repeat(300));
    expect(mistakes).toHaveLength(50);
    expect(mistakes.at(-1)).toBe('59: From here on, 251 more mistakes are not shown.');
  });
});
