import type { ProblemText } from '../problems.ts';
import type { ParseContext } from '../parse-context.ts';
import { scanShell } from './shell-text.ts';

/** One part of a terminal transcript in a code block: a command, or the output of one. */
export interface TranscriptPassage {
  readonly is: 'command' | 'output';
  readonly text: string;
  /** The passage's first line in the block, counted from 0. */
  readonly line: number;
  /** The host name in the command's prompt. */
  readonly host?: string | undefined;
}

/**
 * Matches a shell prompt: `$ `, `root@node-1:~# `, `[root@node-1 ~]# `, `node-1$ `, `~/lab$ `, `➜  ~ `. A `#` alone is
 * not matched, because it can also begin a comment.
 */
const prompt =
  /^\s*(?:(?:\(\S+\) )?(?:\[?[\w.-]+@([\w.-]+)(?::[^\s$#]*| [^\s\]]*\])? ?[$#%]|(node-?\d+)(?::[^\s$#]*)? ?[$#>]|~[\w/.-]* ?[$#])|[$%❯]|➜ +\S+(?: git:\(\S+\)(?: ✗)?)?)(?:[ \u00a0]+|$)/;

/** Matches programs with which the commands of tutorials begin, and sentences hardly ever do. */
const commonPrograms =
  /^(?:sudo|apt(?:-get)?|dnf|yum|snap|systemctl|journalctl|sv|ip|ss|ping|curl|wget|ssh|cat|ls|cd|rm|cp|mv|mkdir|touch|chmod|chown|echo|grep|sed|awk|tail|ps|pkill|sleep|true|false|git|docker|kubectl|quorate|\.?\/\w\S*)(?:\s|$)/;

/** Whether a text begins with a prompt or a well-known program. */
export function looksLikeCommand(text: string, { recipe, recipes }: Pick<ParseContext, 'recipe' | 'recipes'>): boolean {
  const [line = ''] = text.trimStart().split('\n', 1);
  const [first = ''] = line.split(/\s/, 1);
  const isProductProgram =
    recipe?.console.some((command) => command.split(' ')[0] === first) === true ||
    // Of the user's own recipes, only the walkthrough's counts, so that adding a recipe does not change how other
    // walkthroughs are parsed.
    [...recipes.values()].some(
      ({ version, info, programs: known }) =>
        (version === undefined || info.kind === recipe?.kind) && known?.test(first) === true,
    );
  return (
    (prompt.test(line) && line.replace(prompt, '') !== '') ||
    isProductProgram ||
    (commonPrograms.test(line) && !/^\//.test(line))
  );
}

/** Whether the first line that is not a comment has a prompt. */
export const hasPrompt = (text: string): boolean =>
  prompt.test(text.split('\n').find((line) => !/^\s*(?:#|$)/.test(line)) ?? '');

/**
 * Splits a code block into commands without their prompts, and the output between them. A block without prompts is one
 * command.
 * @param isSession whether the block's language marks it as a terminal transcript, e.g. `console`
 * @param warn called for lines that are ambiguous
 */
export function splitTranscript(
  text: string,
  isSession: boolean,
  context: Pick<ParseContext, 'recipe' | 'recipes'>,
  warn: (line: number, why: ProblemText) => void,
): readonly TranscriptPassage[] {
  const lines = text.split('\n');
  const afterHash = (line: string) => /^\s*# +(\S.*)$/.exec(line)?.[1];
  const nonEmptyLines = lines.filter((line) => line.trim() !== '');
  const hasOnlyHashes = nonEmptyLines.every((line) => afterHash(line) !== undefined);
  const isRootCommand = (line: string) => {
    const afterPrompt = afterHash(line);
    return (
      afterPrompt !== undefined &&
      (looksLikeCommand(afterPrompt, context) || (isSession && hasOnlyHashes && /^[a-z]/.test(afterPrompt)))
    );
  };
  const comment: ProblemText = [
    'This line is a comment, so it does not run.',
    'If `#` is the prompt of root, write `$`.',
  ];
  if (!hasPrompt(text) && !((isSession || hasOnlyHashes) && nonEmptyLines.some(isRootCommand) && /^\s*#/.test(text))) {
    const bare = scanShell(text).bare.split('\n');
    for (const [index, line] of lines.entries())
      if (bare[index]?.trim() === '' && (isRootCommand(line) || (isSession && /^# [a-z]/.test(line))))
        warn(index, comment);
    return [{ is: 'command', text, line: 0 }];
  }
  // `#` only counts as root's prompt if the block has no other prompts. Otherwise such a line may be a comment in a
  // printed file, which must not run.
  const isHashPrompt = !lines.some((line) => prompt.test(line));
  const passages: TranscriptPassage[] = [];
  const append = (passage: TranscriptPassage) => {
    const last = passages.at(-1);
    if (last?.is !== passage.is || last.host !== passage.host) passages.push(passage);
    else passages[passages.length - 1] = { ...last, text: `${last.text}\n${passage.text}` };
  };
  for (let index = 0; index < lines.length; index += 1) {
    const line = lines[index] ?? '';
    const promptMatch = prompt.exec(line);
    const first =
      promptMatch === null
        ? isHashPrompt && isRootCommand(line)
          ? afterHash(line)
          : undefined
        : line.slice(promptMatch[0].length);
    if (first === undefined) {
      if (isRootCommand(line) || (isHashPrompt && isSession && /^# [a-z]/.test(line))) warn(index, comment);
      else if (looksLikeCommand(line, context) && /^\S+ [a-z-]/.test(line) && passages.at(-1)?.is === 'command')
        warn(index, ['This line has no prompt, so it is shown as output.', 'If it is a command, begin it with `$ `.']);
      if (line.trim() !== '' || passages.at(-1)?.is === 'output') append({ is: 'output', text: line, line: index });
    } else if (first.trim() !== '') {
      const command = withContinuationLines(first, lines.slice(index + 1, index + maxCommandLines));
      append({ is: 'command', text: command.join('\n'), line: index, host: promptMatch?.[1] ?? promptMatch?.[2] });
      index += command.length - 1;
    }
  }
  return passages;
}

/** The maximum number of lines of one command after a prompt. */
const maxCommandLines = 400;

/**
 * Returns a command's first line with its continuation lines. A command continues after `\`, and in quotes,
 * here-documents and loops, where a terminal shows `> `.
 */
function withContinuationLines(first: string, next: readonly string[]): readonly string[] {
  const command = [first];
  let { open, missing } = scanShell(first);
  for (const line of next) {
    if (missing === null || (open === null && prompt.test(line))) break;
    command.push(line.replace(/^>(?: |$)/, ''));
    if (open === null || line.includes(open)) ({ open, missing } = scanShell(command.join('\n')));
  }
  return command;
}
