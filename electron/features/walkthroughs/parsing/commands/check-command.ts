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
  const { maskedText, missingSyntax, expandedVariables } = scanShell(text);
  if (context.removedNodes.has(node)) warn(`An earlier command removes ${node}.`);
  if (missingSyntax !== null) warn(`This command lacks ${missingSyntax}.`);
  if (hasSpaceAfterContinuation(text, maskedText))
    warn('A space after `\\` keeps this command from continuing in the next line.', 'Remove the space.');
  // `> ls` and `$ls` are probably meant as a prompt and a command. `> ./file` is a real redirection.
  const [, promptSign, textAfterSign = ''] = /^(> |\$(?=[a-z]))(.*)/.exec(text) ?? [];
  if (promptSign !== undefined && !textAfterSign.startsWith('.') && looksLikeCommand(textAfterSign, context))
    warn(`\`${promptSign.trim()}\` is not read as a prompt here.`, 'If it is one, write `$` and a space.');
  checkVariables(text, expandedVariables, context, reportError, warn);
}

/**
 * Whether a backslash that is meant to continue a line is followed by spaces. Such a backslash comes after whitespace
 * that is not quoted.
 * @param maskedText `text` with `_` in place of all that is quoted or escaped, including the backslash itself, and with
 *   spaces in place of comments
 */
function hasSpaceAfterContinuation(text: string, maskedText: string): boolean {
  return [...text.matchAll(/\\[ \t]+$/gm)].some(
    ({ index }) => maskedText[index] === '_' && /\s/.test(maskedText[index - 1] ?? ''),
  );
}

/** Matches the variables that a shell sets itself. */
const builtinVariablePattern =
  /^(?:_|PWD|OLDPWD|HOME|PATH|USER|HOSTNAME|SHELL|RANDOM|SECONDS|REPLY|IFS|E?UID|PPID|BASH\w*)$/;

/**
 * Reports variables that would be empty when the command runs, and records the variables that the command assigns. A
 * variable has a value in these cases:
 * - An earlier command saved its output under that name (`save=NAME`).
 * - This command assigns it. An assignment in an earlier command does not count, since that can run in another shell.
 * - It stands for a node, as defined under `find` in the front matter.
 * - It is predefined.
 *
 * For any other variable, the first of these applies:
 * 1. A name that resembles a saved one is an error, as a typo.
 * 2. A variable that the shell does not expand is ignored.
 * 3. One that an earlier command assigns gets a warning that says so.
 * 4. The others get a warning, unless they may come from the node's environment.
 * @param expandedVariables the variables that the shell would expand, e.g. not those in single quotes
 */
function checkVariables(
  text: string,
  expandedVariables: ReadonlySet<string>,
  context: ParseContext,
  reportError: ReportProblem,
  warn: ReportProblem,
): void {
  const { savedVariables, assignedShellVariables, nodes: nodeReferences } = context;
  const assignedHere = listAssignedVariables(text);
  for (const name of listShellVariables(text)) {
    const isNodeVariable = nodeReferences.includes(`$${name}`);
    const isPredefined = name === 'lab' || builtinVariablePattern.test(name);
    if (savedVariables.has(name) || assignedHere.has(name) || isNodeVariable || isPredefined) continue;
    // Do not assume a typo in a short name, because any two short names are similar.
    const suggestion =
      name.length > 2 && !assignedShellVariables.has(name) ? didYouMean(name, [...savedVariables]) : null;
    const message = `No earlier command saves $${name}.`;
    // A name in capitals can come from the node's environment, e.g. `$PGDATA`. `$PASSWORD` is an exception, because
    // a recorded walkthrough has it in place of a password.
    const mayComeFromEnvironment = !/[a-z]/.test(name) && name !== 'PASSWORD';
    if (suggestion !== null) reportError(message, `Did you mean $${suggestion}?`);
    else if (!expandedVariables.has(name)) continue;
    else if (assignedShellVariables.has(name))
      warn(
        `$${name} is set by another command, which can run in another shell.`,
        `Put both in one fence, or print the value in one with \`save=${name}\`.`,
      );
    else if (!mayComeFromEnvironment)
      warn(message, `Write a value, or add \`save=${name}\` to the command that prints it.`);
  }
  for (const name of assignedHere) assignedShellVariables.add(name);
}

/**
 * Returns the variables that a command assigns. It errs on the side of too many, e.g. by taking all words after `read`.
 */
function listAssignedVariables(text: string): ReadonlySet<string> {
  const assignmentTargets = text.match(/\b\w+(?=\+?=)/g) ?? [];
  const builtinCalls =
    text.match(/\b(?:for|select|getopts|read|readarray|mapfile|local|declare|printf -v)\b[^\n;]*/g) ?? [];
  const wordsWithoutDollar = builtinCalls.flatMap((call) => call.match(/(?<![$\w{])\w+/g) ?? []);
  return new Set([...assignmentTargets, ...wordsWithoutDollar]);
}
