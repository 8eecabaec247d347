import type { Nodes, Root } from 'mdast';
import { fromMarkdown } from 'mdast-util-from-markdown';
import { frontmatterFromMarkdown } from 'mdast-util-frontmatter';
import { gfmFromMarkdown } from 'mdast-util-gfm';
import { frontmatter } from 'micromark-extension-frontmatter';
import { gfm } from 'micromark-extension-gfm';
import { maxNestingDepth, tidyMarkdown, createTooDeepProblem, unwrapHtmlLines } from './tidy-markdown.ts';
import type { ValidationProblem } from '../../../../shared/walkthrough/walkthrough.ts';

/** The syntax tree of a walkthrough's Markdown file, with indexes that the later passes need. */
export interface ParsedMarkdown {
  readonly root: Root;
  /** The lines of the original file. */
  readonly lines: readonly string[];
  /** All nodes, parents before their children. */
  readonly nodes: readonly Nodes[];
  /**
   * The actions of the tutorial platform Killercoda that follow closing fences, e.g. `exec` for `{{exec}}`, by line
   * number.
   */
  readonly annotationsByLine: ReadonlyMap<number, string>;
  /** The addresses of reference links such as `[text][name]`, by name. */
  readonly linkDefinitions: ReadonlyMap<string, string>;
  /** The names of the HTML elements that have an end tag somewhere in the file. */
  readonly endTagNames: ReadonlySet<string>;
}

/**
 * Parses GitHub Flavored Markdown with front matter. Every text is valid Markdown, so it only returns a problem for one
 * that is too deeply nested or too costly to parse.
 */
export function parseMarkdown(text: string): ParsedMarkdown | ValidationProblem {
  // Tidying removes Killercoda's actions, and wraps lines of HTML in markers that the walk below removes again.
  const tidied = tidyMarkdown(text);
  const isProblem = 'message' in tidied;
  if (isProblem) return tidied;
  const root = fromMarkdown(tidied.text, {
    extensions: [gfm({ singleTilde: false }), frontmatter(['yaml'])],
    mdastExtensions: [gfmFromMarkdown(), frontmatterFromMarkdown(['yaml'])],
  });
  const nodes: Nodes[] = [];
  const definitions = new Map<string, string>();
  // Walk the tree in the order of the file. Each entry is a node with its depth.
  const stack: (readonly [Nodes, number])[] = [[root, 0]];
  for (let entry = stack.pop(); entry !== undefined; entry = stack.pop()) {
    const [node, depth] = entry;
    // The tree may be deeper than the nesting limit: each list adds two levels, and a paragraph with its text some
    // more.
    if (depth > 3 * maxNestingDepth) return createTooDeepProblem(node.position?.start.line ?? 1);
    nodes.push(node);
    if ('value' in node) node.value = unwrapHtmlLines(node.value);
    if (node.type === 'definition') definitions.set(node.identifier, node.url);
    if ('children' in node) for (const child of node.children.toReversed()) stack.push([child, depth + 1]);
  }
  const closedTags = new Set([...text.matchAll(/<\/([a-z]\w*)\s*>/gi)].map(([, name = '']) => name.toLowerCase()));
  return {
    root,
    lines: text.split('\n'),
    nodes,
    annotationsByLine: tidied.actions,
    linkDefinitions: definitions,
    endTagNames: closedTags,
  };
}

/**
 * Parses an HTML block as one paragraph with inline tags, by disabling Markdown's block syntax. The nodes get no
 * position, because it would not refer to the file.
 */
export function parseHtmlAsParagraph(html: string): Root['children'] {
  const { children } = fromMarkdown(html.replaceAll(/\s+/g, ' ').trim(), {
    extensions: [{ disable: { null: ['htmlFlow', 'blockQuote', 'list', 'codeFenced', 'headingAtx'] } }],
  });
  const stack: Nodes[] = [...children];
  for (let node = stack.pop(); node !== undefined; node = stack.pop()) {
    delete node.position;
    if ('children' in node) for (const child of node.children) stack.push(child);
  }
  return children;
}
