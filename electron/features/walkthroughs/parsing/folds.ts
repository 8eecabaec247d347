import type { Paragraph, PhrasingContent, RootContent } from 'mdast';
import type { TextPosition } from '../../../../shared/errors.ts';
import { extractPreText, stripHiddenHtml } from './html.ts';
import { parseHtmlAsParagraph } from './markdown.ts';
import type { ProblemCollector } from './problems.ts';
import { maxNestingDepth, createTooDeepProblem } from './tidy-markdown.ts';

/** A `<details>` element with its summary, and all content up to its end tag. Walkthroughs call it a fold. */
export interface Fold {
  readonly type: 'fold';
  readonly summary: PhrasingContent[];
  readonly children: MarkdownContent[];
  readonly at: TextPosition | undefined;
}

/** A Markdown block after HTML blocks have been converted, so that HTML only remains inside paragraphs. */
export type MarkdownContent =
  | Exclude<RootContent, { type: 'html' }>
  | Fold
  | { readonly type: 'pre'; readonly text: string };

interface FoldTag {
  readonly type: 'details' | '/details' | 'summary' | '/summary';
  readonly at: TextPosition | undefined;
}

/**
 * Nests the content of each `<details>` element inside that element. This is needed because the Markdown parser returns
 * HTML tags as siblings of their content.
 */
export function nestFolds(nodes: readonly RootContent[], problems: ProblemCollector): readonly MarkdownContent[] {
  const topLevel: MarkdownContent[] = [];
  const openFolds: Fold[] = [];
  let isInSummary = false;
  for (const part of nodes.flatMap((node) => toContentAndFoldTags(node, problems))) {
    const innermostFold = openFolds.at(-1);
    switch (part.type) {
      case 'details': {
        if (openFolds.length === maxNestingDepth) {
          problems.add(part.at, createTooDeepProblem(/* line, unused */ 0).message);
          return topLevel;
        }
        const newFold: Fold = { type: 'fold', summary: [], children: [], at: part.at };
        (innermostFold?.children ?? topLevel).push(newFold);
        openFolds.push(newFold);
        break;
      }
      case '/details':
        openFolds.pop();
        isInSummary = false;
        break;
      case 'summary':
      case '/summary':
        isInSummary = part.type === 'summary';
        break;
      default:
        if (isInSummary && innermostFold !== undefined && (part.type === 'paragraph' || part.type === 'heading'))
          innermostFold.summary.push(...part.children);
        else (innermostFold?.children ?? topLevel).push(part);
    }
  }
  for (const { at } of openFolds)
    problems.add(at, 'This `<details>` is not closed.', 'End it with `</details>`, before the next step begins.');
  return topLevel;
}

/** Converts one Markdown node to content and fold tags. HTML blocks become paragraphs or `pre` blocks. */
function toContentAndFoldTags(node: RootContent, problems: ProblemCollector): readonly (MarkdownContent | FoldTag)[] {
  if (node.type === 'paragraph') return splitAtFoldTags(node);
  if (node.type !== 'html') return [node];
  const html = stripHiddenHtml(node.value).trim();
  // Markdown reads each of these elements up to its end tag. Closed comments, scripts and styles were removed above, so
  // only `pre` and `textarea` can still be closed.
  const unclosedTag = /^<(?:!--|script|style|pre|textarea)/i.exec(html)?.[0];
  if (unclosedTag !== undefined && !/<\/(?:pre|textarea)>/i.test(html)) {
    problems.add(node.position?.start, `This \`${unclosedTag}\` is not closed, so it hides the rest of the file.`);
    return [];
  }
  if (/^<pre\b/i.test(html)) return [{ type: 'pre', text: extractPreText(html) }];
  return parseHtmlAsParagraph(html).flatMap((one) =>
    one.type === 'paragraph' ? splitAtFoldTags({ ...one, position: node.position }) : [],
  );
}

/** Splits a paragraph into the `<details>` and `<summary>` tags and the text between them. */
function splitAtFoldTags(paragraph: Paragraph): readonly (Paragraph | FoldTag)[] {
  const parts: (Paragraph | FoldTag)[] = [];
  for (const child of paragraph.children) {
    const tag = child.type === 'html' ? /^<(\/?(?:details|summary))[\s>]/i.exec(child.value)?.[1] : undefined;
    const previousPart = parts.at(-1);
    const at = (child.position ?? paragraph.position)?.start;
    if (tag !== undefined) parts.push({ type: tag.toLowerCase() as FoldTag['type'], at });
    else if (previousPart?.type === 'paragraph') previousPart.children.push(child);
    else parts.push({ ...paragraph, children: [child] });
  }
  return parts;
}
