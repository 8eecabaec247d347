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
 * - An anchor that names a part of the lab screen, such as `#node-1`, becomes a *pointer*, which points out that part.
 * - Of any other link, e.g. to a file, a heading or a mail address, only the text is kept.
 */
export function convertLink(
  url: string,
  content: readonly WalkthroughInline[],
  position: TextPosition | undefined,
  context: ParseContext,
): readonly WalkthroughInline[] {
  if (isWebUrl(url)) return [{ type: 'link', url, content: withoutLinks(content) }];
  if (!url.startsWith('#')) return content;
  const targets = listPointerTargets(context);
  const target = targets.get(url.slice(1));
  if (target !== undefined) return [{ type: 'pointer', to: target, content: withoutLinks(content) }];
  reportMistypedPointer(url, [...targets.keys()], position, context);
  return content;
}

/**
 * Reports a link to an unknown anchor if it was probably meant as a pointer: it resembles a known anchor, or has the
 * form of one, such as `#node-9`, `#leader-x` or `#$name`. A link to a heading of the walkthrough is never reported.
 */
function reportMistypedPointer(
  url: string,
  knownAnchors: string[],
  position: TextPosition | undefined,
  { recipe, markdown, problems }: ParseContext,
): void {
  const anchor = url.slice(1);
  const suggestion = didYouMean(anchor, knownAnchors);
  const looksLikePointer = suggestion !== null || /^(?:node|leader|database)-\w+$|^\$/.test(anchor);
  // If the front matter names no known recipe, it is not known which parts the screen has.
  if (recipe === null || !looksLikePointer) return;
  const isHeading = markdown.lines.some((line) => line.startsWith('#') && toHeadingAnchor(line) === anchor);
  if (isHeading) return;
  const message = `"${url}" does not name anything on the screen.`;
  const fix =
    suggestion === null
      ? `Available: ${knownAnchors.map((knownAnchor) => `#${knownAnchor}`).join(', ')}.`
      : `Did you mean #${suggestion}?`;
  // An unknown node or variable is an error. Anything else is only a warning, because a name such as `#database-setup`
  // may be meant as an ordinary anchor.
  const namesNodeOrVariable = /^(?:node-\d+$|\$)/.test(anchor);
  if (namesNodeOrVariable) problems.add(position, message, fix);
  else problems.warn(position, message, fix);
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

/**
 * Returns the parts of the screen that a link can point to, by anchor: the headline (`verdict`), each node or variable
 * for a node (`node-1`, `$leader`), and each database and its leader (`database-nb`, `leader-nb`).
 */
function listPointerTargets({ recipe, nodes }: ParseContext): ReadonlyMap<string, PointerTarget> {
  const targets = new Map<string, PointerTarget>([['verdict', { kind: 'verdict' }]]);
  for (const node of nodes) targets.set(node, { kind: 'node', node });
  for (const { id: database } of recipe?.databases ?? [])
    for (const kind of ['leader', 'database'] as const) targets.set(`${kind}-${database}`, { kind, database });
  return targets;
}
