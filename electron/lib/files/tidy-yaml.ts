import { CST, Lexer } from 'yaml';

/**
 * Repairs characters that people paste or type into YAML, but that no parser accepts in its structure:
 * - The special spaces of web pages and East Asian keyboards.
 * - Curly quotes around a value.
 * - Tabs before a comment or on an empty line, which LXD's parser refuses.
 *
 * Values and comments stay as they are, and so does the length of the text, so positions remain valid. Tabs as
 * indentation stay too, because their width is not known.
 */
export function tidyYaml(source: string): string {
  // Blank out the fences of a Markdown code block, if they were copied too.
  const text = dropTrailingDocumentMarker(source).replace(/^\s*```\w*(?=[ \t]*\n)|(?<=\n)```(?=\s*$)/g, (fence) =>
    fence.replaceAll(/[`\w]/g, ' '),
  );
  const hasCharactersToRepair = /[\t\u00a0\u2000-\u200a\u202f\u205f\u3000“”„‘’‚]/.test(text);
  if (!hasCharactersToRepair) return text;
  // Replace all special spaces, and the pairs of curly quotes that enclose a whole key or value.
  const normalised = text
    .replaceAll(/[\u00a0\u2000-\u200a\u202f\u205f\u3000]/g, ' ')
    .replaceAll(/[“”„](?<=(?:^|[-:,[{]) *.)([^“”„"\\\n]*)[“”](?= *(?:$|[:,\]}]| #))/gm, '"$1"')
    .replaceAll(/[‘’‚](?<=(?:^|[-:,[{]) *.)([^‘’‚'\n]*)[‘’](?= *(?:$|[:,\]}]| #))/gm, "'$1'");
  // The lexer has now seen clean YAML. Restore the original characters wherever they are content: in values, in
  // comments and between quotes. In all other tokens, tabs become spaces, unless they indent a line that is not empty.
  const tokens = [...tokenise(normalised)];
  return tokens
    .map(({ tokenText, offset, isValueText }, index) => {
      const original = text.slice(offset, offset + tokenText.length);
      if (isValueText || tokenText.startsWith('#')) return original;
      const isQuoted = /^["']/.test(tokenText);
      if (isQuoted) return tokenText.charAt(0) + original.slice(1, -1) + tokenText.slice(-1);
      const isAtLineStart = offset === 0 || text[offset - 1] === '\n';
      const nextToken = tokens[index + 1];
      const isAtLineEnd = nextToken === undefined || nextToken.tokenText.startsWith('\n');
      return isAtLineStart && !isAtLineEnd ? tokenText : tokenText.replaceAll('\t', ' ');
    })
    .join('');
}

/**
 * Replaces a trailing `---` with `...`. Tools that join files leave such a marker behind. It would begin a second,
 * empty document, whereas `...` only ends the first.
 */
function dropTrailingDocumentMarker(text: string): string {
  const lines = text.split('\n');
  const hasContent = (line: string) => !/^\s*(?:#|$)/.test(line);
  const lastContentIndex = lines.findLastIndex(hasContent);
  const hasEarlierContent = lastContentIndex > lines.findIndex(hasContent);
  const endsInMarker = /^---(?:\s+#|\s*$)/.test(lines[lastContentIndex] ?? '');
  if (!hasEarlierContent || !endsInMarker) return text;
  return lines.map((line, index) => (index === lastContentIndex ? line.replace('---', '...') : line)).join('\n');
}

/**
 * Returns how deeply lists and maps are nested, using only the lexer. Check it before parsing: on very deep nesting,
 * the parser would take very long or overflow the stack.
 */
export function measureYamlNesting(text: string): number {
  /** The columns of the open block lists and maps. */
  const openColumns: number[] = [];
  let maxDepth = 0;
  let openBracketCount = 0;
  let lineStart = 0;
  /** Whether the next token is the first of a line, or of a list item. */
  let canOpenBlock = true;
  for (const { tokenText, offset } of tokenise(text)) {
    if (tokenText.startsWith('\n')) {
      lineStart = offset + tokenText.length;
      canOpenBlock = true;
      // This skips line breaks, and multi-line scalars that begin with an empty line. Neither opens a list or map.
      continue;
    }
    if ('[{'.includes(tokenText)) openBracketCount += 1;
    else if (']}'.includes(tokenText)) openBracketCount = Math.max(0, openBracketCount - 1);
    const isBlankOrComment = tokenText.trim() === '' || tokenText.startsWith('#');
    if (canOpenBlock && openBracketCount === 0 && !isBlankOrComment) {
      const column = offset - lineStart;
      // Close the blocks that are indented at least as far as this one.
      while ((openColumns.at(-1) ?? -Infinity) >= column) openColumns.pop();
      openColumns.push(column);
      // After the marker of a list item or of an explicit key, another list or map can begin on the same line.
      canOpenBlock = tokenText === '-' || tokenText === '?';
    }
    maxDepth = Math.max(maxDepth, openColumns.length + openBracketCount);
  }
  return maxDepth;
}

interface Token {
  readonly tokenText: string;
  readonly offset: number;
  /** Whether the token is the text of an unquoted or multi-line value. */
  readonly isValueText: boolean;
}

/**
 * Splits YAML into tokens. The lexer's control tokens are not part of the text, and are skipped. The control token
 * `SCALAR` means that the next token is a value.
 */
function* tokenise(text: string): Iterable<Token> {
  let offset = 0;
  let isValueText = false;
  for (const tokenText of new Lexer().lex(text)) {
    if (tokenText === CST.DOCUMENT || tokenText === CST.FLOW_END) continue;
    if (tokenText === CST.SCALAR) {
      isValueText = true;
      continue;
    }
    yield { tokenText, offset, isValueText };
    offset += tokenText.length;
    isValueText = false;
  }
}
