import type { Code } from 'mdast';
import type { TextPosition } from '../../../../shared/errors.ts';
import type { Block } from '../../../../shared/walkthrough/walkthrough.ts';
import { readCommands, type Asked } from './commands/commands.ts';
import { isShell, readFenceWords } from './fence-words.ts';
import { hasPrompt, looksLikeCommand } from './commands/prompts.ts';
import type { Reading } from './reading.ts';
import { isSqlLanguage, sqlClientOf } from './commands/sql.ts';

const plain = { language: '', on: null, save: null, fails: false, volatile: false } as const;

/** Whether Killercoda runs what has this action, e.g. `exec` or `execute T1`. */
export const isRun = (action: string | undefined): boolean => /^exec(?:ute)?\b/.test(action ?? '');

/**
 * Converts a block of code. After the language, which GitHub uses for highlighting, a fence names the node on which its
 * text is a command, e.g. `bash node-1 save=token`. With `quorate` instead of a node it is one of Quorate's own
 * commands. With neither it is only shown, unless the front matter names a default node.
 */
export function readFence(fence: Code, reading: Reading): readonly Block[] {
  const { problems, markdown, defaultNode } = reading;
  const { start: at = { line: 1, column: 1 }, end = at } = fence.position ?? {};
  const text = fence.value;
  const sample = [{ type: 'sample', text }] as const;
  const marks = /^(?:`{3,}|~{3,})/.exec(markdown.lines[at.line - 1]?.slice(at.column - 1) ?? '')?.[0];
  if (marks !== undefined && !isClosed(fence, marks, reading)) return sample;
  const words = readFenceWords(
    `${fence.lang ?? ''} ${fence.meta ?? ''}`.trim(),
    (...why) => problems.add(at, ...why),
    (...why) => problems.warn(at, ...why),
  );
  const asked: Omit<Asked, 'on'> = { ...words, text, at, firstLine: at.line + 1, isGuess: false };
  if (words.on !== null) return readCommands({ ...asked, on: words.on }, reading);
  const action = markdown.actions.get(end.line);
  if (isRun(action) || words.save !== null || words.fails || words.volatile) return readOnDefault(asked, reading);
  const { language } = words;
  const isCommand =
    isShell(language) ||
    (isSqlLanguage(language, reading) && sqlClientOf(reading) !== null) ||
    (language === '' && hasPrompt(text));
  if (action !== undefined || text.trim() === '') return sample;
  if (isCommand && defaultNode !== null && marks !== undefined)
    return readOnDefault({ ...asked, isGuess: true }, reading);
  // An indented block has no language that could say what it is.
  if (marks === undefined && defaultNode !== null && looksLikeCommand(text, reading))
    return readOnDefault({ ...asked, firstLine: at.line, isGuess: true }, reading);
  if (isCommand || (language === '' && looksLikeCommand(text, reading))) {
    const how = defaultNode === null && isCommand ? ', or add `node: node-1` to the front matter' : '';
    const fix = `To run it, begin it with \`\`\`${language || 'bash'} node-1${how}. To only show it, with \`\`\`text.`;
    problems.warn(at, 'This block names no node, so it is only shown.', fix);
  }
  return sample;
}

/** Converts `` `ls`{{exec}} ``. Nothing if the action is another one, e.g. `copy`. */
export function readMarkedCommand(
  text: string,
  action: string,
  at: TextPosition = { line: 1, column: 1 },
  reading: Reading,
): readonly Block[] {
  return isRun(action) ? readOnDefault({ ...plain, text, at, firstLine: at.line, isGuess: false }, reading) : [];
}

function readOnDefault(asked: Omit<Asked, 'on'>, reading: Reading): readonly Block[] {
  const on = /^(?:\$ )?quorate /.test(asked.text) ? 'quorate' : reading.defaultNode;
  if (on !== null) return readCommands({ ...asked, on }, reading);
  const fix = 'Write it in a fence that begins with ```bash node-1, or add `node: node-1` to the front matter.';
  reading.problems.add(asked.at, 'This command names no node.', fix);
  return [];
}

/**
 * A fence whose end is missing goes on to the end of the next one, or of the file. Reports that, and returns false if
 * it took more than its own lines.
 */
function isClosed({ value, position }: Code, marks: string, { markdown, problems }: Reading): boolean {
  const { start = { line: 1, column: 1 }, end = start } = position ?? {};
  const fix = `End it with ${marks} on a line of its own.`;
  const lines = value.split('\n');
  const inner = lines.findIndex((line) => line.trimStart().startsWith(marks) || line.trimEnd().endsWith(marks));
  const hasEnd =
    end.line > start.line + (value === '' ? 0 : lines.length) && markdown.lines[end.line - 1]?.includes(marks);
  if (hasEnd === true) {
    // Programs underline with tildes.
    if (
      inner === -1 ||
      !/`|^~+\w/.test(lines[inner] ?? '') ||
      !marks.startsWith(lines[inner]?.match(/[`~]/)?.[0] ?? '')
    )
      return true;
    problems.add(start, `This fence is not closed, so it goes on past line ${start.line + inner + 1}.`, fix);
    return false;
  }
  const isHarmless = inner === -1 && value !== '' && !/\n\s*\n|^\s*(?:#+ |[-*] \[|[`~']{2})/m.test(value.trim());
  if (isHarmless) problems.warn(start, 'This fence is not closed.', fix);
  else problems.add(start, `This fence is not closed, so it goes on to line ${end.line}.`, fix);
  return isHarmless;
}
