import type { List, ListItem, PhrasingContent } from 'mdast';
import type {
  WalkthroughBlock,
  WalkthroughCheck,
  QuestionChoice,
  WalkthroughInline,
} from '../../../../shared/walkthrough/walkthrough.ts';
import { parseCheckCondition } from '../checks/conditions.ts';
import { looksLikeCondition, validateConditionPath } from './check-fields.ts';
import { parseInlineContent, inlineToPlainText } from './inline.ts';
import type { ParseContext } from './parse-context.ts';
import { detectAlwaysTrue, detectNeverTrue, detectUnlikelyCondition } from './field-values.ts';
import { reportUnknownNodeOrRole } from './node-names.ts';
import type { ReportProblem } from './problems.ts';
import { scanShell } from './commands/shell-text.ts';
import { isSql, findSqlClient } from './commands/sql.ts';
import { findUntypableText } from './commands/typable.ts';

/** Whether a Markdown list has checkboxes (`- [ ]`), and so consists of checks or of the choices of a question. */
export const hasCheckboxes = ({ children }: List): boolean =>
  children.some(({ checked }) => typeof checked === 'boolean');

/**
 * Converts a Markdown list with checkboxes to walkthrough blocks. Such a list has two uses:
 * - A *check* is a goal followed by its condition in code, e.g. ``- [ ] It has joined. `members.node-2` ``.
 * - A multiple-choice *question* is a group of choices in which `[x]` marks the right one, e.g.
 *   `- [x] Two: a majority of three.`
 */
export function parseCheckboxList({ children }: List, context: ParseContext): readonly WalkthroughBlock[] {
  for (const item of children) {
    const position = item.position?.start;
    // Record the line, so that its checkbox is not reported later as overlooked.
    context.parsedCheckboxLines.add(position?.line ?? 0);
    if (typeof item.checked !== 'boolean') context.problems.add(position, 'This item has no `[ ]`, unlike the others.');
  }
  const items = children.filter(({ checked }) => typeof checked === 'boolean');
  return splitIntoGroups(items).map((group): WalkthroughBlock => {
    const hasRightAnswer = group.some(({ checked }) => checked === true);
    const isListOfChecks = group.some(endsInCondition) || !hasRightAnswer;
    if (isListOfChecks) return { type: 'checks', checks: group.flatMap((item) => readCheck(item, context)) };
    if (group.length === 1)
      context.problems.warn(group[0]?.position?.start, 'This is read as a question with only one answer.');
    return {
      type: 'question',
      id: context.nextId('question'),
      choices: group.map((item) => readChoice(item, context)),
    };
  });
}

/**
 * Splits the items into the lists that the author meant, because Markdown merges lists that are only separated by an
 * empty line. Without an `[x]` there is no question, and so nothing to split. Otherwise, the checks are first separated
 * from the other items. Each resulting group is then split at its empty lines, but only if every part is a complete
 * question: at least two choices, with an `[x]` among them.
 */
function splitIntoGroups(items: readonly ListItem[]): readonly (readonly ListItem[])[] {
  if (!items.some(({ checked }) => checked === true)) return [items];
  const areOfSameKind = (item: ListItem, next: ListItem) => endsInCondition(item) === endsInCondition(next);
  const areOnAdjacentLines = (item: ListItem, next: ListItem) =>
    (next.position?.start.line ?? 0) - (item.position?.end.line ?? 0) < 2;
  return splitIntoSequences(items, areOfSameKind).flatMap((group) => {
    const lists = splitIntoSequences(group, areOnAdjacentLines);
    const areQuestions = lists.every((list) => list.length > 1 && list.some(({ checked }) => checked === true));
    return areQuestions ? lists : [group];
  });
}

/** Splits items into sequences of neighbours that belong together. */
function splitIntoSequences<T>(
  items: readonly T[],
  belongTogether: (item: T, next: T) => boolean,
): readonly (readonly T[])[] {
  const sequences: T[][] = [];
  for (const item of items) {
    const sequence = sequences.at(-1);
    const last = sequence?.at(-1);
    if (last !== undefined && belongTogether(last, item)) sequence?.push(item);
    else sequences.push([item]);
  }
  return sequences;
}

