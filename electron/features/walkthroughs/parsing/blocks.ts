import type { List, Paragraph, PhrasingContent, RootContent, Table } from 'mdast';
import type { WalkthroughBlock } from '../../../../shared/walkthrough/walkthrough.ts';
import { hasCheckboxes, parseCheckboxList, warnOfMissingCheckbox } from './checkbox-lists.ts';
import { parseCodeFence, parseInlineCommand } from './fence.ts';
import { nestDetailsElements, type MarkdownContent, type DetailsElement } from './folds.ts';
import { parseInlineContent, inlineToPlainText } from './inline.ts';
import { looksLikeCommand } from './commands/prompts.ts';
import type { ParseContext } from './parse-context.ts';
import { listStepChecks, listQuestionBlocks } from '../tasks.ts';

/** Converts the Markdown nodes inside a quote or a list item to walkthrough blocks. */
function readNodes(nodes: readonly RootContent[], context: ParseContext): readonly WalkthroughBlock[] {
  return parseStepBlocks(nestDetailsElements(nodes, context.problems), context);
}

/**
 * Converts the Markdown content of a walkthrough step to the blocks that the app shows: paragraphs, commands, checks,
 * questions, hints and so on. Problems are reported to `context.problems`.
 */
export function parseStepBlocks(
  contents: readonly MarkdownContent[],
  context: ParseContext,
): readonly WalkthroughBlock[] {
  return contents.flatMap((node): readonly WalkthroughBlock[] => {
    switch (node.type) {
      case 'paragraph':
        return readParagraph(node, context);
      case 'heading':
        return [{ type: 'heading', content: parseInlineContent(node.children, context) }];
      case 'code':
        return parseCodeFence(node, context);
      case 'pre':
        return [{ type: 'sample', text: node.text }];
      case 'fold':
        return [readFold(node, context)];
      case 'blockquote':
        return [{ type: 'quote', blocks: readNodes(node.children, context) }];
      case 'table':
        return [readTable(node, context)];
      case 'list':
        return hasCheckboxes(node) ? parseCheckboxList(node, context) : [readList(node, context)];
      case 'footnoteDefinition': {
        // A footnote is shown in place, as a quote that begins with its label.
        const label: WalkthroughBlock = {
          type: 'paragraph',
          content: [{ type: 'text', text: `[${node.label ?? ''}]` }],
        };
        return [{ type: 'quote', blocks: [label, ...readNodes(node.children, context)] }];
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
function readParagraph({ children, position }: Paragraph, context: ParseContext): readonly WalkthroughBlock[] {
  const commands: WalkthroughBlock[] = [];
  const phrases = children.map((node, index): PhrasingContent => {
    // Looks for text that begins with `{{ACTION}}` right after inline code, and removes that mark from it.
    const code = children[index - 1];
    if (node.type !== 'text' || code?.type !== 'inlineCode') return node;
    const [actionMark, action = ''] = /^\{\{([^{}]*)\}\}/.exec(node.value) ?? [];
    if (actionMark === undefined) return node;
    commands.push(...parseInlineCommand(code.value, action.trim(), (code.position ?? position)?.start, context));
    return { ...node, value: node.value.slice(actionMark.length) };
  });
  const content = parseInlineContent(phrases, context);
  const plainText = inlineToPlainText(content).trim();
  const [command] = commands;
  // A paragraph that is nothing but the command would only repeat it.
  if (command?.type === 'command' && command.text === plainText) return commands;
  // The pattern matches a prompt: `$ `, `node-1$ ` or `user@host$ `.
  if (commands.length === 0 && /^(?:node-\d+|\S+@\S+)?\$ /.test(plainText) && looksLikeCommand(plainText, context))
    context.problems.warn(
      position?.start,
      'This looks like a command, but it is only text.',
      'Put it in a fence that names its node, e.g. ```bash node-1.',
    );
  return plainText === '' ? commands : [{ type: 'paragraph', content }, ...commands];
}

/** Converts a `<details>` element (a *fold*) to a hint, or to a solution if its summary says so. */
function readFold({ summary, children, at }: DetailsElement, context: ParseContext): WalkthroughBlock {
  const title = inlineToPlainText(parseInlineContent(summary, context)).trim();
  const blocks = parseStepBlocks(children, context);
  const fix = 'Move it before or after the `<details>`.';
  for (const { line } of listStepChecks(blocks))
    context.problems.add({ line, column: 1 }, 'A check cannot be folded away in `<details>`.', fix);
  if (listQuestionBlocks(blocks).length > 0)
    context.problems.add(at, 'A question cannot be folded away in `<details>`.', fix);
  // oxlint-disable-next-line quorate/own-words -- the words of the author
  const type = !/^hint/i.test(title) && /solution|answer/i.test(title) ? 'solution' : 'hint';
  // The title is left out if it is only `Hint` or `Solution`.
  if (title.toLowerCase() === type) return { type, blocks };
  return { type, title: title === '' ? 'Details' : title, blocks };
}

function readTable({ children }: Table, context: ParseContext): WalkthroughBlock {
  const [head = [], ...rows] = children.map((row) =>
    row.children.map((cell) => parseInlineContent(cell.children, context)),
  );
  return { type: 'table', head, rows };
}

function readList({ children, ordered, start }: List, context: ParseContext): WalkthroughBlock {
  for (const item of children) warnOfMissingCheckbox(item, context);
  return {
    type: 'list',
    ordered: ordered === true,
    ...(typeof start === 'number' && start !== 1 ? { start } : {}),
    items: children.map((item) => readNodes(item.children, context)),
  };
}
