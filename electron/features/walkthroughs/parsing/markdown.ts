import type { Nodes, Root } from 'mdast';
import { fromMarkdown } from 'mdast-util-from-markdown';
import { frontmatterFromMarkdown } from 'mdast-util-frontmatter';
import { gfmFromMarkdown } from 'mdast-util-gfm';
import { frontmatter } from 'micromark-extension-frontmatter';
import { gfm } from 'micromark-extension-gfm';
import { deepest, tidyMarkdown, tooDeep, withoutWrapping } from './tidy-markdown.ts';
import type { Problem } from '../../../../shared/walkthrough/walkthrough.ts';

/** A parsed file. */
export interface Markdown {
  readonly root: Root;
  /** As they are in the file. */
  readonly lines: readonly string[];
  /** All nodes, parents before their children. */
  readonly nodes: readonly Nodes[];
  /** What follows the end of a fence in Killercoda's files, e.g. `exec`, by the number of that line. */
  readonly actions: ReadonlyMap<number, string>;
  /** Addresses of links such as `[text][name]`, by their name. */
  readonly definitions: ReadonlyMap<string, string>;
  /** Names of the HTML tags that are closed somewhere. */
  readonly closedTags: ReadonlySet<string>;
}

/**
 * Parses GitHub's Markdown with front matter. Every text is valid Markdown, so the only mistake is one that is nested
 * too deeply.
 */
export function parseMarkdown(text: string): Markdown | Problem {
  const tidy = tidyMarkdown(text);
  if ('message' in tidy) return tidy;
  const root = fromMarkdown(tidy.text, {
    extensions: [gfm({ singleTilde: false }), frontmatter(['yaml'])],
    mdastExtensions: [gfmFromMarkdown(), frontmatterFromMarkdown(['yaml'])],
  });
  const nodes: Nodes[] = [];
  const definitions = new Map<string, string>();
  const open: (readonly [Nodes, number])[] = [[root, 0]];
  for (let next = open.pop(); next !== undefined; next = open.pop()) {
    const [node, depth] = next;
    // A list has two levels, and a paragraph with its text some more.
    if (depth > 3 * deepest) return tooDeep(node.position?.start.line ?? 1);
    nodes.push(node);
    if ('value' in node) node.value = withoutWrapping(node.value);
    if (node.type === 'definition') definitions.set(node.identifier, node.url);
    if ('children' in node) for (const child of node.children.toReversed()) open.push([child, depth + 1]);
  }
  const closedTags = new Set([...text.matchAll(/<\/([a-z]\w*)\s*>/gi)].map(([, name = '']) => name.toLowerCase()));
  return { root, lines: text.split('\n'), nodes, actions: tidy.actions, definitions, closedTags };
}

/** The text of a block of HTML, as one paragraph with its tags. Its nodes have no position. */
export function parsePhrases(html: string): Root['children'] {
  const { children } = fromMarkdown(html.replaceAll(/\s+/g, ' ').trim(), {
    extensions: [{ disable: { null: ['htmlFlow', 'blockQuote', 'list', 'codeFenced', 'headingAtx'] } }],
  });
  const open: Nodes[] = [...children];
  for (let node = open.pop(); node !== undefined; node = open.pop()) {
    delete node.position;
    if ('children' in node) for (const child of node.children) open.push(child);
  }
  return children;
}
