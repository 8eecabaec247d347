import type { ProblemText } from '../problems.ts';
import type { ParseContext } from '../parse-context.ts';
import { scanShell } from './shell-text.ts';

/** One part of a terminal transcript in a code block: a command, or the output of one. */
export interface TranscriptPassage {
  readonly kind: 'command' | 'output';
  readonly text: string;
  /** The passage's first line in the block, counted from 0. */
  readonly line: number;
  /** The host name in the command's prompt. */
  readonly host?: string | undefined;
}

/**
 * Matches a shell prompt: `$ `, `root@node-1:~# `, `[root@node-1 ~]# `, `node-1$ `, `~/lab$ `, `➜  ~ `. Group 1 is the
 * host name after `@`, and group 2 is a node's name without a user. A `#` alone is not matched, because it can also
 * begin a comment.
 */
const promptPattern =
  /^\s*(?:(?:\(\S+\) )?(?:\[?[\w.-]+@([\w.-]+)(?::[^\s$#]*| [^\s\]]*\])? ?[$#%]|(node-?\d+)(?::[^\s$#]*)? ?[$#>]|~[\w/.-]* ?[$#])|[$%❯]|➜ +\S+(?: git:\(\S+\)(?: ✗)?)?)(?:[ \u00a0]+|$)/;

/** Matches programs with which the commands of tutorials begin, and sentences hardly ever do. */
const commonProgramPattern =
  /^(?:sudo|apt(?:-get)?|dnf|yum|snap|systemctl|journalctl|sv|ip|ss|ping|curl|wget|ssh|cat|ls|cd|rm|cp|mv|mkdir|touch|chmod|chown|echo|grep|sed|awk|tail|ps|pkill|sleep|true|false|git|docker|kubectl|quorate|\.?\/\w\S*)(?:\s|$)/;

/** Whether a text begins with a prompt or a well-known program. */
export function looksLikeCommand(text: string, { recipe, recipes }: Pick<ParseContext, 'recipe' | 'recipes'>): boolean {
  const [line = ''] = text.trimStart().split('\n', 1);
  const [firstWord = ''] = line.split(/\s/, 1);
  const isProductProgram =
    recipe?.console.some((command) => command.split(' ')[0] === firstWord) === true ||
    // A recipe's `programPattern` matches the names of its product's programs. Of the user's own recipes, only this
    // walkthrough's recipe counts, so that adding a recipe does not change how other walkthroughs are parsed.
    [...recipes.values()].some(({ version, info, programPattern }) => {
      const isBuiltIn = version === undefined;
      return (isBuiltIn || info.kind === recipe?.kind) && programPattern?.test(firstWord) === true;
    });
  const hasTextAfterPrompt = promptPattern.test(line) && line.replace(promptPattern, '') !== '';
  // An absolute path does not count, because it may just name a file.
  const isCommonProgram = commonProgramPattern.test(line) && !/^\//.test(line);
  return hasTextAfterPrompt || isProductProgram || isCommonProgram;
}

/** Whether the first line that is not a comment has a prompt. */
export const hasPrompt = (text: string): boolean =>
  promptPattern.test(text.split('\n').find((line) => !/^\s*(?:#|$)/.test(line)) ?? '');

/**
 * Splits a code block into commands without their prompts, and the output between them. A block without prompts is one
 * command.
 * @param isTranscript whether the block's language marks it as a terminal transcript, e.g. `console`
 * @param warn called for lines that are ambiguous
 */
export function splitTranscript(
  text: string,
  isTranscript: boolean,
  context: Pick<ParseContext, 'recipe' | 'recipes'>,
  warn: (line: number, why: ProblemText) => void,
): readonly TranscriptPassage[] {
  const lines = text.split('\n');
  // A line such as `# ls` is ambiguous: it is a comment, or a command after root's prompt.
  const getTextAfterHash = (line: string) => /^\s*# +(\S.*)$/.exec(line)?.[1];
  const nonEmptyLines = lines.filter((line) => line.trim() !== '');
  const hasOnlyHashes = nonEmptyLines.every((line) => getTextAfterHash(line) !== undefined);
  // A `#` line counts as a command if it names a known program, or is in lower case in a transcript of only `#` lines.
  const isRootCommand = (line: string) => {
    const afterPrompt = getTextAfterHash(line);
    return (
      afterPrompt !== undefined &&
      (looksLikeCommand(afterPrompt, context) || (isTranscript && hasOnlyHashes && /^[a-z]/.test(afterPrompt)))
    );
  };
  const mayBeRootCommand = (line: string) => isTranscript && /^# [a-z]/.test(line);
  const commentWarning: ProblemText = [
    'This line is a comment, so it does not run.',
    'If `#` is the prompt of root, write `$`.',
  ];
  const startsWithHash = /^\s*#/.test(text);
  const looksLikeRootSession = (isTranscript || hasOnlyHashes) && nonEmptyLines.some(isRootCommand) && startsWithHash;
  if (!hasPrompt(text) && !looksLikeRootSession) {
    // The whole block is one command. Warn of comments in it that look like commands.
    const linesWithoutComments = scanShell(text).maskedText.split('\n');
    for (const [index, line] of lines.entries()) {
      const isBlankOrComment = linesWithoutComments[index]?.trim() === '';
      if (isBlankOrComment && (isRootCommand(line) || mayBeRootCommand(line))) warn(index, commentWarning);
    }
    return [{ kind: 'command', text, line: 0 }];
  }
  // `#` only counts as root's prompt if the block has no other prompts. Otherwise such a line may be a comment in a
  // printed file, which must not run.
  const treatsHashAsPrompt = !lines.some((line) => promptPattern.test(line));
  const passages: TranscriptPassage[] = [];
  // Merges a passage into the previous one if both are of the same kind and host.
  const append = (passage: TranscriptPassage) => {
    const last = passages.at(-1);
    if (last?.kind !== passage.kind || last.host !== passage.host) passages.push(passage);
    else passages[passages.length - 1] = { ...last, text: `${last.text}\n${passage.text}` };
  };
  for (let index = 0; index < lines.length; index += 1) {
    const line = lines[index] ?? '';
    const promptMatch = promptPattern.exec(line);
    let textAfterPrompt: string | undefined;
    if (promptMatch !== null) textAfterPrompt = line.slice(promptMatch[0].length);
    else if (treatsHashAsPrompt && isRootCommand(line)) textAfterPrompt = getTextAfterHash(line);
    if (textAfterPrompt === undefined) {
      // A line without a prompt is output. Warn if it looks like a command, e.g. `# ls`, or `ls -l` right after a
      // command.
      const followsCommand = passages.at(-1)?.kind === 'command';
      const hasLowerCaseArgument = /^\S+ [a-z-]/.test(line);
      if (isRootCommand(line) || (treatsHashAsPrompt && mayBeRootCommand(line))) warn(index, commentWarning);
      else if (looksLikeCommand(line, context) && hasLowerCaseArgument && followsCommand)
        warn(index, ['This line has no prompt, so it is shown as output.', 'If it is a command, begin it with `$ `.']);
      if (line.trim() !== '' || passages.at(-1)?.kind === 'output') append({ kind: 'output', text: line, line: index });
    } else if (textAfterPrompt.trim() !== '') {
      const command = withContinuationLines(textAfterPrompt, lines.slice(index + 1, index + maxCommandLines));
      append({ kind: 'command', text: command.join('\n'), line: index, host: promptMatch?.[1] ?? promptMatch?.[2] });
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
function withContinuationLines(first: string, followingLines: readonly string[]): readonly string[] {
  const command = [first];
  let { missingDelimiter, missingSyntax } = scanShell(first);
  for (const line of followingLines) {
    const isComplete = missingSyntax === null;
    const isInQuoteOrHereDocument = missingDelimiter !== null;
    if (isComplete || (!isInQuoteOrHereDocument && promptPattern.test(line))) break;
    command.push(line.replace(/^>(?: |$)/, ''));
    // Within a quote or here-document, only a line with the closing delimiter can complete the command.
    if (missingDelimiter === null || line.includes(missingDelimiter))
      ({ missingDelimiter, missingSyntax } = scanShell(command.join('\n')));
  }
  return command;
}
