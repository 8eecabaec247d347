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
 * Splits a code block into commands without their prompts, and the output between them. A block that does not begin
 * with a prompt is one command.
 * @param isTranscript whether the block's language marks it as a terminal transcript, e.g. `console`
 * @param warn called for lines that may be meant as commands, but will not run
 */
export function splitTranscript(
  text: string,
  isTranscript: boolean,
  context: Pick<ParseContext, 'recipe' | 'recipes'>,
  warn: WarnOfLine,
): readonly TranscriptPassage[] {
  const hashRules = createHashLineRules(text, isTranscript, context);
  if (hasPrompt(text) || hashRules.isRootSession) return splitAtPrompts(text.split('\n'), hashRules, context, warn);
  warnOfCommentedCommands(text, hashRules, warn);
  return [{ kind: 'command', text, line: 0 }];
}

/** Reports a doubtful line of a block, counted from 0. */
type WarnOfLine = (line: number, why: ProblemText) => void;

/** How one block's lines such as `# ls` are read. Such a line is either a comment, or a command after root's prompt. */
interface HashLineRules {
  /** Whether the block begins with `#` and reads like a session of root, so that it is split although it has no `$`. */
  readonly isRootSession: boolean;
  /** Whether a line is `#` and a command. */
  readonly isRootCommand: (line: string) => boolean;
  /** A weaker test, which is only enough for a warning: `#` and a lower-case word, in a transcript. */
  readonly mayBeRootCommand: (line: string) => boolean;
}

const getTextAfterHash = (line: string): string | undefined => /^\s*# +(\S.*)$/.exec(line)?.[1];

function createHashLineRules(
  text: string,
  isTranscript: boolean,
  context: Pick<ParseContext, 'recipe' | 'recipes'>,
): HashLineRules {
  const nonEmptyLines = text.split('\n').filter((line) => line.trim() !== '');
  const hasOnlyHashLines = nonEmptyLines.every((line) => getTextAfterHash(line) !== undefined);
  const isRootCommand = (line: string) => {
    const afterHash = getTextAfterHash(line);
    if (afterHash === undefined) return false;
    // A transcript hardly consists of comments alone, so there even an unknown lower-case word counts as a program.
    return looksLikeCommand(afterHash, context) || (isTranscript && hasOnlyHashLines && /^[a-z]/.test(afterHash));
  };
  return {
    isRootSession: (isTranscript || hasOnlyHashLines) && nonEmptyLines.some(isRootCommand) && /^\s*#/.test(text),
    isRootCommand,
    mayBeRootCommand: (line) => isTranscript && /^# [a-z]/.test(line),
  };
}

const commentWarning: ProblemText = [
  'This line is a comment, so it does not run.',
  'If `#` is the prompt of root, write `$`.',
];

/** In a block that runs as one command, warns of the comments that look like commands. */
function warnOfCommentedCommands(text: string, hashRules: HashLineRules, warn: WarnOfLine): void {
  // The scan blanks out comments, but not a `#` line within quotes or a here-document.
  const linesWithoutComments = scanShell(text).maskedText.split('\n');
  for (const [index, line] of text.split('\n').entries()) {
    const isBlankOrComment = linesWithoutComments[index]?.trim() === '';
    if (isBlankOrComment && (hashRules.isRootCommand(line) || hashRules.mayBeRootCommand(line)))
      warn(index, commentWarning);
  }
}

/** Splits a transcript: a line with a prompt begins a command, and the other lines are output. */
function splitAtPrompts(
  lines: readonly string[],
  { isRootCommand, mayBeRootCommand }: HashLineRules,
  context: Pick<ParseContext, 'recipe' | 'recipes'>,
  warn: WarnOfLine,
): readonly TranscriptPassage[] {
  // `#` only counts as root's prompt if the block has no other prompts. Otherwise such a line may be a comment in a
  // printed file, which must not run.
  const treatsHashAsPrompt = !lines.some((line) => promptPattern.test(line));
  const passages: TranscriptPassage[] = [];

  /** Returns the text after a line's prompt, and the host that the prompt names. Null if the line has no prompt. */
  function parsePrompt(line: string): { readonly text: string; readonly host: string | undefined } | null {
    const match = promptPattern.exec(line);
    if (match !== null) return { text: line.slice(match[0].length), host: match[1] ?? match[2] };
    const text = treatsHashAsPrompt && isRootCommand(line) ? getTextAfterHash(line) : undefined;
    return text === undefined ? null : { text, host: undefined };
  }

  /** Adds a line of output. Warns if it looks like a command, e.g. `# ls`, or `ls -l` right after a command. */
  function addOutput(line: string, index: number): void {
    const previousKind = passages.at(-1)?.kind;
    const hasLowerCaseArgument = /^\S+ [a-z-]/.test(line);
    if (isRootCommand(line) || (treatsHashAsPrompt && mayBeRootCommand(line))) warn(index, commentWarning);
    else if (looksLikeCommand(line, context) && hasLowerCaseArgument && previousKind === 'command')
      warn(index, ['This line has no prompt, so it is shown as output.', 'If it is a command, begin it with `$ `.']);
    // A blank line can continue output, but does not begin it.
    if (line.trim() !== '' || previousKind === 'output')
      appendOrMerge(passages, { kind: 'output', text: line, line: index });
  }

  for (let index = 0; index < lines.length; index += 1) {
    const line = lines[index] ?? '';
    const typed = parsePrompt(line);
    if (typed === null) addOutput(line, index);
    else if (typed.text.trim() !== '') {
      const commandLines = withContinuationLines(typed.text, lines.slice(index + 1, index + maxCommandLines));
      appendOrMerge(passages, { kind: 'command', text: commandLines.join('\n'), line: index, host: typed.host });
      index += commandLines.length - 1;
    }
  }
  return passages;
}

/** Appends a passage, or merges it into the last one if both are of the same kind and host. */
function appendOrMerge(passages: TranscriptPassage[], passage: TranscriptPassage): void {
  const last = passages.at(-1);
  if (last?.kind !== passage.kind || last.host !== passage.host) passages.push(passage);
  else passages[passages.length - 1] = { ...last, text: `${last.text}\n${passage.text}` };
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
    // A new prompt ends even an incomplete command, unless it is quoted text.
    if (isComplete || (!isInQuoteOrHereDocument && promptPattern.test(line))) break;
    command.push(line.replace(/^>(?: |$)/, ''));
    // Within a quote or here-document, only a line with the closing delimiter can complete the command.
    if (missingDelimiter === null || line.includes(missingDelimiter))
      ({ missingDelimiter, missingSyntax } = scanShell(command.join('\n')));
  }
  return command;
}
