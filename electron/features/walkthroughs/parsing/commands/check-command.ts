import { didYouMean } from '../../../../lib/did-you-mean.ts';
import type { ReportProblem } from '../problems.ts';
import { looksLikeCommand } from './prompts.ts';
import type { ParseContext } from '../parse-context.ts';
import { scanShell } from './shell-text.ts';
import { listShellVariables } from '../../variables.ts';

/**
 * Lints a shell command of a walkthrough, and reports whatever would make it behave differently than it appears to: a
 * removed node, an unclosed quote, a misplaced prompt, or an unset variable.
 */
export function lintShellCommand(
  { node, text }: { readonly node: string; readonly text: string },
  context: ParseContext,
  reportError: ReportProblem,
  warn: ReportProblem,
): void {
  // `maskedText` is the command with quoted and escaped text replaced by `_`. `missingSyntax` is e.g. a closing quote,
  // and `expanded` has the variables that the shell would expand.
  const { maskedText, missingSyntax, expandedVariables } = scanShell(text);
  if (context.removed.has(node)) warn(`An earlier command removes ${node}.`);
  if (missingSyntax !== null) warn(`This command lacks ${missingSyntax}.`);
  // Finds a line that ends in `\` and spaces, where the backslash is an escape (`_` in `maskedText`) after whitespace.
  const hasSpaceAfterContinuation = [...text.matchAll(/\\[ \t]+$/gm)].some(
    ({ index }) => maskedText[index] === '_' && /\s/.test(maskedText[index - 1] ?? ''),
  );
  if (hasSpaceAfterContinuation)
    warn('A space after `\\` keeps this command from continuing in the next line.', 'Remove the space.');
  // `> ls` and `$ls` are probably meant as a prompt and a command.
  const [, promptSign, textAfterSign = ''] = /^(> |\$(?=[a-z]))(.*)/.exec(text) ?? [];
  if (promptSign !== undefined && !textAfterSign.startsWith('.') && looksLikeCommand(textAfterSign, context))
    warn(`\`${promptSign.trim()}\` is not read as a prompt here.`, 'If it is one, write `$` and a space.');
  checkVariables(text, expandedVariables, context, reportError, warn);
}

/** Matches the variables that a shell sets itself. */
const shellVariables = /^(?:_|PWD|OLDPWD|HOME|PATH|USER|HOSTNAME|SHELL|RANDOM|SECONDS|REPLY|IFS|E?UID|PPID|BASH\w*)$/;

/**
 * Reports variables that would be empty when the command runs, and records the variables that the command assigns. A
 * variable has a value if an earlier command saved its output under that name (`save=NAME`), if this command assigns
 * it, if the front matter's `find` defines it, or if it is predefined. Unknown names in capitals are accepted, because
 * they can come from the node's environment, e.g. `$PGDATA`.
 */
function checkVariables(
  text: string,
  expanded: ReadonlySet<string>,
  context: ParseContext,
  reportError: ReportProblem,
  warn: ReportProblem,
): void {
  const { saved, assigned, nodes } = context;
  const assignedHere = listAssignedVariables(text);
  for (const name of listShellVariables(text)) {
    const isFindVariable = nodes.includes(`$${name}`);
    const isPredefined = name === 'lab' || shellVariables.test(name);
    if (saved.has(name) || assignedHere.has(name) || isFindVariable || isPredefined) continue;
    // Do not suggest a typo for short names, because any two of them are similar.
    const suggestion = name.length > 2 && !assigned.has(name) ? didYouMean(name, [...saved]) : null;
    const message = `No earlier command saves $${name}.`;
    if (suggestion !== null) reportError(message, `Did you mean $${suggestion}?`);
    else if (assigned.has(name) && expanded.has(name))
      warn(
        `$${name} is set by another command, which can run in another shell.`,
        `Put both in one fence, or print the value in one with \`save=${name}\`.`,
      );
    // `$PASSWORD` is reported despite its capitals, because a recorded walkthrough has it in place of a password.
    else if (expanded.has(name) && (/[a-z]/.test(name) || name === 'PASSWORD'))
      warn(message, `Write a value, or add \`save=${name}\` to the command that prints it.`);
  }
  for (const name of assignedHere) assigned.add(name);
}

/**
 * Returns the variables that a command assigns. It errs on the side of too many, e.g. by taking all words after `read`.
 */
function listAssignedVariables(text: string): ReadonlySet<string> {
  const assignmentTargets = text.match(/\b\w+(?=\+?=)/g) ?? [];
  const builtinCalls =
    text.match(/\b(?:for|select|getopts|read|readarray|mapfile|local|declare|printf -v)\b[^\n;]*/g) ?? [];
  return new Set([...assignmentTargets, ...builtinCalls.flatMap((words) => words.match(/(?<![$\w{])\w+/g) ?? [])]);
}
