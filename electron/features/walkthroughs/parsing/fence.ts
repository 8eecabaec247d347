import type { Code } from 'mdast';
import type { TextPosition } from '../../../../shared/errors.ts';
import type { WalkthroughBlock } from '../../../../shared/walkthrough/walkthrough.ts';
import { parseCommandBlocks, type CommandSource } from './commands/commands.ts';
import { isShellLanguage, parseFenceInfo } from './fence-info.ts';
import { hasPrompt, looksLikeCommand } from './commands/prompts.ts';
import type { ParseContext } from './parse-context.ts';
import { isSqlLanguage, findSqlClient } from './commands/sql.ts';

const emptyFenceInfo = { language: '', on: null, save: null, fails: false, volatile: false } as const;

/**
 * Whether an annotation in `{{…}}` runs its code, e.g. `exec` or `execute T1`. This is the syntax of the tutorial
 * platform Killercoda, which puts the annotation after inline code or after a closing fence.
 */
export const isExecAnnotation = (annotation: string | undefined): boolean => /^exec(?:ute)?\b/.test(annotation ?? '');

/**
 * Converts a Markdown code block of a walkthrough to commands, or to a sample that is only shown. The first case that
 * applies decides:
 * 1. The fence names a node after its language, e.g. `bash node-1 save=token`, and runs there. With `quorate` instead
 *    of a node, it is one of Quorate's own commands.
 * 2. An `exec` annotation, or an option that only commands have (`save`, `fails`, `volatile`), marks it as a command.
 *    It runs on the default node of the front matter.
 * 3. It has another annotation, such as `copy`, or is empty. It is a sample.
 * 4. Nothing marks it, so {@link parseUnmarkedBlock} guesses.
 */
export function parseCodeFence(fence: Code, context: ParseContext): readonly WalkthroughBlock[] {
  const { problems, markdown } = context;
  const { start = { line: 1, column: 1 }, end = start } = fence.position ?? {};
  const text = fence.value;
  const sample = [{ type: 'sample', text }] as const;
  // The opening backticks or tildes. Undefined for an indented code block.
  const fenceMarker = /^(?:`{3,}|~{3,})/.exec(markdown.lines[start.line - 1]?.slice(start.column - 1) ?? '')?.[0];
  const isFenced = fenceMarker !== undefined;
  if (isFenced && !checkFenceEnd(fence, fenceMarker, context)) return sample;
  const info = parseFenceInfo(
    `${fence.lang ?? ''} ${fence.meta ?? ''}`.trim(),
    (...messageAndFix) => problems.add(start, ...messageAndFix),
    (...messageAndFix) => problems.warn(start, ...messageAndFix),
  );
  const source: Omit<CommandSource, 'on'> = {
    ...info,
    text,
    at: start,
    firstLine: start.line + 1,
    isPresumedCommand: false,
  };
  if (info.on !== null) return parseCommandBlocks({ ...source, on: info.on }, context);
  const annotation = markdown.annotationsByLine.get(end.line);
  const hasCommandOption = info.save !== null || info.fails || info.volatile;
  if (isExecAnnotation(annotation) || hasCommandOption) return parseOnDefaultNode(source, context);
  if (annotation !== undefined || text.trim() === '') return sample;
  return parseUnmarkedBlock(source, isFenced, context);
}

/**
 * Converts a code block that nothing marks as a command. If the walkthrough has a default node, a fenced block is
 * presumed to be a command by its language, and an indented block by its text. A presumed command that turns out to be
 * invalid causes only a warning. Any other block is a sample, and the author is warned if it resembles a command.
 */
function parseUnmarkedBlock(
  source: Omit<CommandSource, 'on'>,
  isFenced: boolean,
  context: ParseContext,
): readonly WalkthroughBlock[] {
  const { problems, defaultNode } = context;
  const { language, text, at } = source;
  // A shell, SQL in a lab that has an SQL client, or no language but a prompt such as `$ `.
  const isCommandLanguage =
    isShellLanguage(language) ||
    (isSqlLanguage(language, context) && findSqlClient(context) !== null) ||
    (language === '' && hasPrompt(text));
  if (defaultNode !== null) {
    const presumedCommand: Omit<CommandSource, 'on'> = { ...source, isPresumedCommand: true };
    if (isFenced && isCommandLanguage) return parseOnDefaultNode(presumedCommand, context);
    // An indented block has no opening line, so its text begins on its first line.
    if (!isFenced && looksLikeCommand(text, context))
      return parseOnDefaultNode({ ...presumedCommand, firstLine: at.line }, context);
  }
  const resemblesCommand = isCommandLanguage || (language === '' && looksLikeCommand(text, context));
  if (resemblesCommand) {
    const defaultNodeHint =
      defaultNode === null && isCommandLanguage ? ', or add `node: node-1` to the front matter' : '';
    const fix = `To run it, begin it with \`\`\`${language || 'bash'} node-1${defaultNodeHint}. To only show it, with \`\`\`text.`;
    problems.warn(at, 'This block names no node, so it is only shown.', fix);
  }
  return [{ type: 'sample', text }];
}

