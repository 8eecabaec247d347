import type { PhrasingContent } from 'mdast';
import type { Inline } from '../../../../shared/walkthrough/walkthrough.ts';
import { readTag, type Tag } from './html.ts';
import { readImage, readLink } from './links.ts';
import type { Reading } from './reading.ts';

const text = (words: string): readonly Inline[] => [{ type: 'text', text: words }];

/**
 * Converts the inline Markdown of a paragraph, list item or table cell to a walkthrough's inline content. Simple HTML
 * elements such as `<kbd>` become their Markdown equivalents, and other tags are dropped.
 */
export function readInline(nodes: readonly PhrasingContent[], context: Reading): readonly Inline[] {
  /** The stack of open HTML elements, each with its content so far. */
  const openElements: { readonly tag: Tag; readonly content: Inline[] }[] = [];
  const topLevel: Inline[] = [];
  const add = (parts: readonly Inline[]) => (openElements.at(-1)?.content ?? topLevel).push(...parts);
  for (const node of nodes) {
    const tag = node.type === 'html' ? readTag(node.value, context.markdown) : null;
    const last = openElements.at(-1);
    if (tag === null) add(readPhrase(node, context));
    else if (tag.name === 'img') add(readImage(tag.attribute('src') ?? '', tag.attribute('alt') ?? ''));
    else if (!Object.hasOwn(inlineTypeByTag, tag.name)) add(/^(?:su[bp]|span|u|wbr)$/.test(tag.name) ? [] : text(' '));
    else if (!tag.closes && !openElements.some((one) => one.tag.name === tag.name))
      openElements.push({ tag, content: [] });
    else if (tag.closes && last?.tag.name === tag.name) {
      openElements.pop();
      add(readElement(last.tag, last.content, node, context));
    }
  }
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

function readElement(tag: Tag, content: readonly Inline[], end: PhrasingContent, context: Reading): readonly Inline[] {
  const type = inlineTypeByTag[tag.name] ?? 'emphasis';
  if (type === 'code') return [{ type, text: wordsOf(content) }];
  if (type === 'link') return readLink(tag.attribute('href') ?? '', content, end.position?.start, context);
  return [{ type, content }];
}

function readPhrase(node: PhrasingContent, context: Reading): readonly Inline[] {
  const resolveReference = (name: string) => context.markdown.definitions.get(name) ?? '';
  switch (node.type) {
    case 'text':
      return text(node.value.replaceAll('\n', ' '));
    case 'inlineCode':
      return [{ type: 'code', text: node.value }];
    case 'break':
      return text(' ');
    case 'strong':
    case 'emphasis':
      return [{ type: node.type, content: readInline(node.children, context) }];
    case 'delete':
      return [{ type: 'deleted', content: readInline(node.children, context) }];
    case 'link':
    case 'linkReference': {
      const url = node.type === 'link' ? node.url : resolveReference(node.identifier);
      return readLink(url, readInline(node.children, context), node.position?.start, context);
    }
    case 'image':
      return readImage(node.url, node.alt ?? '');
    case 'imageReference':
      return readImage(resolveReference(node.identifier), node.alt ?? '');
    case 'footnoteReference':
      return text(`[${node.label ?? node.identifier}]`);
    case 'html':
      return node.value.startsWith('<!--') ? [] : text(node.value);
  }
}

/** Returns inline content as plain text, without formatting. */
export function wordsOf(content: readonly Inline[]): string {
  return content.map((part) => ('content' in part ? wordsOf(part.content) : part.text)).join('');
}
