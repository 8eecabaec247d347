/** The names of the variables and properties that hold user-facing text. */
const userTextNames = new Set(['message', 'fix', 'title', 'label', 'why', 'note', 'headline']);
const searchMethods = new Set(['includes', 'startsWith', 'endsWith', 'indexOf', 'match', 'search']);

/** Returns whether an expression reads user-facing text, including forms such as `error?.fix` and `fix ?? ''`. */
function isUserText(node) {
  if (node?.type === 'ChainExpression') return isUserText(node.expression);
  if (node?.type === 'LogicalExpression') return isUserText(node.left);
  return userTextNames.has((node?.type === 'MemberExpression' ? node.property : node)?.name);
}

/** Returns whether a node is a string, template or regular expression literal that contains a word. */
function hasWords(node) {
  if (node?.type === 'TemplateLiteral') return node.quasis.some(({ value }) => /[a-z]{2}/i.test(value.raw));
  return node?.type === 'Literal' && (node.regex ?? typeof node.value === 'string') && /[a-z]{2}/i.test(node.raw);
}

/** Returns whether a literal is prose. A single lower-case word counts as an id instead, e.g. in `note === 'take'`. */
const isWording = (node) => hasWords(node) && !/^[a-z][a-z/-]*$/.test(node.value ?? ' ');

/**
 * A lint rule that forbids searching or comparing the text of Quorate's own messages, titles and labels. Logic must use
 * ids, so that the wording can change freely.
 */
export const ownWords = {
  meta: { type: 'problem', schema: [] },
  create(context) {
    const message =
      'Do not decide by our own wording: give it an id, e.g. `LabError.reason` or `Fact.id`. If these are the words of another program, disable this rule and say whose.';
    return {
      'CallExpression[callee.type="MemberExpression"]'(node) {
        const { object, property } = node.callee;
        const [first] = node.arguments;
        const isSearch = searchMethods.has(property.name) && isUserText(object) && hasWords(first);
        if (isSearch || (['test', 'exec'].includes(property.name) && isUserText(first)))
          context.report({ node, message });
      },
      'BinaryExpression[operator=/^[!=]==$/]'(node) {
        if (isUserText(node.left) && isWording(node.right)) context.report({ node, message });
      },
    };
  },
};
