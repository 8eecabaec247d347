import type { TextPosition } from '../../../../shared/errors.ts';
import type { WalkthroughInline, PointerTarget } from '../../../../shared/walkthrough/walkthrough.ts';
import { didYouMean } from '../../../lib/did-you-mean.ts';
import type { ParseContext } from './parse-context.ts';

const isWebUrl = (url: string) => /^https?:\/\//i.test(url);

/**
 * Converts an image to its description, linked to the image. Images are never loaded, because that would tell their
 * server who reads the file.
 */
export function convertImage(url: string, description: string): readonly WalkthroughInline[] {
  const label = description.trim() === '' ? '[Image]' : `[Image: ${description.trim()}]`;
  const content = [{ type: 'text', text: label }] as const;
  return isWebUrl(url) ? [{ type: 'link', url, content }] : content;
}

/**
 * Converts a Markdown link of a walkthrough:
 * - A web address stays a link.
 * - An anchor such as `#node-1` becomes a pointer, which points out that part of the lab screen.
 * - Of any other link, e.g. to a file, a heading or a mail address, only the text is kept. An unknown anchor that looks
 *   like a pointer is also reported.
 */
export function convertLink(
  url: string,
  content: readonly WalkthroughInline[],
  position: TextPosition | undefined,
  context: ParseContext,
): readonly WalkthroughInline[] {
  if (isWebUrl(url)) return [{ type: 'link', url, content: withoutLinks(content) }];
  if (!url.startsWith('#')) return content;
  const anchor = url.slice(1);
  const targets = listPointerTargets(context);
  const target = targets.get(anchor);
  if (target !== undefined) return [{ type: 'pointer', to: target, content: withoutLinks(content) }];
  // The anchor is unknown. It looks like a pointer if it resembles a known one, or is like `node-9`, `leader-x` or
  // `$name`.
  const knownAnchors = [...targets.keys()];
  const suggestion = didYouMean(anchor, knownAnchors);
  const looksLikePointer = suggestion !== null || /^(?:node|leader|database)-\w+$|^\$/.test(anchor);
  if (context.recipe === null || !looksLikePointer) return content;
  const isHeading = context.markdown.lines.some((line) => line.startsWith('#') && toHeadingAnchor(line) === anchor);
  const fix =
    suggestion === null
      ? `Available: ${knownAnchors.map((knownAnchor) => `#${knownAnchor}`).join(', ')}.`
      : `Did you mean #${suggestion}?`;
  // Only an unknown node or variable is an error, which `add` records. Other names may be meant as anchors in the page,
  // e.g. `#database-setup`.
  const isError = /^(?:node-\d+$|\$)/.test(anchor);
  if (isHeading) return content;
  const message = `"${url}" does not name anything on the screen.`;
  if (isError) context.problems.add(position, message, fix);
  else context.problems.warn(position, message, fix);
  return content;
}

/** Returns the anchor of a heading as GitHub makes it: `Join node-2` becomes `join-node-2`. */
export const toHeadingAnchor = (title: string): string =>
  title
    .replace(/^#+\s+/, '')
    .toLowerCase()
    .replaceAll(/[^\p{L}\p{N}\s_-]/gu, '')
    .replaceAll(/\s/g, '-');

/**
 * Replaces nested links by their text, so that one click cannot open two pages. They occur in badges, which are images
 * in links.
 */
function withoutLinks(content: readonly WalkthroughInline[]): readonly WalkthroughInline[] {
  return content.flatMap((part) => {
    if (part.type === 'link' || part.type === 'pointer') return part.content;
    return 'content' in part ? [{ ...part, content: withoutLinks(part.content) }] : [part];
  });
}

/** Returns the parts of the screen that a link can point to, by anchor. */
function listPointerTargets({ recipe, nodes }: ParseContext): ReadonlyMap<string, PointerTarget> {
  const targets = new Map<string, PointerTarget>([['verdict', { kind: 'verdict' }]]);
  for (const node of nodes) targets.set(node, { kind: 'node', node });
  for (const { id: database } of recipe?.databases ?? [])
    for (const kind of ['leader', 'database'] as const) targets.set(`${kind}-${database}`, { kind, database });
  return targets;
}
