import type { TextPosition } from '../../../../../shared/errors.ts';
import type { WalkthroughBlock, CommandBlock } from '../../../../../shared/walkthrough/walkthrough.ts';
import { lintShellCommand } from './check-command.ts';
import { isTranscriptLanguage, isShellLanguage, type FenceInfo } from '../fence-info.ts';
import { reportUnknownNode } from '../node-names.ts';
import { parseQuorateCommand } from './quorate-command.ts';
import type { ReportProblem, ProblemText } from '../problems.ts';
import { looksLikeCommand, splitTranscript, type TranscriptPassage } from './prompts.ts';
import type { ParseContext } from '../parse-context.ts';
import { scanShell } from './shell-text.ts';
import { isSql, findSqlClient, toSqlPassages } from './sql.ts';
import { findUntypableText } from './typable.ts';

/**
 * The text of a Markdown code block that is meant to run, with its node, options and position. The node and the options
 * come from the block's fence, the line that opens it.
 */
export interface CommandSource extends FenceInfo {
  /** The node that runs the block, or `quorate` for Quorate's own commands. */
  readonly on: string;
  readonly text: string;
  readonly at: TextPosition;
  /** The line of the file in which the text begins. */
  readonly firstLine: number;
  /**
   * Whether the fence names no node, so that the block runs on the default node of the front matter. Such a block may
   * not be meant as a command. If it cannot run, it is only shown, and the file stays valid.
   */
  readonly isPresumedCommand: boolean;
}

/**
 * Converts a code block of a walkthrough to command blocks, and to samples of the output between them.
 * 1. The text is split into passages. A passage is either a command or the output of one.
 * 2. The block and its commands are validated. If the fence names no node, errors are only warnings, and the whole
 *    block becomes a sample.
 * 3. Each passage becomes a block.
 */
export function parseCommandBlocks(source: CommandSource, context: ParseContext): readonly WalkthroughBlock[] {
  const { on, text, at, language, isPresumedCommand } = source;
  const { problems } = context;
  const reportError: ReportProblem = (...why) => problems.add(at, ...why);
  const isQuorateCommand = on === 'quorate';
  if (!isQuorateCommand) reportUnknownNode(on, context, reportError);
  if (isQuorateCommand && source.save !== null) reportError('Only the output of a command on a node can be saved.');
  const isSqlBlock = !isQuorateCommand && isSql(text, language, context);
  const passages = splitIntoPassages(source, isSqlBlock, context);
  const commands = passages.filter(({ kind }) => kind === 'command');
  const errors = listErrors(source, commands, isSqlBlock, context);
  for (const { position, why } of errors) {
    const [message, fix] = why;
    if (isPresumedCommand) problems.warn(position, `${message} The block is only shown.`, fix);
    else problems.add(position, ...why);
  }
  const isValid = errors.length === 0;
  if (isPresumedCommand && !isValid) return [{ type: 'sample', text }];
  return passages.map((passage): WalkthroughBlock =>
    passage.kind === 'output'
      ? { type: 'sample', text: passage.text.trimEnd() }
      : buildCommandBlock(describeCommand(passage, commands, source, context), isValid, context),
  );
}

/** Converts a line of the block's text, counted from 0, to a position in the file. */
const getLinePosition = ({ firstLine }: CommandSource, line: number): TextPosition => ({
  line: firstLine + line,
  column: 1,
});

/** Splits a block's text into commands and their output. SQL becomes one shell command that calls the SQL client. */
function splitIntoPassages(
  source: CommandSource,
  isSqlBlock: boolean,
  context: ParseContext,
): readonly TranscriptPassage[] {
  if (isSqlBlock) return toSqlPassages(source.text, source.save !== null, context);
  const passages = splitTranscript(source.text, isTranscriptLanguage(source.language), context, (line, why) =>
    context.problems.warn(getLinePosition(source, line), ...why),
  );
  return source.on === 'quorate' ? passages.flatMap(splitIntoSingleCommands) : passages;
}

/** Lists the errors of the block as a whole and of each command, with their positions in the file. */
function listErrors(
  source: CommandSource,
  commands: readonly TranscriptPassage[],
  isSqlBlock: boolean,
  context: ParseContext,
): readonly { readonly position: TextPosition; readonly why: ProblemText }[] {
  const blockError = validateBlock(source, commands, isSqlBlock, context);
  const commandErrors = commands.flatMap((command) =>
    validatePassage(command, source, context).map(({ line, problem }) => ({
      // SQL is wrapped in a call of its client, so the command's lines are not those of the file.
      position: isSqlBlock ? source.at : getLinePosition(source, command.line + line),
      why: problem,
    })),
  );
  return [...(blockError === null ? [] : [{ position: source.at, why: blockError }]), ...commandErrors];
}

/**
 * Gives one of the block's `commands` its options, node and line. The fence's options `save` (store the output in a
 * variable) and `fails` (expect an error) apply only to the last command. `volatile` (a restart of the node undoes the
 * effect) applies to all.
 */