/**
 * Returns the inline nodes of an item's first paragraph. If only a full stop or an HTML comment follows the last code
 * span, that is dropped, so that the code span is the last node.
 */
function getInlineNodes({ children: [first] }: ListItem): readonly PhrasingContent[] {
  if (first?.type !== 'paragraph') return [];
  const isFiller = (node: PhrasingContent) =>
    (node.type === 'text' && /^[\s.]*$/.test(node.value)) || (node.type === 'html' && node.value.startsWith('<!--'));
  const end = first.children.findLastIndex((node) => !isFiller(node));
  return first.children[end]?.type === 'inlineCode' ? first.children.slice(0, end + 1) : first.children;
}

/**
 * Whether an item looks like a check: text, followed by a condition in code. Two forms do not count, because they are
 * choices of a question: a condition without text, and a condition in the explanation after a colon.
 */
function endsInCondition(item: ListItem): boolean {
  const inlineNodes = getInlineNodes(item);
  const last = inlineNodes.at(-1);
  const hasExplanation = inlineNodes.slice(0, -1).some((node) => node.type === 'text' && /:\s+\S/.test(node.value));
  return inlineNodes.length > 1 && !hasExplanation && last?.type === 'inlineCode' && looksLikeCondition(last.value);
}

/** Warns of a list item that looks like a check but has no checkbox. */
export function warnOfMissingCheckbox(item: ListItem, context: ParseContext): void {
  if (!endsInCondition(item)) return;
  const message = 'This item ends in a condition, but it is not checked.';
  context.problems.warn(item.position?.start, message, 'To make it a check, begin it with `- [ ] `.');
}

function requireSingleParagraph(item: ListItem, context: ParseContext): void {
  if (item.children.length === 1 && item.children[0]?.type === 'paragraph') return;
  const fix = 'Move what is indented below it out of the list.';
  context.problems.add(item.position?.start, 'This item must be one paragraph.', fix);
}

/**
 * Converts one choice of a question. The text after its first colon is the explanation that is shown once it is chosen.
 */
function readChoice(item: ListItem, context: ParseContext): QuestionChoice {
  requireSingleParagraph(item, context);
  const [first] = item.children;
  const content = parseInlineContent(first?.type === 'paragraph' ? first.children : [], context);
  const isRight = item.checked === true;
  const last = getInlineNodes(item).at(-1);
  if (last?.type === 'inlineCode' && content.length > 1 && looksLikeCondition(last.value))
    context.problems.warn(
      item.position?.start,
      'This is read as an answer to a question, so its condition is not checked.',
      'If it is a check, put a sentence between it and the answers.',
    );
  // Split the content at the first colon in plain text, into the answer and its explanation.
  const colonPartIndex = content.findIndex((part) => part.type === 'text' && /:\s/.test(part.text));
  const part = content[colonPartIndex];
  if (part?.type !== 'text') return { content, why: null, right: isRight };
  const colon = part.text.search(/:\s/);
  const toInline = (text: string): readonly WalkthroughInline[] => (text === '' ? [] : [{ type: 'text', text }]);
  const explanation = capitalise([
    ...toInline(part.text.slice(colon + 1).trimStart()),
    ...content.slice(colonPartIndex + 1),
  ]);
  const answer = [...content.slice(0, colonPartIndex), ...toInline(part.text.slice(0, colon))];
  return { content: answer, why: explanation, right: isRight };
}

function capitalise([first, ...rest]: readonly WalkthroughInline[]): readonly WalkthroughInline[] {
  if (first?.type !== 'text') return first === undefined ? [] : [first, ...rest];
  return [{ type: 'text', text: first.text.charAt(0).toUpperCase() + first.text.slice(1) }, ...rest];
}

/**
 * Converts one item to a check. The inline code at its end is the condition, and the text before that is the
 * description. Returns no check if the condition is missing.
 */
