import type { Why } from '../problems.ts';
import type { Reading } from '../reading.ts';
import { scanShell } from './shell-text.ts';

/** A part of a block that was copied from a terminal. */
export interface Passage {
  readonly is: 'command' | 'output';
  readonly text: string;
  /** Its first line in the block, counted from 0. */
  readonly line: number;
  /** The name of the machine in its prompt. */
  readonly host?: string | undefined;
}

/**
 * `$ `, `root@node-1:~# `, `[root@node-1 ~]# `, `node-1$ `, `~/lab$ `, `➜  ~ `. A `#` alone can also begin a comment.
 */
const prompt =
  /^\s*(?:(?:\(\S+\) )?(?:\[?[\w.-]+@([\w.-]+)(?::[^\s$#]*| [^\s\]]*\])? ?[$#%]|(node-?\d+)(?::[^\s$#]*)? ?[$#>]|~[\w/.-]* ?[$#])|[$%❯]|➜ +\S+(?: git:\(\S+\)(?: ✗)?)?)(?:[ \u00a0]+|$)/;

/** Programs with which commands of tutorials begin, and sentences hardly ever do. */
const programs =
  /^(?:sudo|apt(?:-get)?|dnf|yum|snap|systemctl|journalctl|sv|ip|ss|ping|curl|wget|ssh|cat|ls|cd|rm|cp|mv|mkdir|touch|chmod|chown|echo|grep|sed|awk|tail|ps|pkill|sleep|true|false|git|docker|kubectl|quorate|\.?\/\w\S*)(?:\s|$)/;

/** Whether a text begins with a prompt or a well-known program. */
export function looksLikeCommand(text: string, { recipe, recipes }: Pick<Reading, 'recipe' | 'recipes'>): boolean {
  const [line = ''] = text.trimStart().split('\n', 1);
  const [first = ''] = line.split(/\s/, 1);
  const own =
    recipe?.console.some((command) => command.split(' ')[0] === first) === true ||
    // What a user has added must not change how the walkthroughs of other recipes are read.
    [...recipes.values()].some(
      ({ version, info, programs: known }) =>
        (version === undefined || info.kind === recipe?.kind) && known?.test(first) === true,
    );
  return (prompt.test(line) && line.replace(prompt, '') !== '') || own || (programs.test(line) && !/^\//.test(line));
}

/** Whether the first line that is not a comment has a prompt. */
export const hasPrompt = (text: string): boolean =>
  prompt.test(text.split('\n').find((line) => !/^\s*(?:#|$)/.test(line)) ?? '');

/**
 * Splits a block into commands without their prompts, and what they printed. A block without prompts is one command.
 * @param isSession whether its language says that it was copied from a terminal, e.g. `console`
 * @param warn gets lines that can be read in two ways
 */
export function readPassages(
  text: string,
  isSession: boolean,
  reading: Pick<Reading, 'recipe' | 'recipes'>,
  warn: (line: number, why: Why) => void,
): readonly Passage[] {
  const lines = text.split('\n');
  const afterHash = (line: string) => /^\s*# +(\S.*)$/.exec(line)?.[1];
  const filled = lines.filter((line) => line.trim() !== '');
  const hasOnlyHashes = filled.every((line) => afterHash(line) !== undefined);
  const isRoot = (line: string) => {
    const rest = afterHash(line);
    return (
      rest !== undefined && (looksLikeCommand(rest, reading) || (isSession && hasOnlyHashes && /^[a-z]/.test(rest)))
    );
  };
  const comment: Why = ['This line is a comment, so it does not run.', 'If `#` is the prompt of root, write `$`.'];
  if (!hasPrompt(text) && !((isSession || hasOnlyHashes) && filled.some(isRoot) && /^\s*#/.test(text))) {
    const bare = scanShell(text).bare.split('\n');
    for (const [index, line] of lines.entries())
      if (bare[index]?.trim() === '' && (isRoot(line) || (isSession && /^# [a-z]/.test(line)))) warn(index, comment);
    return [{ is: 'command', text, line: 0 }];
  }
  // Beside other prompts, a line with `#` can also be a comment in a file that was printed, which must not run.
  const isHashPrompt = !lines.some((line) => prompt.test(line));
  const passages: Passage[] = [];
  const append = (passage: Passage) => {
    const last = passages.at(-1);
    if (last?.is !== passage.is || last.host !== passage.host) passages.push(passage);
    else passages[passages.length - 1] = { ...last, text: `${last.text}\n${passage.text}` };
  };
  for (let index = 0; index < lines.length; index += 1) {
    const line = lines[index] ?? '';
    const typed = prompt.exec(line);
    const first =
      typed === null ? (isHashPrompt && isRoot(line) ? afterHash(line) : undefined) : line.slice(typed[0].length);
    if (first === undefined) {
      if (isRoot(line) || (isHashPrompt && isSession && /^# [a-z]/.test(line))) warn(index, comment);
      else if (looksLikeCommand(line, reading) && /^\S+ [a-z-]/.test(line) && passages.at(-1)?.is === 'command')
        warn(index, ['This line has no prompt, so it is shown as output.', 'If it is a command, begin it with `$ `.']);
      if (line.trim() !== '' || passages.at(-1)?.is === 'output') append({ is: 'output', text: line, line: index });
    } else if (first.trim() !== '') {
      const command = withNextLines(first, lines.slice(index + 1, index + longest));
      append({ is: 'command', text: command.join('\n'), line: index, host: typed?.[1] ?? typed?.[2] });
      index += command.length - 1;
    }
  }
  return passages;
}

/** Most lines of one command after a prompt. */
const longest = 400;

/** A command continues after `\`, and in quotes, here-documents and loops, where a terminal shows `> `. */
function withNextLines(first: string, next: readonly string[]): readonly string[] {
  const command = [first];
  let { open, missing } = scanShell(first);
  for (const line of next) {
    if (missing === null || (open === null && prompt.test(line))) break;
    command.push(line.replace(/^>(?: |$)/, ''));
    if (open === null || line.includes(open)) ({ open, missing } = scanShell(command.join('\n')));
  }
  return command;
}
