import type { TextPosition } from '../../../../shared/errors.ts';
import type { Inline, Target } from '../../../../shared/walkthrough/walkthrough.ts';
import { didYouMean } from '../../../lib/did-you-mean.ts';
import type { Reading } from './reading.ts';

const isWeb = (url: string) => /^https?:\/\//i.test(url);

/**
 * An image is never loaded, because that would tell its server who reads the file. It becomes its description, which
 * links to it.
 */
export function readImage(url: string, description: string): readonly Inline[] {
  const words = description.trim() === '' ? '[Image]' : `[Image: ${description.trim()}]`;
  const content = [{ type: 'text', text: words }] as const;
  return isWeb(url) ? [{ type: 'link', url, content }] : content;
}

/**
 * A link to a web page, or a pointer to a part of the screen. Of other links, e.g. to files, headings or mail
 * addresses, only the text stays.
 */
export function readLink(
  url: string,
  content: readonly Inline[],
  at: TextPosition | undefined,
  reading: Reading,
): readonly Inline[] {
  if (isWeb(url)) return [{ type: 'link', url, content: withoutLinks(content) }];
  if (!url.startsWith('#')) return content;
  const id = url.slice(1);
  const targets = targetsOf(reading);
  const to = targets.get(id);
  if (to !== undefined) return [{ type: 'pointer', to, content: withoutLinks(content) }];
  const known = [...targets.keys()];
  const near = didYouMean(id, known);
  if (reading.recipe === null || (near === null && !/^(?:node|leader|database)-\w+$|^\$/.test(id))) return content;
  const isHeading = reading.markdown.lines.some((line) => line.startsWith('#') && anchorOf(line) === id);
  const fix = near === null ? `Available: ${known.map((one) => `#${one}`).join(', ')}.` : `Did you mean #${near}?`;
  // Other names can also be meant as anchors of a page, e.g. `#database-setup`.
  const report = /^(?:node-\d+$|\$)/.test(id) ? 'add' : 'warn';
  if (!isHeading) reading.problems[report](at, `"${url}" is nothing on the screen.`, fix);
  return content;
}

/** As GitHub makes anchors: `Join node-2` becomes `join-node-2`. */
export const anchorOf = (title: string): string =>
  title
    .replace(/^#+\s+/, '')
    .toLowerCase()
    .replaceAll(/[^\p{L}\p{N}\s_-]/gu, '')
    .replaceAll(/\s/g, '-');

/** A badge is an image in a link. One click must not open two pages. */
function withoutLinks(content: readonly Inline[]): readonly Inline[] {
  return content.flatMap((part) => {
    if (part.type === 'link' || part.type === 'pointer') return part.content;
    return 'content' in part ? [{ ...part, content: withoutLinks(part.content) }] : [part];
  });
}

function targetsOf({ recipe, nodes }: Reading): ReadonlyMap<string, Target> {
  const targets = new Map<string, Target>([['verdict', { kind: 'verdict' }]]);
  for (const node of nodes) targets.set(node, { kind: 'node', node });
  for (const { id: database } of recipe?.databases ?? [])
    for (const kind of ['leader', 'database'] as const) targets.set(`${kind}-${database}`, { kind, database });
  return targets;
}
