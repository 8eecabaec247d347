import { looksLikeCondition } from './check-fields.ts';
import { stripHiddenHtml } from './html.ts';
import type { ParseContext } from './parse-context.ts';

/**
 * Matches a checkbox in the forms that people type: `[]`, `[ x ]`, `\[ \]`, `( )`, `☐`, or an HTML checkbox. It does
 * not match the start of a link.
 */
const checkboxPattern =
  /(?:^|[\s>|*+.)#_•–—-])(?:\\?[[［【][\s_*✓✔xX?.-]{0,4}\\?[\]］】](?![(:[])|\([\sxX]\)|[☐☑☒□◻⬜✅]|<input\b[^>]*checkbox)/u;
/** Matches such a checkbox at the beginning of a line or list item. */
const leadingCheckboxPattern =
  /^[\s>]*(?:[-*+•–—]|\d+[.)])?\s*(?:\\?[[［【][\s_*✓✔xX]{0,4}\\?[\]］】](?![(:[])|\([\sxX]\)|[☐☑☒□])/u;
/**
 * Matches the opening fence of a command that Markdown does not recognise, e.g. because it follows text, is indented,
 * or is made of other characters.
 */
const commandFencePattern =
  /(?:(?<!` ?)```+|~~~+|^\s*(?:``|['´’‘"]{3,}))\s*(?:[\w-]+\s+)?(?:node-?\d+|quorate|\$\w+)(?=\s|$)(?![^`]*[^`]``(?!`))/i;

/**
 * Reports every line of a walkthrough that looks like a check, a command's fence or a step heading, but was not parsed
 * as one. A check is a list item with a checkbox and a condition in backticks, e.g. ``- [ ] `verdict.healthy` ``. The
 * raw text is scanned, so that such lines are found wherever they are.
 */
export function reportUnparsedLines({ markdown, parsedCheckboxLines, problems }: ParseContext): void {
  const lineKinds = classifySpecialLines(markdown);
  for (const [index, rawLine] of markdown.lines.entries()) {
    const position = { line: index + 1, column: 1 };
    const kind = lineKinds.get(position.line);
    if (kind === 'ignored' || parsedCheckboxLines.has(position.line)) continue;
    const line = stripHiddenHtml(rawLine);
    if (kind !== 'fenced') reportProseLine(line, position, problems);
    else if (looksLikeCheck(line)) problems.warn(position, 'This check is inside a fence, so it is only shown.');
  }
}

/**
 * Finds the lines that are not prose, by line number:
 * - `ignored`: in a comment, in the front matter, or in a fence with an example of Markdown.
 * - `fenced`: in any other fenced code block.
 */
function classifySpecialLines({
  lines,
  nodes: syntaxNodes,
}: ParseContext['markdown']): ReadonlyMap<number, 'ignored' | 'fenced'> {
  const lineKinds = new Map<number, 'ignored' | 'fenced'>();
  for (const node of syntaxNodes) {
    const { start = { line: 1, column: 1 }, end = start } = node.position ?? {};
    // An indented block is `code` too, but does not begin with a fence.
    const isFenced = node.type === 'code' && /^[`~]{3}/.test(lines[start.line - 1]?.slice(start.column - 1) ?? '');
    const isComment = node.type === 'html' && stripHiddenHtml(node.value).trim() === '' && start.column === 1;
    const isExample = isFenced && /^(?:md|markdown)$/i.test(node.lang ?? '');
    const isFrontMatter = node.type === 'yaml';
    if (!isFenced && !isComment && !isFrontMatter) continue;
    for (let line = start.line; line <= end.line; line += 1)
      lineKinds.set(line, isFenced && !isExample ? 'fenced' : 'ignored');
  }
  return lineKinds;
}

/**
 * Reports the first mistake that a line of prose has, if any. What was clearly meant as a command or a check is an
 * error (`add`), which makes the file unusable. What may be intended is only a warning.
 */
function reportProseLine(
  line: string,
  position: { readonly line: number; readonly column: number },
  problems: ParseContext['problems'],
): void {
  const beginsWithCheckbox = leadingCheckboxPattern.test(line);
  const endsInCode = /`\s*$/.test(line);
  const checkFix = 'A check is an item of a list, which begins with `- [ ] `.';
  if (commandFencePattern.test(line))
    problems.add(
      position,
      'This is not read as the start of a command.',
      'A fence is a line of its own that begins with three backticks, and is not indented outside of a list.',
    );
  else if (beginsWithCheckbox && (hasCondition(line) || endsInCode))
    problems.add(position, 'This is not read as a check.', checkFix);
  else if (looksLikeCheck(line)) problems.add(position, 'This box is not at the start of a list item.', checkFix);
  else if (beginsWithCheckbox)
    problems.warn(position, 'This box is only shown.', 'Checks and answers begin with `- [ ] ` or `- [x] `.');
  else if (/^##\p{L}/u.test(line)) problems.warn(position, 'This is not read as a step.', 'Put a space after `##`.');
}

/** Whether a line has a condition in backticks. */
const hasCondition = (line: string): boolean =>
  [...line.matchAll(/`([^`]+)`/g)].some(([, code = '']) => looksLikeCondition(code));

/** Whether a line has both parts of a check, at any position: a checkbox outside backticks, and a condition. */
const looksLikeCheck = (line: string): boolean =>
  checkboxPattern.test(line.replaceAll(/`[^`]*`/g, '')) && hasCondition(line);
