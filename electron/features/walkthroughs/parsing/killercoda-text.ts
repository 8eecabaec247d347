import { isExecAction } from './fence.ts';
import { isShellLanguage } from './fence-info.ts';
import { FenceTracker } from './tidy-markdown.ts';

/** Wraps text in a code fence that is longer than any run of backticks in it. */
export function wrapInFence(info: string, text: string): string {
  const marks = '`'.repeat(Math.max(2, ...[...text.matchAll(/`+/g)].map(([ticks]) => ticks.length)) + 1);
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
  let fenceStart: number | null = null;
  // Rewrites the opening line of the fence that has just ended, because its action only follows the closing line.
  const finishFence = (action: string | undefined) => {
    const [, openingMarker = '', language = ''] =
      /^(.*?(?:`{3,}|~{3,}))\s*([\w-]*)/.exec(lines[fenceStart ?? 0] ?? '') ?? [];
    const sampleLanguage = isShellLanguage(language) || language === '' ? 'text' : language;
    lines[fenceStart ?? 0] =
      openingMarker +
      (isExecAction(action) ? `${isShellLanguage(language) ? language : 'bash'} node-1` : sampleLanguage);
    fenceStart = null;
  };
  for (const line of text.trim().split('\n')) {
    const { is, action } = fences.next(line);
    if (is === 'start') fenceStart = lines.length;
    if (is === 'end') finishFence(action);
    if (is === 'text') lines.push(convertLine(line));
    else lines.push(action === undefined ? line : line.slice(0, line.indexOf('{{')));
  }
  // Close a fence that is still open, because in the original it ended with the step's file.
  if (fenceStart !== null) lines.push(/`{3,}|~{3,}/.exec(lines[fenceStart] ?? '')?.[0] ?? '');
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
  // Drop a line that is nothing but its command, because the fence shows that.
  const text = converted.trim() === `\`${commands[0] ?? ''}\`` ? '' : converted;
  return [text, ...commands.map((command) => `\n${wrapInFence('bash node-1', command)}\n`)].join('\n');
}
