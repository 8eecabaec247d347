import { expect, it } from 'vitest';
import { measureYamlNesting, tidyYaml } from './tidy-yaml.ts';

it.each([
  ['the spaces of web pages', 'a:\u00a0\n\u00a0\u00a0b:\u3000x\u00a0y\n', 'a: \n  b: x\u00a0y\n'],
  [
    'curly quotes around a value',
    'a: “b c” # “d”\ne: [‘f’, „g“]\n“h”: 1\n',
    'a: "b c" # “d”\ne: [\'f\', "g"]\n"h": 1\n',
  ],
  ['tabs before comments and on empty lines', 'a: b\t# c\td\n\t\ne: "f\tg"\n', 'a: b # c\td\n \ne: "f\tg"\n'],
  ['the marks of a code block around it', '```yaml\na: 1\n```\n', '       \na: 1\n   \n'],
])('replaces %s', (_what, text, tidy) => expect(tidyYaml(text)).toBe(tidy));

it.each([
  ['quotes in a value', 'a: The “big” one\nb: Bob’s\n'],
  ['values of several lines', 'a: |\n  “x”\n  \ty: “z”\n\nb: "c\n  “d”"\n'],
  ['tabs as indentation, whose width is not known', 'a:\n\tb: 1\n'],
])('keeps %s', (_what, text) => expect(tidyYaml(text)).toBe(text));

it('measures how deep lists and maps are nested', () => {
  expect(measureYamlNesting('a: 1\nb: 2\n')).toBe(1);
  expect(measureYamlNesting('a:\n  b: [{ c: 1 }]\nd:\n')).toBe(4);
  expect(measureYamlNesting('- - - a\n- b\n')).toBe(4);
});
