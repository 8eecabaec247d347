import { CST, Lexer } from 'yaml';

/**
 * Replaces what people paste or type into YAML but no parser accepts in its structure: the spaces of web pages and of
 * Asian keyboards, curly quotes around a value, and tabs between a value and a comment or on an empty line, which LXD's
 * parser refuses. Values and comments stay as they are, and so does the length of the text. Tabs as indentation stay,
 * too, because their width is not known.
 */
export function tidyYaml(given: string): string {
  // The marks of a code block in Markdown, if they were copied, too.
  const text = withoutEmptyEnd(given).replace(/^\s*```\w*(?=[ \t]*\n)|(?<=\n)```(?=\s*$)/g, (mark) =>
    mark.replaceAll(/[`\w]/g, ' '),
  );
  if (!/[\t\u00a0\u2000-\u200a\u202f\u205f\u3000“”„‘’‚]/.test(text)) return text;
  const plain = text
    .replaceAll(/[\u00a0\u2000-\u200a\u202f\u205f\u3000]/g, ' ')
    .replaceAll(/[“”„](?<=(?:^|[-:,[{]) *.)([^“”„"\\\n]*)[“”](?= *(?:$|[:,\]}]| #))/gm, '"$1"')
    .replaceAll(/[‘’‚](?<=(?:^|[-:,[{]) *.)([^‘’‚'\n]*)[‘’](?= *(?:$|[:,\]}]| #))/gm, "'$1'");
  const parts = [...partsOf(plain)];
  return parts
    .map(({ part, at, isContent }, index) => {
      const original = text.slice(at, at + part.length);
      if (isContent || part.startsWith('#')) return original;
      if (/^["']/.test(part)) return part.charAt(0) + original.slice(1, -1) + part.slice(-1);
      const isIndent = at === 0 || text[at - 1] === '\n';
      const isEmptyLine = parts[index + 1]?.part.startsWith('\n') !== false;
      return isIndent && !isEmptyLine ? part : part.replaceAll('\t', ' ');
    })
    .join('');
}

/** Tools that join files leave a last `---`, which would begin a second, empty document. `...` only ends the first. */
function withoutEmptyEnd(text: string): string {
  const lines = text.split('\n');
  const isFilled = (line: string) => !/^\s*(?:#|$)/.test(line);
  const last = lines.findLastIndex(isFilled);
  if (last <= lines.findIndex(isFilled) || !/^---(?:\s+#|\s*$)/.test(lines[last] ?? '')) return text;
  return lines.map((line, index) => (index === last ? line.replace('---', '...') : line)).join('\n');
}

/**
 * How deep lists and maps are nested, before they are parsed: the parser would need very long, or overflow the stack.
 */
export function nesting(text: string): number {
  /** Columns of the open lists and maps. */
  const open: number[] = [];
  let [deepest, brackets, line] = [0, 0, 0];
  /** Whether the next part is the first of a line, or of an item of a list. */
  let isFirst = true;
  for (const { part, at } of partsOf(text)) {
    if (part.startsWith('\n')) {
      line = at + part.length;
      isFirst = true;
      // A text of several lines can begin with an empty one. It opens nothing.
      continue;
    }
    if ('[{'.includes(part)) brackets += 1;
    else if (']}'.includes(part)) brackets = Math.max(0, brackets - 1);
    if (isFirst && brackets === 0 && part.trim() !== '' && !part.startsWith('#')) {
      while ((open.at(-1) ?? -Infinity) >= at - line) open.pop();
      open.push(at - line);
      isFirst = part === '-' || part === '?';
    }
    deepest = Math.max(deepest, open.length + brackets);
  }
  return deepest;
}

interface Part {
  readonly part: string;
  /** Its position in the text. */
  readonly at: number;
  /** Whether it is the text of a value without quotes, or of several lines. */
  readonly isContent: boolean;
}

function* partsOf(text: string): Iterable<Part> {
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
