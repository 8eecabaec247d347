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
  const text = dropTrailingDocumentMarker(source).replace(/^\s*```\w*(?=[ \t]*\n)|(?<=\n)```(?=\s*$)/g, (mark) =>
    mark.replaceAll(/[`\w]/g, ' '),
  );
  if (!/[\t\u00a0\u2000-\u200a\u202f\u205f\u3000“”„‘’‚]/.test(text)) return text;
  // Replace all special spaces, and the pairs of curly quotes that enclose a whole key or value.
  const normalised = text
    .replaceAll(/[\u00a0\u2000-\u200a\u202f\u205f\u3000]/g, ' ')
    .replaceAll(/[“”„](?<=(?:^|[-:,[{]) *.)([^“”„"\\\n]*)[“”](?= *(?:$|[:,\]}]| #))/gm, '"$1"')
    .replaceAll(/[‘’‚](?<=(?:^|[-:,[{]) *.)([^‘’‚'\n]*)[‘’](?= *(?:$|[:,\]}]| #))/gm, "'$1'");
  // Then restore the original characters in values, comments and the inside of quotes. Tabs between the other tokens
  // become spaces, unless they are indentation.
  const tokens = [...tokenise(normalised)];
  return tokens
    .map(({ part, at, isContent }, index) => {
      const original = text.slice(at, at + part.length);
      if (isContent || part.startsWith('#')) return original;
      if (/^["']/.test(part)) return part.charAt(0) + original.slice(1, -1) + part.slice(-1);
      const isIndent = at === 0 || text[at - 1] === '\n';
      const isEmptyLine = tokens[index + 1]?.part.startsWith('\n') !== false;
      return isIndent && !isEmptyLine ? part : part.replaceAll('\t', ' ');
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
  let [deepest, openBracketCount, lineStart] = [0, 0, 0];
  /** Whether the next token is the first of a line, or of a list item. */
  let canOpenBlock = true;
  for (const { part, at } of tokenise(text)) {
    if (part.startsWith('\n')) {
      lineStart = at + part.length;
      canOpenBlock = true;
      // A multi-line scalar can begin with an empty line, which opens no list or map.
      continue;
    }
    if ('[{'.includes(part)) openBracketCount += 1;
    else if (']}'.includes(part)) openBracketCount = Math.max(0, openBracketCount - 1);
    if (canOpenBlock && openBracketCount === 0 && part.trim() !== '' && !part.startsWith('#')) {
      while ((openColumns.at(-1) ?? -Infinity) >= at - lineStart) openColumns.pop();
      openColumns.push(at - lineStart);
      // After the marker of a list item or of an explicit key, another list or map can begin on the same line.
      canOpenBlock = part === '-' || part === '?';
    }
    deepest = Math.max(deepest, openColumns.length + openBracketCount);
  }
  return deepest;
}

interface Token {
  readonly part: string;
  /** The token's offset in the text. */
  readonly at: number;
  /** Whether the token is the text of an unquoted or multi-line value. */
  readonly isContent: boolean;
}

/**
 * Splits YAML into tokens. The lexer's control tokens are not part of the text, and are skipped. `SCALAR` announces a
 * value.
 */
function* tokenise(text: string): Iterable<Token> {
  let at = 0;
  let isContent = false;
  for (const part of new Lexer().lex(text)) {
    if (part === CST.DOCUMENT || part === CST.FLOW_END) continue;
    if (part === CST.SCALAR) {
      isContent = true;
      continue;
    }
    yield { part, at, isContent };
    at += part.length;
    isContent = false;
  }
}
