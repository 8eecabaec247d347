import type { ValidationProblem } from '../../../../shared/walkthrough/walkthrough.ts';

/** The maximum nesting depth of quotes, lists and `<details>`. */
export const maxNestingDepth = 16;
/** A horizontal rule such as `* * * *` only looks like nested lists, so it has a higher limit. */
const maxDepthOfHorizontalRule = 200;
/**
 * The maximum number of brackets, stars and other inline markers in one paragraph, list item or table. The parser's
 * time grows with the square of their number.
 */
const maxInlineMarkers = 1000;

/** Builds the validation error for a line that is nested too deeply. */
export const createTooDeepProblem = (line: number): ValidationProblem => ({
  line,
  column: 1,
  message: `This is nested too deeply. At most ${maxNestingDepth} levels are allowed.`,
});

/** Matches the prefix of a line: the markers of the quotes and list items that contain it. */
const containerPrefix = /^(?:[ \t]*(?:>|[-*+][ \t]|\d{1,9}[.)][ \t]|\[\^[^\]]*\]:))*[ \t]*/;

/**
 * Matches lines of HTML that only lay out the Markdown around them. Such a line begins with a layout tag such as
 * `<details>`, or is a single tag. Tags whose content is HTML too, such as `<pre>`, `<table>` and `<ul>`, do not count.
 */
const layoutHtml =
  /^(?:<\/?(?:details|summary|div|center|p|br|hr|img|h[1-6])(?=[\s/>])|<\/?(?!pre|script|style|textarea|table|[uod]l)[a-z][\w-]*(?:\s[^<>]*)?>\s*$)/i;

/**
 * Wraps a line of HTML in a processing instruction, the only kind of HTML block that ends with its line (CommonMark
 * 0.31, section 4.6). U+E000, a private-use character, marks the wrapper.
 */
const wrapHtmlLine = (html: string) => `<?\ue000${html}\ue000?>`;

/** Removes the wrapper that {@link tidyMarkdown} puts around lines of HTML. */
export const unwrapHtmlLines = (text: string): string => text.replaceAll(/<\?\ue000|\ue000\?>/g, '');

/**
 * Tracks line by line whether a Markdown text is inside a code fence. It ignores the quotes and lists around a fence.
 */
export class FenceTracker {
  #openingMarker: string | null = null;

