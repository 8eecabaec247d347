import { formatShellLine } from '../../../shared/text/shell-line.ts';

/**
 * Environment variables that make bash write each command to its history file at once, with its time. Otherwise bash
 * only writes the file when it exits, and a killed node loses the history. See bash(1), HISTTIMEFORMAT and
 * PROMPT_COMMAND.
 */
export const historyEnvironment = { PROMPT_COMMAND: 'history -a', HISTTIMEFORMAT: '%T ' } as const;

/**
 * A mark is an escape sequence with which the shell reports on a command:
 * `ESC ] 7770 ; KIND ; STATUS ; PIPESTATUS ; TEXT BEL`. KIND is `start`, `failed`, or `prompt` for the command's end.
 * Terminals ignore such a sequence (an OSC) if they do not know its number.
 */
export const markStart = '\x1b]7770;';
export const markEnd = '\x07';

/**
 * The file with the variables that a walkthrough shares with all shells. It is in memory, so that no snapshot contains
 * it.
 */
const sharedVariablesFile = '/dev/shm/quorate-values';

const formatMark = (kind: string, text = '') => `\\e]7770;${kind};$?;\${PIPESTATUS[*]};${text}\\a`;

/**
 * Defines the hooks. Each shell runs it once.
 * - `lithist` makes the history store a multi-line command as it was typed.
 * - `__quorate_typed` prints the current command, without the characters that would end a mark early.
 * - `__quorate_failed` prints a `failed` mark directly to the terminal, even if the command's output is redirected.
 * - `__quorate_values` loads the shared variables, if their file belongs to this user.
 * - `PS0`, which bash prints before each command, holds the `start` mark.
 * - The `ERR` trap runs wherever `set -e` would end a script. Its last argument is `$_`, so that `$_` stays unchanged.
 */
const defineHooksScript = [
  'shopt -s lithist',
  `__quorate_typed() { local line=$(HISTTIMEFORMAT= history 1); printf %s "\${line//[$'\\a\\e\\030\\032']/}"; }`,
  `__quorate_failed() { printf '\\e]7770;failed;%s;;\\a' "$1" 2>/dev/null >/dev/tty; }`,
  `__quorate_values() { if [ -O ${sharedVariablesFile} ]; then . ${sharedVariablesFile}; fi; }`,
  `PS0='${formatMark('start', '$(__quorate_typed)')}'`,
  `trap '__quorate_failed $? "$_"' ERR`,
].join('; ');

/**
 * Environment variables that make bash report its commands with marks, and load a walkthrough's shared variables. They
 * need nothing installed in the node, so they work with any image. `PROMPT_COMMAND` runs before each prompt (bash(1),
 * version 5.2).
 */
export const hookEnvironment = {
  ...historyEnvironment,
  PROMPT_COMMAND: [
    `printf '\\e]7770;prompt;%s;%s;\\a' $? "\${PIPESTATUS[*]}"`,
    historyEnvironment.PROMPT_COMMAND,
    // Define the hooks, unless this shell already has them.
    `declare -F __quorate_values >/dev/null || { ${defineHooksScript}; }`,
    '__quorate_values',
    // Load the variables once more after Enter, since they can arrive while the prompt waits. This trap removes itself,
    // and leaves `$_` unchanged.
    `trap '__quorate_last=$_; trap - DEBUG; __quorate_values "$__quorate_last"' DEBUG`,
  ].join('; '),
} as const;

/** The command that atomically replaces the file of shared variables with its standard input. */
export const writeSharedVariablesCommand = [
  'sh',
  '-c',
  'umask 077; mkdir -p "${1%/*}" && cat >"$1.$$" && mv "$1.$$" "$1"',
  'sh',
  sharedVariablesFile,
] as const;

/**
 * Formats assignments to shell variables, one after another. Values are always quoted, so they cannot inject code. Null
 * unsets a variable.
 */
export function formatShellAssignments(variables: ReadonlyMap<string, string | null>): string {
  return [...variables]
    .map(([name, value]) => (value === null ? `unset ${name}\n` : `${name}=${formatShellLine([value])}\n`))
    .join('');
}

/**
 * Builds the content of the file of shared variables. A shell applies each version only once, so that it does not
 * overwrite the user's own assignments at every prompt.
 */
export function buildSharedVariablesScript(variables: ReadonlyMap<string, string | null>, version: string): string {
  return `[ "\${__quorate_version-}" != ${version} ] || return 0\n__quorate_version=${version}\n${formatShellAssignments(variables)}`;
}
