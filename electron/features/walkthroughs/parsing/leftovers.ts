import { looksLikeCondition } from './check-fields.ts';
import { withoutHidden } from './html.ts';
import type { Reading } from './reading.ts';

/** A box as people type it: `[]`, `[ x ]`, `\[ \]`, `( )`, `☐`, or the one of HTML. Not the start of a link. */
const box =
  /(?:^|[\s>|*+.)#_•–—-])(?:\\?[[［【][\s_*✓✔xX?.-]{0,4}\\?[\]］】](?![(:[])|\([\sxX]\)|[☐☑☒□◻⬜✅]|<input\b[^>]*checkbox)/u;
/** The same where a list item begins. */
const firstBox = /^[\s>]*(?:[-*+•–—]|\d+[.)])?\s*(?:\\?[[［【][\s_*✓✔xX]{0,4}\\?[\]］】](?![(:[])|\([\sxX]\)|[☐☑☒□])/u;
/**
 * The first line of a command whose fence Markdown does not see, e.g. after text, indented, or made of other
 * characters.
 */
const fence =
  /(?:(?<!` ?)```+|~~~+|^\s*(?:``|['´’‘"]{3,}))\s*(?:[\w-]+\s+)?(?:node-?\d+|quorate|\$\w+)(?=\s|$)(?![^`]*[^`]``(?!`))/i;

/**
 * Names every line that looks like a check or the start of a command, and was not read as one. It looks at the text of
 * the file and not at what the parser made of it, so it does not depend on where such a line stands.
 */
export function refuseLeftovers({ markdown, boxes, problems }: Reading): void {
  const { lines, nodes } = markdown;
  const kinds = new Map<number, 'hidden' | 'fenced'>();
  for (const node of nodes) {
    const { start = { line: 1, column: 1 }, end = start } = node.position ?? {};
    const isFenced = node.type === 'code' && /^[`~]{3}/.test(lines[start.line - 1]?.slice(start.column - 1) ?? '');
    const isComment = node.type === 'html' && withoutHidden(node.value).trim() === '' && start.column === 1;
    const isExample = isFenced && /^(?:md|markdown)$/i.test(node.lang ?? '');
    if (!isFenced && !isComment && node.type !== 'yaml') continue;
    for (let line = start.line; line <= end.line; line += 1)
      kinds.set(line, isFenced && !isExample ? 'fenced' : 'hidden');
  }
  for (const [index, written] of lines.entries()) {
    const at = { line: index + 1, column: 1 };
    const kind = kinds.get(at.line);
    if (kind === 'hidden' || boxes.has(at.line)) continue;
    const line = withoutHidden(written);
    const hasCondition = [...line.matchAll(/`([^`]+)`/g)].some(([, code = '']) => looksLikeCondition(code));
    const hasBox = box.test(line.replaceAll(/`[^`]*`/g, ''));
    const fix = 'A check is an item of a list, which begins with `- [ ] `.';
    if (kind === 'fenced') {
      if (hasBox && hasCondition) problems.warn(at, 'This check is inside a fence, so it is only shown.');
    } else if (fence.test(line))
      problems.add(
        at,
        'This is not read as the start of a command.',
        'A fence is a line of its own that begins with three backticks, and is not indented outside of a list.',
      );
    else if (firstBox.test(line) && (hasCondition || /`\s*$/.test(line)))
      problems.add(at, 'This is not read as a check.', fix);
    else if (hasBox && hasCondition) problems.add(at, 'This box is not at the start of a list item.', fix);
    else if (firstBox.test(line))
      problems.warn(at, 'This box is only shown.', 'Checks and answers begin with `- [ ] ` or `- [x] `.');
    else if (/^##\p{L}/u.test(line)) problems.warn(at, 'This is not read as a step.', 'Put a space after `##`.');
  }
}
