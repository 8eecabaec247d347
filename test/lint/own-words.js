/** The names under which the code keeps its sentences. */
const sentences = new Set(['message', 'fix', 'title', 'label', 'why', 'note', 'headline']);
const searches = new Set(['includes', 'startsWith', 'endsWith', 'indexOf', 'match', 'search']);

/** Whether an expression is one of these, also as `error?.fix` or `fix ?? ''`. */
function isSentence(node) {
  if (node?.type === 'ChainExpression') return isSentence(node.expression);
  if (node?.type === 'LogicalExpression') return isSentence(node.left);
  return sentences.has((node?.type === 'MemberExpression' ? node.property : node)?.name);
}

/** Whether a text or a pattern is written in the code and has a word. */
function hasWords(node) {
  if (node?.type === 'TemplateLiteral') return node.quasis.some(({ value }) => /[a-z]{2}/i.test(value.raw));
  return node?.type === 'Literal' && (node.regex ?? typeof node.value === 'string') && /[a-z]{2}/i.test(node.raw);
}

/** A single word in small letters is an id, e.g. `note === 'take'`. */
const isWording = (node) => hasWords(node) && !/^[a-z][a-z/-]*$/.test(node.value ?? ' ');

/** A lint rule: code does not decide by the wording of a message, a title or a label, which can then change freely. */
export const ownWords = {
  meta: { type: 'problem', schema: [] },
  create(context) {
    const message =
      'Do not decide by our own wording: give it an id, e.g. `LabError.reason` or `Fact.id`. If these are the words of another program, disable this rule and say whose.';
    return {
      'CallExpression[callee.type="MemberExpression"]'(node) {
        const { object, property } = node.callee;
        const [first] = node.arguments;
        const isSearch = searches.has(property.name) && isSentence(object) && hasWords(first);
        if (isSearch || (['test', 'exec'].includes(property.name) && isSentence(first)))
          context.report({ node, message });
      },
      'BinaryExpression[operator=/^[!=]==$/]'(node) {
        if (isSentence(node.left) && isWording(node.right)) context.report({ node, message });
      },
    };
  },
};
