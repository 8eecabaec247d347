import type { ValidationProblem } from '../../../../shared/walkthrough/walkthrough.ts';

/** The maximum nesting depth of quotes, lists and `<details>`. */
export const maxNestingDepth = 16;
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
 * Tracks line by line whether a Markdown text is inside a code fence, regardless of the lists that contain the fence.
 */
export class FenceTracker {
  #openingMarker: string | null = null;

  /**
   * Classifies the next line. `action` is the Killercoda action that follows a closing fence, e.g. `exec` for
   * `{{exec}}`.
   */
  next(line: string): { readonly is: 'text' | 'start' | 'content' | 'end'; readonly action?: string } {
    const [, marks, rest = ''] = /^(`{3,}|~{3,})(.*)$/s.exec(line.replace(containerPrefix, '')) ?? [];
    if (this.#openingMarker === null) {
      // Further backticks on the line make it inline code instead of a fence.
      if (marks === undefined || (marks.startsWith('`') && rest.includes('`'))) return { is: 'text' };
      this.#openingMarker = marks;
      return { is: 'start' };
    }
    // A closing fence is at least as long as the opening one, and is only followed by an optional `{{ACTION}}`.
    const end = marks?.startsWith(this.#openingMarker) === true ? /^(?:\{\{([^{}]*)\}\})?$/.exec(rest.trim()) : null;
    if (end === null) return { is: 'content' };
    this.#openingMarker = null;
    return { is: 'end', ...(end[1] === undefined ? {} : { action: end[1].trim() }) };
  }
}

/**
 * Preprocesses Markdown as people write it for a CommonMark parser, without changing line numbers:
 * - A line of layout HTML is wrapped, so that it does not swallow the following lines.
 * - An action of the tutorial platform Killercoda, such as `{{exec}}`, is cut off its closing fence, and is returned in
 *   `actions` by line number.
 * - Empty lines may precede the front matter.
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
    const { is, action } = fences.next(line);
    const nestingDepth = prefix.match(/[>*+.):-]/g)?.length ?? 0;
    // Lines in a fence are limited too, though more generously, in case the parser does not recognise that fence.
    const limitFactor = is === 'content' ? 8 : 1;
    // A horizontal rule such as `* * * *` only looks like nested lists, so it has a higher limit.
    const isRule = /^[-* \t]+$/.test(line.slice(0, 200));
    if (nestingDepth > maxNestingDepth * limitFactor && !isRule) return createTooDeepProblem(index + 1);
    const maxLevelsOfRule = 200;
    if (nestingDepth > maxLevelsOfRule) return createTooDeepProblem(index + 1);
    const beginsNewBlock = line.trim() === '' || is === 'start' || /[-*+.)]/.test(prefix);
    if (beginsNewBlock) inlineMarkerCount = 0;
    inlineMarkerCount += line.match(/[[*~<]|\b_|_\b/g)?.length ?? 0;
    if (inlineMarkerCount > maxInlineMarkers * limitFactor) {
      const message = `This paragraph has more than ${maxInlineMarkers} brackets, stars and the like.`;
      return { line: index + 1, column: 1, message, fix: 'Split it with empty lines.' };
    }
    const content = line.slice(prefix.length);
    const areTagsComplete = content.lastIndexOf('<') < content.lastIndexOf('>');
    if (action !== undefined) {
      actions.set(index + 1, action);
      lines[index] = line.slice(0, line.indexOf('{{'));
    } else if (is === 'text' && layoutHtml.test(content) && areTagsComplete)
      lines[index] = prefix + wrapHtmlLine(content);
  }
  return { text: lines.join('\n'), actions };
}

/**
 * Ensures that the text begins with a single front matter. First, empty lines before the front matter are moved into
 * it. Then the lines of a second front matter are emptied. A second front matter is left over when an author puts the
 * walkthrough's own before a page from a site generator.
 */
function withOneFrontMatter(text: string): string {
  return text
    .replace(/^((?:[ \t]*\n)+)---[ \t]*\n/, '---\n$1')
    .replace(
      /^(---[ \t]*\n(?:(?!---).*\n)*---[ \t]*\n\s*)(---[ \t]*\n(?:(?:[\w-]+:|[ \t]|- ).*\n)+---[ \t]*\n)/,
      (_all, first: string, second: string) => first + second.replaceAll(/.+/g, ''),
    );
}
