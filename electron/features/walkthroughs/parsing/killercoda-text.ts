import { isRun } from './fence.ts';
import { isShell } from './fence-words.ts';
import { Fences } from './tidy-markdown.ts';

/** A fence that is longer than those in its text. */
export function fenced(info: string, text: string): string {
  const marks = '`'.repeat(Math.max(2, ...[...text.matchAll(/`+/g)].map(([ticks]) => ticks.length)) + 1);
  return `${marks}${info}\n${text}\n${marks}`;
}

/**
 * Converts the Markdown of a step of Killercoda or Katacoda: what has `{{exec}}` becomes a command on node-1, and no
 * heading begins a step.
 */
export function convertText(text: string): string {
  const fences = new Fences();
  const lines: string[] = [];
  let start: number | null = null;
  const close = (action: string | undefined) => {
    const [, before = '', language = ''] = /^(.*?(?:`{3,}|~{3,}))\s*([\w-]*)/.exec(lines[start ?? 0] ?? '') ?? [];
    const shown = isShell(language) || language === '' ? 'text' : language;
    lines[start ?? 0] = before + (isRun(action) ? `${isShell(language) ? language : 'bash'} node-1` : shown);
    start = null;
  };
  for (const line of text.trim().split('\n')) {
    const { is, action } = fences.next(line);
    if (is === 'start') start = lines.length;
    if (is === 'end') close(action);
    if (is === 'text') lines.push(convertLine(line));
    else lines.push(action === undefined ? line : line.slice(0, line.indexOf('{{')));
  }
  // In a file of its own, a fence ends with the file.
  if (start !== null) lines.push(/`{3,}|~{3,}/.exec(lines[start] ?? '')?.[0] ?? '');
  return lines.join('\n');
}

function convertLine(line: string): string {
  const commands: string[] = [];
  const rest = line
    .replaceAll(/(`+)([^`]+)\1\{\{([^{}]*)\}\}/g, (_all, _marks, code: string, action: string) => {
      if (isRun(action.trim())) commands.push(code.trim());
      return `\`${code}\``;
    })
    .replace(/^ {0,3}#{1,2}(?=\s)/, '###')
    // A line of these below a text would make it a heading.
    .replace(/^(?:={3,}|-{3,})\s*$/, '\n***')
    .replace(/^(\s*[-*+] )\[[ xX]\] /, '$1');
  const text = rest.trim() === `\`${commands[0] ?? ''}\`` ? '' : rest;
  return [text, ...commands.map((command) => `\n${fenced('bash node-1', command)}\n`)].join('\n');
}
