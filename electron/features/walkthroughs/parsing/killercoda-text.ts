import { isExecAction } from './fence.ts';
import { isShellLanguage } from './fence-info.ts';
import { FenceTracker } from './tidy-markdown.ts';

/**
 * Wraps text in a code fence that is longer than any run of backticks in the text.
 * @param info what follows the opening backticks, e.g. `bash node-1`
 */
export function wrapInFence(info: string, text: string): string {
  const backtickRunLengths = [...text.matchAll(/`+/g)].map(([ticks]) => ticks.length);
  const marks = '`'.repeat(Math.max(2, ...backtickRunLengths) + 1);
  return `${marks}${info}\n${text}\n${marks}`;
}

/**
 * Converts the Markdown of one step of a scenario from the tutorial platforms Killercoda and Katacoda to walkthrough
 * Markdown. Code that is marked `{{exec}}` becomes a command on node-1, and headings are demoted so that none begins a
 * new step.
 */
export function convertKillercodaMarkdown(text: string): string {
  const fences = new FenceTracker();
  const lines: string[] = [];
  /** The index in `lines` of the current fence's opening line, or null outside a fence. */
  let openingLineIndex: number | null = null;
  // Rewrites the opening line of the fence that has just ended. This cannot happen earlier, because Killercoda writes
  // the fence's action, such as `{{exec}}`, after the closing backticks.
  const finishFence = (action: string | undefined) => {
    // Splits a line such as "> ```bash" into "> ```" and "bash".
    const [, openingMarker = '', language = ''] =
      /^(.*?(?:`{3,}|~{3,}))\s*([\w-]*)/.exec(lines[openingLineIndex ?? 0] ?? '') ?? [];
    // A fence that is only shown must not have a shell's language, or it could be taken for a command.
    const sampleLanguage = isShellLanguage(language) || language === '' ? 'text' : language;
    const commandLanguage = isShellLanguage(language) ? language : 'bash';
    lines[openingLineIndex ?? 0] =
      openingMarker + (isExecAction(action) ? `${commandLanguage} node-1` : sampleLanguage);
    openingLineIndex = null;
  };
  for (const line of text.trim().split('\n')) {
    const { is: lineKind, action } = fences.next(line);
    if (lineKind === 'start') openingLineIndex = lines.length;
    if (lineKind === 'end') finishFence(action);
    const lineWithoutAction = action === undefined ? line : line.slice(0, line.indexOf('{{'));
    lines.push(lineKind === 'text' ? convertLine(line) : lineWithoutAction);
  }
  // Close a fence that is still open, because in the original it ended with the step's file.
  if (openingLineIndex !== null) lines.push(/`{3,}|~{3,}/.exec(lines[openingLineIndex] ?? '')?.[0] ?? '');
  return lines.join('\n');
}

/**
 * Converts a line of text: turns inline commands such as `` `ls`{{exec}} `` into fences after it, demotes headings, and
 * removes checkboxes.
 */
function convertLine(line: string): string {
  const commands: string[] = [];
  const converted = line
    .replaceAll(/(`+)([^`]+)\1\{\{([^{}]*)\}\}/g, (_all, _marks, code: string, action: string) => {
      if (isExecAction(action.trim())) commands.push(code.trim());
      return `\`${code}\``;
    })
    .replace(/^ {0,3}#{1,2}(?=\s)/, '###')
    // Replace a rule of `=` or `-`, which would make the text above it a heading.
    .replace(/^(?:={3,}|-{3,})\s*$/, '\n***')
    .replace(/^(\s*[-*+] )\[[ xX]\] /, '$1');
  // If the line consists of nothing but one command, drop its text, because the fence shows the command.
  const text = converted.trim() === `\`${commands[0] ?? ''}\`` ? '' : converted;
  return [text, ...commands.map((command) => `\n${wrapInFence('bash node-1', command)}\n`)].join('\n');
}