/**
 * Converts an inline command in Killercoda's syntax, `` `ls`{{exec}} ``. Returns no blocks for other annotations, e.g.
 * `copy`.
 */
export function parseInlineCommand(
  text: string,
  annotation: string,
  start: TextPosition = { line: 1, column: 1 },
  context: ParseContext,
): readonly WalkthroughBlock[] {
  return isExecAnnotation(annotation)
    ? parseOnDefaultNode(
        { ...emptyFenceInfo, text, at: start, firstLine: start.line, isPresumedCommand: false },
        context,
      )
    : [];
}

/**
 * Converts commands that name no node. They run on the front matter's default node, unless they begin with `quorate`.
 */
function parseOnDefaultNode(source: Omit<CommandSource, 'on'>, context: ParseContext): readonly WalkthroughBlock[] {
  const target = /^(?:\$ )?quorate /.test(source.text) ? 'quorate' : context.defaultNode;
  if (target !== null) return parseCommandBlocks({ ...source, on: target }, context);
  const fix = 'Write it in a fence that begins with ```bash node-1, or add `node: node-1` to the front matter.';
  context.problems.add(source.at, 'This command names no node.', fix);
  return [];
}

/**
 * Reports a fence that lacks its closing line, and so extends to the end of the next fence or of the file. Returns
 * whether the block is usable: false if it has swallowed more than its own lines.
 */
function checkFenceEnd({ value, position }: Code, fenceMarker: string, { markdown, problems }: ParseContext): boolean {
  const { start = { line: 1, column: 1 }, end = start } = position ?? {};
  const fix = `End it with ${fenceMarker} on a line of its own.`;
  const lines = value.split('\n');
  const innerMarkerIndex = lines.findIndex(
    (line) => line.trimStart().startsWith(fenceMarker) || line.trimEnd().endsWith(fenceMarker),
  );
  const lastContentLine = start.line + (value === '' ? 0 : lines.length);
  const hasClosingLine = end.line > lastContentLine && markdown.lines[end.line - 1]?.includes(fenceMarker);
  if (hasClosingLine === true) {
    // The closing line may belong to a later fence, whose opening line is then inside this block. A line of only tildes
    // is no sign of that, because programs underline their output with tildes.
    const innerLine = lines[innerMarkerIndex] ?? '';
    const looksLikeFence = /`|^~+\w/.test(innerLine);
    const hasSameMarkerCharacter = fenceMarker.startsWith(innerLine.match(/[`~]/)?.[0] ?? '');
    const hasSwallowedFence = innerMarkerIndex !== -1 && looksLikeFence && hasSameMarkerCharacter;
    if (!hasSwallowedFence) return true;
    problems.add(start, `This fence is not closed, so it goes on past line ${start.line + innerMarkerIndex + 1}.`, fix);
    return false;
  }
  // The block runs to the end of the file or of its container. It has swallowed nothing if it has no empty line,
  // heading, checkbox or further fence.
  const isHarmless =
    innerMarkerIndex === -1 && value !== '' && !/\n\s*\n|^\s*(?:#+ |[-*] \[|[`~']{2})/m.test(value.trim());
  if (isHarmless) problems.warn(start, 'This fence is not closed.', fix);
  else problems.add(start, `This fence is not closed, so it goes on to line ${end.line}.`, fix);
  return isHarmless;
}
