import type { Paragraph, PhrasingContent, RootContent } from 'mdast';
import type { TextPosition } from '../../../../shared/errors.ts';
import { plainText, withoutHidden } from './html.ts';
import { parsePhrases } from './markdown.ts';
import type { Problems } from './problems.ts';
import { deepest, tooDeep } from './tidy-markdown.ts';

/** A `<details>` with everything up to its end. */
export interface Fold {
  readonly type: 'fold';
  readonly summary: PhrasingContent[];
  readonly children: Content[];
  readonly at: TextPosition | undefined;
}

/** A block of Markdown, in which HTML is only part of a paragraph. */
export type Content = Exclude<RootContent, { type: 'html' }> | Fold | { readonly type: 'pre'; readonly text: string };

interface FoldTag {
  readonly type: 'details' | '/details' | 'summary' | '/summary';
  readonly at: TextPosition | undefined;
}

/** Markdown has the tags of HTML beside what they contain. This puts the contents of each `<details>` into it. */
export function withFolds(nodes: readonly RootContent[], problems: Problems): readonly Content[] {
  const all: Content[] = [];
  const open: Fold[] = [];
  let isSummary = false;
  for (const part of nodes.flatMap((node) => partsOf(node, problems))) {
    const fold = open.at(-1);
    switch (part.type) {
      case 'details': {
        if (open.length === deepest) {
          problems.add(part.at, tooDeep(0).message);
          return all;
        }
        const next: Fold = { type: 'fold', summary: [], children: [], at: part.at };
        (fold?.children ?? all).push(next);
        open.push(next);
        break;
      }
      case '/details':
        open.pop();
        isSummary = false;
        break;
      case 'summary':
      case '/summary':
        isSummary = part.type === 'summary';
        break;
      default:
        if (isSummary && fold !== undefined && (part.type === 'paragraph' || part.type === 'heading'))
          fold.summary.push(...part.children);
        else (fold?.children ?? all).push(part);
    }
  }
  for (const { at } of open)
    problems.add(at, 'This `<details>` is not closed.', 'End it with `</details>`, before the next step begins.');
  return all;
}

function partsOf(node: RootContent, problems: Problems): readonly (Content | FoldTag)[] {
  if (node.type === 'paragraph') return split(node);
  if (node.type !== 'html') return [node];
  const html = withoutHidden(node.value).trim();
  const hiding = /^<(?:!--|script|style|pre|textarea)/i.exec(html)?.[0];
  if (hiding !== undefined && !/<\/(?:pre|textarea)>/i.test(html)) {
    problems.add(node.position?.start, `This \`${hiding}\` is not closed, so it hides the rest of the file.`);
    return [];
  }
  if (/^<pre\b/i.test(html)) return [{ type: 'pre', text: plainText(html) }];
  return parsePhrases(html).flatMap((one) =>
    one.type === 'paragraph' ? split({ ...one, position: node.position }) : [],
  );
}

/** The tags of folds in a paragraph, and the text between them. */
function split(paragraph: Paragraph): readonly (Paragraph | FoldTag)[] {
  const parts: (Paragraph | FoldTag)[] = [];
  for (const child of paragraph.children) {
    const tag = child.type === 'html' ? /^<(\/?(?:details|summary))[\s>]/i.exec(child.value)?.[1] : undefined;
    const last = parts.at(-1);
    const at = (child.position ?? paragraph.position)?.start;
    if (tag !== undefined) parts.push({ type: tag.toLowerCase() as FoldTag['type'], at });
    else if (last?.type === 'paragraph') last.children.push(child);
    else parts.push({ ...paragraph, children: [child] });
  }
  return parts;
}
