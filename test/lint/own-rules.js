import { commentWidth } from './comment-width.js';
import { importOrder } from './import-order.js';
import { ownWords } from './own-words.js';

/**
 * Creates a lint rule that reports all code that matches an AST selector.
 * @param {string} selector
 * @param {string} message
 */
const forbid = (selector, message) => ({
  create: (context) => ({ [selector]: (node) => context.report({ node, message }) }),
});

/**
 * A selector for `if (…) return;` directly in the callback of `it(…)`, `test(…)` or their `each` and `for` variants.
 */
const earlyReturn = [
  'CallExpression:matches([callee.name=/^(it|test)$/], [callee.callee.object.name=/^(it|test)$/])',
  ':function > BlockStatement > IfStatement > ReturnStatement',
].join(' > ');

/** The project's own rules, as a plugin for both Oxlint and ESLint. */
export default {
  meta: { name: 'quorate' },
  rules: {
    'comment-width': commentWidth,
    'import-order': importOrder,
    'own-words': ownWords,
    'early-return': forbid(earlyReturn, 'The test would count as passed. Call `skip(condition, reason)` instead.'),
    'literal-spread': forbid(
      ':matches(ObjectExpression > SpreadElement, SvelteSpreadAttribute) > ObjectExpression',
      'Write the keys directly: TypeScript does not find misspelt keys in a spread.',
    ),
  },
};
