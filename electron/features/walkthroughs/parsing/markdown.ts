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
   * The annotations that follow closing fences, by line number, e.g. `exec` for `{{exec}}`. They are the syntax of the
   * tutorial platform Killercoda, which calls them actions.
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
  // Tidying moves the annotations out of the text. It also puts a wrapper around lines of HTML, so that the parser does
  // not take the lines after them for HTML too. The wrappers are removed from the tree below.
  const tidied = tidyMarkdown(text);
  const isProblem = 'message' in tidied;
  if (isProblem) return tidied;
  const root = fromMarkdown(tidied.text, {
    extensions: [gfm({ singleTilde: false }), frontmatter(['yaml'])],
    mdastExtensions: [gfmFromMarkdown(), frontmatterFromMarkdown(['yaml'])],
  });
  const nodes = listNodesInFileOrder(root);
  const isTooDeep = !Array.isArray(nodes);
  if (isTooDeep) return nodes;
  const definitions = new Map<string, string>();
  for (const node of nodes) {
    if ('value' in node) node.value = unwrapHtmlLines(node.value);
    if (node.type === 'definition') definitions.set(node.identifier, node.url);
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

/** Lists all nodes of a syntax tree, or returns a problem if the tree is too deep. */
function listNodesInFileOrder(root: Root): Nodes[] | ValidationProblem {
  // `maxNestingDepth` counts nesting as the author sees it. The tree needs more levels for that: two for each list (the
  // list and its item), and some for a paragraph with its text.
  const maxTreeDepth = 3 * maxNestingDepth;
  const nodes: Nodes[] = [];
  const stack: (readonly [node: Nodes, depth: number])[] = [[root, 0]];
  for (let entry = stack.pop(); entry !== undefined; entry = stack.pop()) {
    const [node, depth] = entry;
    if (depth > maxTreeDepth) return createTooDeepProblem(node.position?.start.line ?? 1);
    nodes.push(node);
    if ('children' in node) for (const child of node.children.toReversed()) stack.push([child, depth + 1]);
  }
  return nodes;
}

/**
 * Parses an HTML block as one paragraph with inline tags, by disabling Markdown's block syntax. The nodes get no
 * position, because it would not refer to the file.
 */
export function parseHtmlAsParagraph(html: string): Root['children'] {
  const { children } = fromMarkdown(html.replaceAll(/\s+/g, ' ').trim(), {
    // The parser, micromark, expects the names of the constructs to disable under the key `null`.
    extensions: [{ disable: { null: ['htmlFlow', 'blockQuote', 'list', 'codeFenced', 'headingAtx'] } }],
  });
  const stack: Nodes[] = [...children];
  for (let node = stack.pop(); node !== undefined; node = stack.pop()) {
    delete node.position;
    if ('children' in node) for (const child of node.children) stack.push(child);
  }
  return children;
}
