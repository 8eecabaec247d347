import { isExecAnnotation } from './fence.ts';
import { isShellLanguage } from './fence-info.ts';
import { FenceTracker } from './tidy-markdown.ts';

/**
 * Wraps text in a code fence that is longer than any run of backticks in the text.
 * @param info what follows the opening backticks, e.g. `bash node-1`
 */
export function wrapInFence(info: string, text: string): string {
  const backtickRunLengths = [...text.matchAll(/`+/g)].map(([ticks]) => ticks.length);
  const delimiter = '`'.repeat(Math.max(2, ...backtickRunLengths) + 1);
  return `${delimiter}${info}\n${text}\n${delimiter}`;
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
    const index = openingLineIndex ?? 0;
    // Splits a line such as "> ```bash" into "> ```" and "bash".
    const [, openingMarker = '', language = ''] = /^(.*?(?:`{3,}|~{3,}))\s*([\w-]*)/.exec(lines[index] ?? '') ?? [];
    // A fence that is only shown gets the language `text` if it has none or a shell's, so that it is not taken for a
    // command.
    const sampleLanguage = isShellLanguage(language) || language === '' ? 'text' : language;
    const commandLanguage = isShellLanguage(language) ? language : 'bash';
    lines[index] = openingMarker + (isExecAnnotation(action) ? `${commandLanguage} node-1` : sampleLanguage);
    openingLineIndex = null;
  };
  for (const line of text.trim().split('\n')) {
    const { fencePart: lineKind, action } = fences.classifyNextLine(line);
    if (lineKind === 'start') openingLineIndex = lines.length;
    if (lineKind === 'end') finishFence(action);
    const lineWithoutAction = action === undefined ? line : line.slice(0, line.indexOf('{{'));
    lines.push(lineKind === 'text' ? convertLine(line) : lineWithoutAction);
  }
  // Close a fence that is still open. On Killercoda, the end of the step's file closes it.
  if (openingLineIndex !== null) {
    const delimiter = /`{3,}|~{3,}/.exec(lines[openingLineIndex] ?? '')?.[0] ?? '';
    lines.push(delimiter);
  }
  return lines.join('\n');
}

/**
 * Converts a line outside a fence. It demotes a heading, and removes a checkbox. An inline command, such as ``
 * `ls`{{exec}} ``, gets a fence after the line.
 */
function convertLine(line: string): string {
  const inlineCodeWithAction = /(`+)([^`]+)\1\{\{([^{}]*)\}\}/g;
  const majorHeading = /^ {0,3}#{1,2}(?=\s)/;
  const bulletWithCheckbox = /^(\s*[-*+] )\[[ xX]\] /;
  const commands: string[] = [];
  const converted = line
    .replaceAll(inlineCodeWithAction, (_all, _backticks, code: string, action: string) => {
      if (isExecAnnotation(action.trim())) commands.push(code.trim());
      return `\`${code}\``;
    })
    .replace(majorHeading, '###')
    // Replace a horizontal rule of `=` or `-`, which would make the text above it a heading.
    .replace(/^(?:={3,}|-{3,})\s*$/, '\n***')
    .replace(bulletWithCheckbox, '$1');
  // If the line consists of nothing but one command, drop its text, because the fence shows the command.
  const isOnlyCommand = converted.trim() === `\`${commands[0] ?? ''}\``;
  const text = isOnlyCommand ? '' : converted;
  return [text, ...commands.map((command) => `\n${wrapInFence('bash node-1', command)}\n`)].join('\n');
}
