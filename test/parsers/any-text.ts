import fc from 'fast-check';

const keywords = [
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
const punctuation = [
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

/**
 * A fast-check generator for fuzzing parsers: random text mixed with the keywords and punctuation that have a meaning
 * for them.
 */
export const anyText = fc
  .array(fc.oneof(fc.constantFrom(...keywords, ...punctuation), fc.string({ unit: 'binary', maxLength: 5 })), {
    maxLength: 60,
  })
  .map((parts) => parts.join(''));