  /**
   * Classifies the next line. If it closes a fence, also returns the Killercoda action after the marker, e.g. `exec`
   * for `{{exec}}`.
   */
  classifyNextLine(line: string): {
    readonly fencePart: 'text' | 'start' | 'content' | 'end';
    readonly action?: string;
  } {
    const [, marker, afterMarker = ''] = /^(`{3,}|~{3,})(.*)$/s.exec(line.replace(containerPrefix, '')) ?? [];
    if (this.#openingMarker === null) {
      // Further backticks on the line make it inline code instead of a fence.
      if (marker === undefined || (marker.startsWith('`') && afterMarker.includes('`'))) return { fencePart: 'text' };
      this.#openingMarker = marker;
      return { fencePart: 'start' };
    }
    // A closing fence is at least as long as the opening one, and is only followed by an optional `{{ACTION}}`.
    const closingMatch =
      marker?.startsWith(this.#openingMarker) === true ? /^(?:\{\{([^{}]*)\}\})?$/.exec(afterMarker.trim()) : null;
    if (closingMatch === null) return { fencePart: 'content' };
    this.#openingMarker = null;
    const [, action] = closingMatch;
    return { fencePart: 'end', ...(action === undefined ? {} : { action: action.trim() }) };
  }
}

/**
 * Preprocesses Markdown as people write it for a CommonMark parser, without changing line numbers:
 * - A line of layout HTML is wrapped. Otherwise the parser would take the following lines for HTML too.
 * - An action of the tutorial platform Killercoda, such as `{{exec}}`, is removed from its closing fence, and is
 *   returned in `actions` by line number.
 * - The front matter is normalised.
 * Returns a problem instead if the nesting or the number of inline markers would cost the parser too much memory or
 * time.
 */
export function tidyMarkdown(
  source: string,
): { readonly text: string; readonly actions: ReadonlyMap<number, string> } | ValidationProblem {
  const lines = withOneFrontMatter(source).split('\n');
  const actions = new Map<number, string>();
  const fences = new FenceTracker();
  let inlineMarkerCount = 0;
  for (const [index, line] of lines.entries()) {
    const prefix = containerPrefix.exec(line)?.[0] ?? '';
    const lineNumber = index + 1;
    const { fencePart, action } = fences.classifyNextLine(line);

    // Lines in a fence have limits too, though higher ones, in case the parser does not recognise that fence.
    const limitFactor = fencePart === 'content' ? 8 : 1;
    const maxDepth = isHorizontalRule(line) ? maxDepthOfHorizontalRule : maxNestingDepth * limitFactor;
    if (getNestingDepth(prefix) > maxDepth) return createTooDeepProblem(lineNumber);
    const beginsNewBlock = line.trim() === '' || fencePart === 'start' || hasListMarker(prefix);
    if (beginsNewBlock) inlineMarkerCount = 0;
    inlineMarkerCount += countInlineMarkers(line);
    if (inlineMarkerCount > maxInlineMarkers * limitFactor) return createTooManyMarkersProblem(lineNumber);

    const content = line.slice(prefix.length);
    if (action !== undefined) {
      actions.set(lineNumber, action);
      lines[index] = line.slice(0, line.indexOf('{{'));
    } else if (fencePart === 'text' && isCompleteLayoutHtml(content)) lines[index] = prefix + wrapHtmlLine(content);
  }
  return { text: lines.join('\n'), actions };
}

/** Whether a line looks like `---` or `* * *`. Of a long line, only the start is examined. */
const isHorizontalRule = (line: string): boolean => /^[-* \t]+$/.test(line.slice(0, 200));

/**
 * Counts the markers in a line's prefix by their last characters: `>`, a bullet, `1.`, `1)` or a footnote's `[^a]:`.
 */
const getNestingDepth = (prefix: string): number => prefix.match(/[>*+.):-]/g)?.length ?? 0;

const hasListMarker = (prefix: string): boolean => /[-*+.)]/.test(prefix);

/** Counts the characters `[`, `*`, `~` and `<`, and the underscores at the start or end of a word. */
const countInlineMarkers = (line: string): number => line.match(/[[*~<]|\b_|_\b/g)?.length ?? 0;

/** Whether a line is layout HTML whose last tag does not continue on the next line. */
const isCompleteLayoutHtml = (content: string): boolean =>
  layoutHtml.test(content) && content.lastIndexOf('<') < content.lastIndexOf('>');

function createTooManyMarkersProblem(line: number): ValidationProblem {
  const message = `This paragraph has more than ${maxInlineMarkers} brackets, stars and the like.`;
  return { line, column: 1, message, fix: 'Split it with empty lines.' };
}

/**
 * Ensures that the text begins with a single front matter. Empty lines before the front matter are moved into it. If a
 * second front matter follows, its lines are emptied. That happens when an author puts a walkthrough's front matter
 * before a page from a site generator, which has its own.
 */
function withOneFrontMatter(text: string): string {
  const emptyLinesBeforeFrontMatter = /^((?:[ \t]*\n)+)---[ \t]*\n/;
  const twoFrontMatters =
    /^(---[ \t]*\n(?:(?!---).*\n)*---[ \t]*\n\s*)(---[ \t]*\n(?:(?:[\w-]+:|[ \t]|- ).*\n)+---[ \t]*\n)/;
  return text
    .replace(emptyLinesBeforeFrontMatter, '---\n$1')
    .replace(twoFrontMatters, (_all, first: string, second: string) => first + second.replaceAll(/.+/g, ''));
}