function describeCommand(
  passage: TranscriptPassage,
  commands: readonly TranscriptPassage[],
  source: CommandSource,
  { nodes }: ParseContext,
): Omit<CommandBlock, 'type' | 'id' | 'action'> {
  const { on, at, firstLine, isPresumedCommand } = source;
  const isLast = passage === commands.at(-1);
  // If the fence names no node, the host name in a prompt takes precedence over the default node.
  const usesPromptHost = isPresumedCommand && nodes.includes(passage.host ?? '');
  const node = usesPromptHost ? (passage.host ?? on) : on;
  return {
    save: isLast ? source.save : null,
    fails: isLast && source.fails,
    volatile: source.volatile,
    node: on === 'quorate' ? null : node,
    text: passage.text,
    // The first command is located at the fence.
    line: passage === commands[0] ? at.line : firstLine + passage.line,
  };
}

/**
 * Completes a command with its ID. A command on a node is linted. A command of Quorate itself (`node` is null) is
 * parsed into an `action`, unless its block has errors.
 */
function buildCommandBlock(
  command: Omit<CommandBlock, 'type' | 'id' | 'action'>,
  isValid: boolean,
  context: ParseContext,
): CommandBlock {
  const at = { line: command.line, column: 1 };
  const reportError: ReportProblem = (...why) => context.problems.add(at, ...why);
  const { text, node } = command;
  if (node !== null)
    lintShellCommand({ node, text }, context, reportError, (...why) => context.problems.warn(at, ...why));
  const action = node === null && isValid ? parseQuorateCommand(command, context, reportError) : null;
  // Register the variable for the output only after the validation, because a command cannot use its own output.
  if (command.save !== null) context.savedVariables.add(command.save);
  return { ...command, type: 'command', id: context.nextId('command'), action };
}

/** Splits a passage of Quorate's own commands into one passage per command, because no shell runs them. */
function splitIntoSingleCommands(passage: TranscriptPassage): readonly TranscriptPassage[] {
  if (passage.kind === 'output') return [passage];
  // Each match is a line with its continuation lines. Masking removes comments, so the filter drops lines that are only
  // a comment.
  return [...passage.text.matchAll(/(?:\\\n|.)+/g)]
    .filter(([text]) => scanShell(text).maskedText.trim() !== '')
    .map(({ index, 0: text }) => ({
      ...passage,
      text: text.replaceAll(/ *\\\n\s*/g, ' '),
      line: passage.line + passage.text.slice(0, index).split('\n').length - 1,
    }));
}

/**
 * Returns why the block as a whole cannot run, or null. It cannot run if it is empty, only has comments, is SQL in a
 * lab without an SQL client, or is data that a shell would get.
 */
function validateBlock(
  { text, language }: CommandSource,
  commands: readonly TranscriptPassage[],
  isSqlBlock: boolean,
  context: ParseContext,
): ProblemText | null {
  const { recipe } = context;
  if (text.trim() === '') return ['This command is empty.'];
  if (commands.every((command) => scanShell(command.text).maskedText.trim() === ''))
    return ['This command has only comments, so it does nothing.', 'If `#` is the prompt of root, remove it.'];
  if (isSqlBlock && recipe !== null && findSqlClient(context) === null)
    return [`This is SQL, but ${recipe.title} has no SQL client.`, 'Write the command that passes it to a database.'];
  // Matches the beginning of YAML, JSON, an INI file, XML or Python.
  const isData =
    /^\s*(?:[\w.-]+:(?:\s|$)|\{\s*"|\[\s*["{\n]|\[[\w.-]+\]\s*\n|---|<[?\w]|[\w.]+ = |(?:import|def) |print\()/.test(
      text,
    );
  if (isData && !isShellLanguage(language) && !isSqlBlock && !looksLikeCommand(text, context))
    return [
      `This is ${language === '' ? 'the text of a file' : language}, but a shell would run it.`,
      "To write a file, put it between `cat > FILE <<'EOF'` and `EOF`. To only show it, leave out the node.",
    ];
  return null;
}

/**
 * Returns the errors of one command, with lines relative to its passage. It finds text that a shell would misread in a
 * node's terminal, and a prompt that names another node than the fence does.
 */
function validatePassage(
  { text, host }: TranscriptPassage,
  { on, isPresumedCommand }: CommandSource,
  { nodes }: ParseContext,
): ReturnType<typeof findUntypableText> {
  // Remove the word `quorate` from Quorate's own commands, or it would be reported as a program that nodes lack.
  const errors = findUntypableText(on === 'quorate' ? text.replace('quorate', '') : text);
  const promptContradictsFence = host !== undefined && host !== on && !isPresumedCommand && nodes.includes(host);
  if (!promptContradictsFence) return errors;
  return [
    ...errors,
    { line: 0, problem: [`This prompt is of ${host}, but the fence names ${on}.`, 'Write a fence for each node.'] },
  ];
}
