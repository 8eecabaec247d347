import type { Nodes } from 'mdast';
import { fromMarkdown } from 'mdast-util-from-markdown';
import { gfmFromMarkdown } from 'mdast-util-gfm';
import { gfm } from 'micromark-extension-gfm';
import {
  getManualText,
  type BuiltManualPage,
  type ManualContentsGroup,
  type ManualPiece,
  type ManualSection,
  type ManualElement,
} from './tree.ts';

/** The HTML tag for each type of Markdown node that needs no special conversion. */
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

/**
 * Converts a Markdown page of the manual into what the app shows: its title, its table of contents, its sections for
 * the search, and its content as JSON. Only the build runs this, so the app needs no Markdown parser. The content is a
 * tree of pieces. A piece is a text or an HTML element.
 */
export function buildManualPage(markdown: string): BuiltManualPage {
  const pieces = convertNode(fromMarkdown(markdown, { extensions: [gfm()], mdastExtensions: [gfmFromMarkdown()] }));
  const elements = listManualElements(pieces);
  // The title is the first heading, up to a colon. Only headings have an anchor.
  const firstHeading = elements.find(({ anchor }) => anchor !== undefined);
  const [title = ''] = getManualText(firstHeading ?? '').split(':');
  return {
    title,
    // The table of contents.
    contentsGroups: listContentsGroups(elements),
    sections: listSections(elements),
    contentJson: JSON.stringify(pieces),
  };
}

/** Lists the elements in the first cell of each table row. */
const listFirstCellElements = (elements: readonly ManualElement[]): readonly ManualElement[] =>
  listManualElements(elements.flatMap(({ tag, children }) => (tag === 'tr' ? children.slice(0, 1) : [])));

/**
 * Reads the table of contents from the page's tables. A row whose first cell is bold starts a group. That row, and the
 * following rows whose first cell is empty, add their links to the group. Any other row ends the group.
 */
function listContentsGroups(elements: readonly ManualElement[]): readonly ManualContentsGroup[] {
  const groups: { title: string; urls: string[] }[] = [];
  let currentGroupUrls: string[] | undefined;
  for (const row of elements.filter(({ tag }) => tag === 'tr')) {
    // In document order, the row's first cell is followed by the first element inside that cell.
    const [cell, cellContent] = listManualElements(row.children.slice(0, 1));
    const isHeaderOrHasText = cell?.tag === 'th' || getManualText(cell ?? '') !== '';
    if (cellContent?.tag === 'strong') {
      currentGroupUrls = [];
      groups.push({ title: getManualText(cellContent), urls: currentGroupUrls });
    } else if (isHeaderOrHasText) currentGroupUrls = undefined;
    currentGroupUrls?.push(...listManualElements(row.children).flatMap(({ url }) => url ?? []));
  }
  return groups;
}

/**
 * Lists the search keywords in the first column of a table. In a glossary, whose first column is headed "term", these
 * are the whole cells. In other tables they are only the inline code, such as the names of settings.
 */
function listTableKeywords(table: ManualElement): readonly string[] {
  const [header, ...elements] = listFirstCellElements(listManualElements(table.children));
  const keywordTag = header !== undefined && getManualText(header) === 'term' ? 'td' : 'code';
  return elements.filter(({ tag }) => tag === keywordTag).map(getManualText);
}

/** Splits a page at its headings. */
function listSections(elements: readonly ManualElement[]): readonly ManualSection[] {
  const headings = elements.flatMap((element, position) =>
    element.anchor === undefined ? [] : [{ heading: getManualText(element), anchor: element.anchor, position }],
  );
  return headings.map(({ heading, anchor, position }, index) => {
    const sectionElements = elements.slice(position, headings[index + 1]?.position);
    const tables = sectionElements.filter(({ tag }) => tag === 'table');
    return { heading, anchor, searchKeywords: tables.flatMap(listTableKeywords).join(' ') };
  });
}

/** Lists all elements in these pieces, at any depth, in document order. */
export const listManualElements = (pieces: readonly ManualPiece[]): readonly ManualElement[] =>
  pieces.flatMap((piece) => (typeof piece === 'string' ? [] : [piece, ...listManualElements(piece.children)]));

/** Converts a node of the Markdown syntax tree to HTML elements and texts. */
function convertNode(node: Nodes): readonly ManualPiece[] {
  const convertChildren = () => ('children' in node ? node.children.flatMap(convertNode) : []);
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
      return [{ tag: 'a', url: node.url, children: convertChildren() }];
    case 'list':
      return [{ tag: node.ordered === true ? 'ol' : 'ul', children: convertChildren() }];
    case 'heading': {
      // The anchor is derived as on GitHub: `7. Test it` becomes `7-test-it`. Headings are demoted by two levels,
      // because the dialog's own title is an `h2`.
      const anchor = convertChildren()
        .map(getManualText)
        .join('')
        .toLowerCase()
        .replace(/[^\p{L}\p{N} _-]/gu, '')
        .replaceAll(' ', '-');
      return [{ tag: `h${Math.min(6, node.depth + 2)}`, anchor, children: convertChildren() }];
    }
    case 'table': {
      const rows = node.children.map(({ children: cells }, index) => ({
        tag: 'tr',
        children: cells.map((cell) => ({ tag: index === 0 ? 'th' : 'td', children: convertNode(cell) })),
      }));
      const nonEmptyRows = rows.filter((row) => getManualText(row) !== '');
      return [{ tag: 'table', children: [{ tag: 'tbody', children: nonEmptyRows }] }];
    }
    default: {
      const tag = plainTags[node.type];
      return tag === undefined ? convertChildren() : [{ tag, children: convertChildren() }];
    }
  }
}
