import type { List, Paragraph, PhrasingContent, RootContent, Table } from 'mdast';
import type { WalkthroughBlock } from '../../../../shared/walkthrough/walkthrough.ts';
import { hasCheckboxes, parseCheckboxList, warnOfMissingCheckbox } from './checkbox-lists.ts';
import { parseCodeFence, parseInlineCommand } from './fence.ts';
import { nestFolds, type MarkdownContent, type Fold } from './folds.ts';
import { parseInlineContent, inlineToPlainText } from './inline.ts';
import { looksLikeCommand } from './commands/prompts.ts';
import type { ParseContext } from './parse-context.ts';
import { listStepChecks, listQuestionBlocks } from '../tasks.ts';

/** Converts the Markdown inside a quote or a list item to walkthrough blocks. */
function parseNestedBlocks(nodes: readonly RootContent[], context: ParseContext): readonly WalkthroughBlock[] {
  return parseStepBlocks(nestFolds(nodes, context.problems), context);
}

/**
 * Converts the Markdown content of a walkthrough step to the blocks that the app shows: paragraphs, commands, checks,
 * questions, hints and so on. Problems are reported to `context.problems`.
 */
export function parseStepBlocks(
  contents: readonly MarkdownContent[],
  context: ParseContext,
): readonly WalkthroughBlock[] {
  return contents.flatMap((element): readonly WalkthroughBlock[] => {
    switch (element.type) {
      case 'paragraph':
        return parseParagraph(element, context);
      case 'heading':
        return [{ type: 'heading', content: parseInlineContent(element.children, context) }];
      case 'code':
        return parseCodeFence(element, context);
      case 'pre':
        return [{ type: 'sample', text: element.text }];
      case 'fold':
        return [parseDetails(element, context)];
      case 'blockquote':
        return [{ type: 'quote', blocks: parseNestedBlocks(element.children, context) }];
      case 'table':
        return [parseTable(element, context)];
      case 'list':
        return hasCheckboxes(element) ? parseCheckboxList(element, context) : [parseList(element, context)];
      case 'footnoteDefinition': {
        // A footnote is shown in place, as a quote that begins with its label.
        const label: WalkthroughBlock = {
          type: 'paragraph',
          content: [{ type: 'text', text: `[${element.label ?? ''}]` }],
        };
        return [{ type: 'quote', blocks: [label, ...parseNestedBlocks(element.children, context)] }];
      }
      default:
        return [];
    }
  });
}

/**
 * Converts a paragraph. An inline command in Killercoda's syntax, `` `ls`{{exec}} ``, becomes a command block after the
 * paragraph.
 */
function parseParagraph({ children, position }: Paragraph, context: ParseContext): readonly WalkthroughBlock[] {
  const commands: WalkthroughBlock[] = [];
  const childrenWithoutMarks = children.map((element, index): PhrasingContent => {
    // Finds text that begins with a mark such as `{{exec}}` right after inline code, and removes the mark from it.
    const previousElement = children[index - 1];
    if (element.type !== 'text' || previousElement?.type !== 'inlineCode') return element;
    const [actionMark, action = ''] = /^\{\{([^{}]*)\}\}/.exec(element.value) ?? [];
    if (actionMark === undefined) return element;
    commands.push(
      ...parseInlineCommand(
        previousElement.value,
        action.trim(),
        (previousElement.position ?? position)?.start,
        context,
      ),
    );
    return { ...element, value: element.value.slice(actionMark.length) };
  });
  const content = parseInlineContent(childrenWithoutMarks, context);
  const plainText = inlineToPlainText(content).trim();
  const [firstCommand] = commands;
  // A paragraph that is nothing but the command would only repeat it.
  if (firstCommand?.type === 'command' && firstCommand.text === plainText) return commands;
  // E.g. `$ `, `node-1$ ` or `user@host$ `.
  const beginsWithPrompt = /^(?:node-\d+|\S+@\S+)?\$ /.test(plainText);
  if (commands.length === 0 && beginsWithPrompt && looksLikeCommand(plainText, context))
    context.problems.warn(
      position?.start,
      'This looks like a command, but it is only text.',
      'Put it in a fence that names its node, e.g. ```bash node-1.',
    );
  return plainText === '' ? commands : [{ type: 'paragraph', content }, ...commands];
}

/** Converts a `<details>` element to a hint, or to a solution if its summary says so. */
function parseDetails({ summary, children, at }: Fold, context: ParseContext): WalkthroughBlock {
  const title = inlineToPlainText(parseInlineContent(summary, context)).trim();
  const blocks = parseStepBlocks(children, context);
  const fix = 'Move it before or after the `<details>`.';
  for (const { line } of listStepChecks(blocks))
    context.problems.add({ line, column: 1 }, 'A check cannot be folded away in `<details>`.', fix);
  if (listQuestionBlocks(blocks).length > 0)
    context.problems.add(at, 'A question cannot be folded away in `<details>`.', fix);
  // oxlint-disable-next-line quorate/own-words -- the words of the author
  const isSolution = !/^hint/i.test(title) && /solution|answer/i.test(title);
  const type = isSolution ? 'solution' : 'hint';
  // The title is left out if it is only `Hint` or `Solution`.
  if (title.toLowerCase() === type) return { type, blocks };
  return { type, title: title === '' ? 'Details' : title, blocks };
}

function parseTable({ children }: Table, context: ParseContext): WalkthroughBlock {
  const [head = [], ...rows] = children.map((row) =>
    row.children.map((cell) => parseInlineContent(cell.children, context)),
  );
  return { type: 'table', head, rows };
}

function parseList({ children, ordered, start }: List, context: ParseContext): WalkthroughBlock {
  for (const item of children) warnOfMissingCheckbox(item, context);
  return {
    type: 'list',
    ordered: ordered === true,
    ...(typeof start === 'number' && start !== 1 ? { start } : {}),
    items: children.map((item) => parseNestedBlocks(item.children, context)),
  };
}
