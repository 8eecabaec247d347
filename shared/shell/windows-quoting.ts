import type { Word } from './parse-line.ts';

// On Windows, `quorate` is a PowerShell script if npm has installed it, and a batch file if the desktop app has. A
// printed command must pass through either, and from PowerShell 5.1 as well as 7. The rules are those of about_Parsing
// and about_Quoting_Rules (PowerShell 5.1 and 7.5), and of `cmd /?`.

/** Whether cmd.exe may expand a part of the text as a variable, which it also does inside quotes. */
const hasCmdVariable = (text: string): boolean => /%\w+(?::[^%]*)?%/.test(text);

/**
 * Whether a program receives an argument from PowerShell unchanged. PowerShell 5.1 drops an empty argument, and escapes
 * neither a double quote nor a backslash before the closing quote. It only passes quotes on if the argument has a
 * space, so a batch file would interpret the operators in any other.
 */
export function canPowerShellPass(argument: string, mayBeBatchFile: boolean): boolean {
  if (argument === '' || argument === '--%' || argument.includes('"') || /\s.*\\$/s.test(argument)) return false;
  if (!mayBeBatchFile) return true;
  return !/[\r\n]/.test(argument) && !hasCmdVariable(argument) && (argument.includes(' ') || !/[&|<>^]/.test(argument));
}

/** Formats a text as a PowerShell string without expansions. PowerShell also takes typographic quotes for quotes. */
export const formatVerbatimString = (text: string): string => `'${text.replaceAll(/['‘’‚‛]/g, '$&$&')}'`;

/**
 * Formats a text as a PowerShell string. It prefers double quotes, with which the command also works in cmd.exe if the
 * shell was guessed wrongly.
 */
export const formatPowerShellString = (text: string): string =>
  /[$`"“”„]/.test(text) ? formatVerbatimString(text) : `"${text}"`;

/** Formats a word with substitutions as an expandable PowerShell string. Null if `formatCommand` returns null. */
export function formatExpandableString(
  word: Word,
  formatCommand: (argv: readonly string[]) => string | null,
): string | null {
  const parts = word.map((part) => {
    if (typeof part === 'string') return /[$`"“”„]/.test(part) ? null : part;
    const command = formatCommand(part.argv);
    // To find the end of a substitution in a string, PowerShell counts parentheses, even quoted ones.
    return command === null || /[()]/.test(command) ? null : `$(${command})`;
  });
  return parts.includes(null) ? null : `"${parts.join('')}"`;
}

/** Quotes one argument for PowerShell, if necessary. */
export function quoteForPowerShell(argument: string): string {
  const hasOnlyPlainCharacters = /^(?!@)[\p{L}\p{N}_./:=+@%\\…-]+$/u.test(argument);
  // PowerShell removes `--` from the arguments of a script, and splits an option at a dot or a colon.
  const isMisreadOption = argument === '--' || /^-.*[.:]/.test(argument);
  return hasOnlyPlainCharacters && !isMisreadOption ? argument : formatPowerShellString(argument);
}

/** Whether a text can stand between double quotes in cmd.exe, which has no escape for a quote or a line break there. */
export const canCmdQuote = (text: string): boolean => !/["\r\n]/.test(text) && !hasCmdVariable(text);

/**
 * Quotes one argument for cmd.exe, if necessary. Null if no quoting is safe.
 * @param isInLoop whether it is in the command of `for /f`, where an unquoted `=` or `,` becomes a space
 */
export function quoteForCmd(argument: string, isInLoop = false): string | null {
  if (!canCmdQuote(argument) || (isInLoop && /['%]/.test(argument))) return null;
  if (/^[\p{L}\p{N}_./:=,+@%\\…-]+$/u.test(argument) && !(isInLoop && /[=,]/.test(argument))) return argument;
  // Programs read a backslash before a quote as an escape.
  return `"${argument.replace(/\\+$/, '$&$&')}"`;
}
