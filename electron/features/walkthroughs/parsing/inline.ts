import type { PhrasingContent } from 'mdast';
import type { WalkthroughInline } from '../../../../shared/walkthrough/walkthrough.ts';
import { parseHtmlTag, type HtmlTag } from './html.ts';
import { convertImage, convertLink } from './links.ts';
import type { ParseContext } from './parse-context.ts';

const asText = (text: string): readonly WalkthroughInline[] => [{ type: 'text', text }];

/**
 * Converts the inline Markdown of a paragraph, list item or table cell to a walkthrough's inline content. Simple HTML
 * elements such as `<kbd>` become their Markdown equivalents.
 * The Markdown parser returns each start tag and end tag as a node of its own. A start tag therefore opens an element,
 * which collects the following content until its end tag. Nested start tags of the same name and unmatched end tags are
 * ignored.
 */
export function parseInlineContent(
  nodes: readonly PhrasingContent[],
  context: ParseContext,
): readonly WalkthroughInline[] {
  /** The stack of open HTML elements, each with its content so far. */
  const openElements: { readonly tag: HtmlTag; readonly content: WalkthroughInline[] }[] = [];
  const topLevel: WalkthroughInline[] = [];
  const appendContent = (parts: readonly WalkthroughInline[]) =>
    (openElements.at(-1)?.content ?? topLevel).push(...parts);
  for (const node of nodes) {
    const tag = node.type === 'html' ? parseHtmlTag(node.value, context.markdown) : null;
    const innermost = openElements.at(-1);
    const isAlreadyOpen = openElements.some((element) => element.tag.name === tag?.name);
    if (tag === null) appendContent(convertMarkdownNode(node, context));
    else if (tag.name === 'img')
      appendContent(convertImage(tag.getAttribute('src') ?? '', tag.getAttribute('alt') ?? ''));
    else if (!Object.hasOwn(inlineTypeByTag, tag.name)) {
      // This tag has no Markdown equivalent. It becomes a space, unless a space could split a word.
      const mayOccurWithinWord = /^(?:su[bp]|span|u|wbr)$/.test(tag.name);
      appendContent(mayOccurWithinWord ? [] : asText(' '));
    } else if (!tag.isEndTag && !isAlreadyOpen) openElements.push({ tag, content: [] });
    else if (tag.isEndTag && innermost?.tag.name === tag.name) {
      openElements.pop();
      appendContent(convertHtmlElement(innermost.tag, innermost.content, node, context));
    }
  }
  // The content of elements that were never closed is kept, without their formatting.
  return [...topLevel, ...openElements.flatMap(({ content }) => content)];
}

const inlineTypeByTag: Readonly<Record<string, 'code' | 'strong' | 'emphasis' | 'deleted' | 'link'>> = {
  kbd: 'code',
  code: 'code',
  tt: 'code',
  samp: 'code',
  b: 'strong',
  strong: 'strong',
  i: 'emphasis',
  em: 'emphasis',
  var: 'emphasis',
  s: 'deleted',
  del: 'deleted',
  a: 'link',
};

/** Converts an HTML element, whose content is already converted, to the inline type that its tag stands for. */
function convertHtmlElement(
  tag: HtmlTag,
  content: readonly WalkthroughInline[],
  endTagNode: PhrasingContent,
  context: ParseContext,
): readonly WalkthroughInline[] {
  const type = inlineTypeByTag[tag.name] ?? 'emphasis';
  if (type === 'code') return [{ type, text: inlineToPlainText(content) }];
  if (type === 'link') return convertLink(tag.getAttribute('href') ?? '', content, endTagNode.position?.start, context);
  return [{ type, content }];
}

/** Converts one inline Markdown node. HTML that is not a tag is shown as text, unless it is a comment. */
function convertMarkdownNode(node: PhrasingContent, context: ParseContext): readonly WalkthroughInline[] {
  const resolveReference = (name: string) => context.markdown.linkDefinitions.get(name) ?? '';
  switch (node.type) {
    case 'text':
      return asText(node.value.replaceAll('\n', ' '));
    case 'inlineCode':
      return [{ type: 'code', text: node.value }];
    case 'break':
      return asText(' ');
    case 'strong':
    case 'emphasis':
      return [{ type: node.type, content: parseInlineContent(node.children, context) }];
    case 'delete':
      return [{ type: 'deleted', content: parseInlineContent(node.children, context) }];
    case 'link':
    case 'linkReference': {
      const url = node.type === 'link' ? node.url : resolveReference(node.identifier);
      return convertLink(url, parseInlineContent(node.children, context), node.position?.start, context);
    }
    case 'image':
      return convertImage(node.url, node.alt ?? '');
    case 'imageReference':
      return convertImage(resolveReference(node.identifier), node.alt ?? '');
    case 'footnoteReference':
      return asText(`[${node.label ?? node.identifier}]`);
    case 'html':
      return node.value.startsWith('<!--') ? [] : asText(node.value);
  }
}

/** Returns inline content as plain text, without formatting. */
export function inlineToPlainText(content: readonly WalkthroughInline[]): string {
  return content.map((part) => ('content' in part ? inlineToPlainText(part.content) : part.text)).join('');
}
