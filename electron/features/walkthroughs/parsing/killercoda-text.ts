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
 * Markdown. On these platforms, code can be followed by an *action*: an annotation in double braces, such as `{{exec}}`
 * or `{{copy}}`. Code with `{{exec}}` becomes a command, which a walkthrough writes as a fence with a node after its
 * language (`bash node-1`). Other code is only shown. Headings are demoted so that none begins a new step.
 */
export function convertKillercodaMarkdown(text: string): string {
  const fences = new FenceTracker();
  const lines: string[] = [];
  /** The index in `lines` of the current fence's opening line, or null outside a fence. */
  let openingLineIndex: number | null = null;
  for (const line of text.trim().split('\n')) {
    const { fencePart, action } = fences.classifyNextLine(line);
    if (fencePart === 'start') openingLineIndex = lines.length;
    if (fencePart === 'end') {
      // The action follows the closing backticks, so the opening line can only be converted now.
      const index = openingLineIndex ?? 0;
      lines[index] = convertOpeningLine(lines[index] ?? '', action);
      openingLineIndex = null;
    }
    const lineWithoutAction = action === undefined ? line : line.slice(0, line.indexOf('{{'));
    lines.push(fencePart === 'text' ? convertLine(line) : lineWithoutAction);
  }
  // Close a fence that is still open. On Killercoda, the end of the step's file closes it.
  if (openingLineIndex !== null) {
    const delimiter = /`{3,}|~{3,}/.exec(lines[openingLineIndex] ?? '')?.[0] ?? '';
    lines.push(delimiter);
  }
  return lines.join('\n');
}

/**
 * Converts the opening line of a fence, so that its code is run on node-1 if its action is `exec`, or else only shown.
 */
function convertOpeningLine(line: string, action: string | undefined): string {
  // Splits a line such as "> ```bash" into "> ```" and "bash".
  const [, openingMarker = '', language = ''] = /^(.*?(?:`{3,}|~{3,}))\s*([\w-]*)/.exec(line) ?? [];
  if (isExecAnnotation(action)) return `${openingMarker}${isShellLanguage(language) ? language : 'bash'} node-1`;
  const mayBeTakenForCommand = isShellLanguage(language) || language === '';
  return openingMarker + (mayBeTakenForCommand ? 'text' : language);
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
