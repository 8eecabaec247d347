import fc from 'fast-check';

const words = [
  'recipe',
  'settings',
  'cluster',
  'then',
  'do',
  'title',
  'BACKEND',
  'Role: ',
  '# pxname,svname',
  '<pacemaker-result>',
];
const signs = [
  ': ',
  '- ',
  '\n',
  '  ',
  '\t',
  '"',
  "'",
  '[',
  ']',
  '{',
  '}',
  ',',
  '&a',
  '*a',
  '<<',
  '|',
  '>',
  '#',
  '? ',
  '!',
  '%',
  '---\n',
  '“',
  '\u00a0',
  '```',
  '<',
  '/>',
  '\r\n',
];

/** Any text, but with the words and signs that have a meaning for the parsers. */
export const anyText = fc
  .array(fc.oneof(fc.constantFrom(...words, ...signs), fc.string({ unit: 'binary', maxLength: 5 })), { maxLength: 60 })
  .map((parts) => parts.join(''));
