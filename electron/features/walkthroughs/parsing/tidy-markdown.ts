import type { Problem } from '../../../../shared/walkthrough/walkthrough.ts';

/** Deepest nesting of quotes, lists and `<details>`. */
export const deepest = 16;
/**
 * Most brackets, stars and the like in one paragraph, list item or table. The parser's time grows with the square of
 * their number.
 */
const mostMarks = 1000;

/** The mistake of a line that is nested too deeply. */
export const tooDeep = (line: number): Problem => ({
  line,
  column: 1,
  message: `This is nested too deeply. At most ${deepest} levels are allowed.`,
});

/** Marks of the quotes and list items that a line is in. */
const containers = /^(?:[ \t]*(?:>|[-*+][ \t]|\d{1,9}[.)][ \t]|\[\^[^\]]*\]:))*[ \t]*/;

/** Lines of HTML that only lay out the Markdown around them. */
const layout =
  /^(?:<\/?(?:details|summary|div|center|p|br|hr|img|h[1-6])(?=[\s/>])|<\/?(?!pre|script|style|textarea|table|[uod]l)[a-z][\w-]*(?:\s[^<>]*)?>\s*$)/i;

/**
 * A processing instruction is the only HTML that ends with its line (CommonMark 0.31, section 4.6). U+E000 is for
 * private use.
 */
const wrapped = (html: string) => `<?\ue000${html}\ue000?>`;

/** Removes what {@link tidyMarkdown} put around lines of HTML. */
export const withoutWrapping = (text: string): string => text.replaceAll(/<\?\ue000|\ue000\?>/g, '');

/** Follows the fences of a text line by line, without regard to the lists that they are in. */
export class Fences {
  #open: string | null = null;

  /**
   * What the next line is. `action` is what follows the end of a fence in Killercoda's files: `exec` of ````
   * ```{{exec}} ````.
   */
  next(line: string): { readonly is: 'text' | 'start' | 'content' | 'end'; readonly action?: string } {
    const [, marks, rest = ''] = /^(`{3,}|~{3,})(.*)$/s.exec(line.replace(containers, '')) ?? [];
    if (this.#open === null) {
      if (marks === undefined || (marks.startsWith('`') && rest.includes('`'))) return { is: 'text' };
      this.#open = marks;
      return { is: 'start' };
    }
    const end = marks?.startsWith(this.#open) === true ? /^(?:\{\{([^{}]*)\}\})?$/.exec(rest.trim()) : null;
    if (end === null) return { is: 'content' };
    this.#open = null;
    return { is: 'end', ...(end[1] === undefined ? {} : { action: end[1].trim() }) };
  }
}

/**
 * Prepares what people write for a parser of CommonMark, and keeps every line in its place. A line of HTML does not
 * swallow the lines after it, a fence can end in `{{exec}}`, and empty lines can come before the front matter. Returns
 * a mistake if the parser would need too much memory or time.
 */
export function tidyMarkdown(
  given: string,
): { readonly text: string; readonly actions: ReadonlyMap<number, string> } | Problem {
  const lines = withOneFrontMatter(given).split('\n');
  const actions = new Map<number, string>();
  const fences = new Fences();
  let marks = 0;
  for (const [index, line] of lines.entries()) {
    const prefix = containers.exec(line)?.[0] ?? '';
    const { is, action } = fences.next(line);
    const levels = prefix.match(/[>*+.):-]/g)?.length ?? 0;
    // What is in a fence has the wider limit, in case the parser does not see that fence.
    const room = is === 'content' ? 8 : 1;
    if (levels > deepest * room && !/^[-* \t]+$/.test(line.slice(0, 200))) return tooDeep(index + 1);
    if (levels > 200) return tooDeep(index + 1);
    if (line.trim() === '' || is === 'start' || /[-*+.)]/.test(prefix)) marks = 0;
    marks += line.match(/[[*~<]|\b_|_\b/g)?.length ?? 0;
    if (marks > mostMarks * room) {
      const message = `This paragraph has more than ${mostMarks} brackets, stars and the like.`;
      return { line: index + 1, column: 1, message, fix: 'Split it with empty lines.' };
    }
    const rest = line.slice(prefix.length);
    if (action !== undefined) {
      actions.set(index + 1, action);
      lines[index] = line.slice(0, line.indexOf('{{'));
    } else if (is === 'text' && layout.test(rest) && rest.lastIndexOf('<') < rest.lastIndexOf('>'))
      lines[index] = prefix + wrapped(rest);
  }
  return { text: lines.join('\n'), actions };
}

/** A page of a site generator has front matter of its own, which is left over when ours is put before it. */
function withOneFrontMatter(text: string): string {
  return text
    .replace(/^((?:[ \t]*\n)+)---[ \t]*\n/, '---\n$1')
    .replace(
      /^(---[ \t]*\n(?:(?!---).*\n)*---[ \t]*\n\s*)(---[ \t]*\n(?:(?:[\w-]+:|[ \t]|- ).*\n)+---[ \t]*\n)/,
      (_all, first: string, second: string) => first + second.replaceAll(/.+/g, ''),
    );
}