function readCheck(item: ListItem, context: ParseContext): readonly WalkthroughCheck[] {
  const { problems } = context;
  requireSingleParagraph(item, context);
  const inlineNodes = getInlineNodes(item);
  const itemPosition = item.position?.start;
  const last = inlineNodes.at(-1);
  if (last?.type !== 'inlineCode') {
    const fix = 'End it with one, e.g. `members.node-2`. For a question, mark the right answer with `[x]`.';
    if (listCodeSpans(parseInlineContent(inlineNodes, context)).some(looksLikeCondition))
      problems.add(itemPosition, 'The condition of a check must be at its end, and plain code.');
    else problems.add(itemPosition, 'This check has no condition.', fix);
    return [];
  }
  if (item.checked === true)
    problems.add(
      itemPosition,
      'This check is ticked already.',
      'Write `[ ]`. An `[x]` marks the right answer to a question.',
    );
  const descriptionNodes = inlineNodes.slice(0, -1);
  const separator = descriptionNodes.at(-1);
  const earlierCode = descriptionNodes.findLast((node) => node.type === 'inlineCode');
  if (earlierCode !== undefined && looksLikeCondition(earlierCode.value)) {
    // Two conditions that are joined by `and`, `or` or punctuation were certainly both meant to count.
    const isJoined = separator?.type === 'text' && /^[\s,&+|]*(?:and|or)?\s*$/i.test(separator.value);
    const fix = 'Write a check for each of them.';
    const message = 'Only the last condition of a check counts.';
    if (isJoined) problems.add(earlierCode.position?.start, message, fix);
    else problems.warn(earlierCode.position?.start, message, fix);
  }
  const content = parseInlineContent(descriptionNodes, context);
  if (inlineToPlainText(content).trim() === '')
    problems.add(itemPosition, 'This check does not say what is to be reached.');
  const conditionPosition = last.position?.start;
  validateCheckCondition(
    last.value,
    context,
    (...problem) => problems.add(conditionPosition, ...problem),
    (...problem) => problems.warn(conditionPosition, ...problem),
  );
  return [
    { id: context.nextId('check'), content: trimEnd(content), condition: last.value, line: itemPosition?.line ?? 1 },
  ];
}

const listCodeSpans = (content: readonly WalkthroughInline[]): readonly string[] =>
  content.flatMap((part) => {
    if ('content' in part) return listCodeSpans(part.content);
    return part.type === 'code' ? [part.text] : [];
  });

/** Removes the trailing space that preceded the condition. */
function trimEnd(content: readonly WalkthroughInline[]): readonly WalkthroughInline[] {
  const last = content.at(-1);
  return last?.type === 'text' ? [...content.slice(0, -1), { type: 'text', text: last.text.trimEnd() }] : content;
}

/**
 * Validates the condition of a check. For a command, it validates the node and the shell syntax. For a condition on the
 * lab's view, it validates the path and the values.
 */
function validateCheckCondition(
  text: string,
  context: ParseContext,
  reportError: ReportProblem,
  reportWarning: ReportProblem,
): void {
  const condition = parseCheckCondition(text);
  // A string is the message of a syntax error.
  if (typeof condition === 'string') return reportError(condition);
  if (condition.kind === 'command') {
    reportUnknownNodeOrRole(condition.node, context, reportError);
    for (const { problem } of findUntypableText(condition.command)) reportError(...problem);
    const { maskedText: withoutComments, missingSyntax: missingEnd } = scanShell(condition.command);
    if (withoutComments.trim() === '') reportWarning('This command is a comment, so the check is always done.');
    else if (missingEnd !== null) reportError(`This command lacks ${missingEnd}.`);
    else if (isSql(condition.command, '', context))
      reportError(
        'This is SQL, but a shell would run it.',
        `Pass it to ${findSqlClient(context)?.program ?? 'the client of a database'}.`,
      );
    return;
  }
  const error = validateConditionPath(condition, context) ?? detectNeverTrue(condition, context);
  if (error !== null) return reportError(...error);
  const warning = detectAlwaysTrue(condition, context) ?? detectUnlikelyCondition(condition, context);
  if (warning !== null) reportWarning(...warning);
}
