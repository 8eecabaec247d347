import { expect, it } from 'vitest';
import { YamlText } from './yaml-text.ts';

it.each([
  ['recipe: lxd\nnodes:3\nname: a', /^2: A space is missing after the colon\. Write `nodes: 3`/],
  ['settings:\n  demo: true\n  form = false\n  a: b', /^3: A colon and a space .*\(under `settings`\)/],
  ['settings:\n  demo: true\n  form\n  a: b', /^3: This line is not `key: value` \(under `settings`\)/],
  ['title: OVN: a first look', /^1: This value contains a colon.*\(under `title`\)/],
  ['recipe: lxd\n  nodes: 3', /^2: This line is indented, but `recipe` above it has a value/],
  ['a:\n  b:\n    c: 1\n   d: 2', /^4: This line is not indented like.*\(under `a\.b\.d`\)/],
  ['title: "A\nnodes: 3', /^1: This " is not closed \(under `title`\)/],
  ['title: "A" and B', /^1: There is more text after the closing quote/],
  ['settings: { demo: true\nnodes: 3', /^1: This `\{` is not closed \(under `settings`\)/],
  ['settings: { demo: true form: false }', /^1: A comma or a closing bracket is missing/],
  ['title: `ls` explained', /^1: This value begins with a character/],
  ['settings:\n\ta: 1\n  b: 2\n  c: 3', /^2: This line is indented with a tab/],
  ['then:\n\t- do: a\n    on: b\n  - { do: c, on: d }', /^2: This line is indented with a tab/],
  ['path: "C:\\lab"', /^1: A backslash/],
  ['recipe: lxd\n- do: x', /^2: This item of a list stands among keys/],
])('explains %j', (text, first) => {
  const lines = new YamlText(text).syntaxErrors.map(
    ({ position, message, fix = '' }) => `${position.line}: ${message} ${fix}`,
  );
  expect(lines).toEqual([expect.stringMatching(first)]);
});
