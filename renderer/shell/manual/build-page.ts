import type { Nodes } from 'mdast';
import { fromMarkdown } from 'mdast-util-from-markdown';
import { gfmFromMarkdown } from 'mdast-util-gfm';
import { gfm } from 'micromark-extension-gfm';
import type { BuiltPage, Listed, Piece, Section, Tag } from './tree.ts';

const plainTags: Readonly<Partial<Record<Nodes['type'], string>>> = {
  paragraph: 'p',
  strong: 'strong',
  emphasis: 'em',
  delete: 'del',
  blockquote: 'blockquote',
  listItem: 'li',
  break: 'br',
  thematicBreak: 'hr',
};

/** Converts a page of the manual. Only the build runs this, so the app needs no parser. */
export function buildPage(markdown: string): BuiltPage {
  const pieces = piecesOf(fromMarkdown(markdown, { extensions: [gfm()], mdastExtensions: [gfmFromMarkdown()] }));
  const tags = tagsIn(pieces);
  const [title = ''] = textOf(tags.find(({ anchor }) => anchor !== undefined) ?? '').split(':');
  return { title, listed: listedIn(tags), sections: sectionsOf(tags), json: JSON.stringify(pieces) };
}

const inFirstCells = (tags: readonly Tag[]): readonly Tag[] =>
  tagsIn(tags.flatMap(({ tag, children }) => (tag === 'tr' ? children.slice(0, 1) : [])));

function listedIn(tags: readonly Tag[]): readonly Listed[] {
  const groups: { title: string; urls: string[] }[] = [];
  let urls: string[] | undefined;
  for (const row of tags.filter(({ tag }) => tag === 'tr')) {
    const [cell, inside] = tagsIn(row.children.slice(0, 1));
    if (inside?.tag === 'strong') groups.push({ title: textOf(inside), urls: (urls = []) });
    else if (cell?.tag === 'th' || textOf(cell ?? '') !== '') urls = undefined;
    urls?.push(...tagsIn(row.children).flatMap(({ url }) => url ?? []));
  }
  return groups;
}

function sectionsOf(tags: readonly Tag[]): readonly Section[] {
  const starts = tags.flatMap((tag, at) =>
    tag.anchor === undefined ? [] : [{ heading: textOf(tag), anchor: tag.anchor, at }],
  );
  return starts.map(({ heading, anchor, at }, index) => {
    const keys = inFirstCells(tags.slice(at, starts[index + 1]?.at)).filter(({ tag }) => tag === 'code');
    return { heading, anchor, keys: keys.map(textOf).join(' ') };
  });
}

/** All elements, at any depth. */
export const tagsIn = (pieces: readonly Piece[]): readonly Tag[] =>
  pieces.flatMap((piece) => (typeof piece === 'string' ? [] : [piece, ...tagsIn(piece.children)]));

const textOf = (piece: Piece): string => (typeof piece === 'string' ? piece : piece.children.map(textOf).join(''));

function piecesOf(node: Nodes): readonly Piece[] {
  const inside = () => ('children' in node ? node.children.flatMap(piecesOf) : []);
  switch (node.type) {
    case 'text':
      return [node.value];
    case 'html':
      return node.value.startsWith('<!--') ? [] : [node.value];
    case 'inlineCode':
      return [{ tag: 'code', children: [node.value] }];
    case 'code':
      return [{ tag: 'pre', children: [node.value] }];
    case 'image':
      return [{ tag: 'img', picture: { url: node.url, alt: node.alt ?? '' }, children: [] }];
    case 'link':
      return [{ tag: 'a', url: node.url, children: inside() }];
    case 'list':
      return [{ tag: node.ordered === true ? 'ol' : 'ul', children: inside() }];
    case 'heading': {
      // As GitHub names headings. The dialog's own title is the second level.
      const anchor = inside()
        .map(textOf)
        .join('')
        .toLowerCase()
        .replace(/[^\p{L}\p{N} _-]/gu, '')
        .replaceAll(' ', '-');
      return [{ tag: `h${Math.min(6, node.depth + 2)}`, anchor, children: inside() }];
    }
    case 'table': {
      const rows = node.children.map(({ children: cells }, index) => ({
        tag: 'tr',
        children: cells.map((cell) => ({ tag: index === 0 ? 'th' : 'td', children: piecesOf(cell) })),
      }));
      const shown = rows.filter((row) => textOf(row) !== '');
      return [{ tag: 'table', children: [{ tag: 'tbody', children: shown }] }];
    }
    default: {
      const tag = plainTags[node.type];
      return tag === undefined ? inside() : [{ tag, children: inside() }];
    }
  }
}
