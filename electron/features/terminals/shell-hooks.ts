import { formatShellLine } from '../../../shared/text/shell-line.ts';

/**
 * Environment variables that make bash write each command to its history file at once, with its time. Without them,
 * bash writes the file when it exits, and a killed node loses the history. See bash(1), HISTTIMEFORMAT and
 * PROMPT_COMMAND.
 */
export const historyEnvironment = { PROMPT_COMMAND: 'history -a', HISTTIMEFORMAT: '%T ' } as const;

/**
 * A mark is an escape sequence with which the shell reports a command's start, failure or end:
 * `ESC ] 7770 ; KIND ; STATUS ; PIPESTATUS ; TEXT BEL`. Terminals ignore an OSC with a number that they do not know.
 */
export const markStart = '\x1b]7770;';
export const markEnd = '\x07';

/** The file with a walkthrough's shared variables. It is in memory, so that no snapshot contains it. */
const valuesFile = '/dev/shm/quorate-values';

const mark = (kind: string, text = '') => `\\e]7770;${kind};$?;\${PIPESTATUS[*]};${text}\\a`;

/**
 * Defines the hooks, once in each shell.
 * - `lithist` makes the history store a multi-line command as it was typed.
 * - `__quorate_typed` prints the current command, without the characters that would end a mark early.
 * - `__quorate_failed` prints a `failed` mark directly to the terminal, even if the command's output is redirected.
 * - `__quorate_values` loads the shared variables, if their file belongs to this user.
 */
const setUpScript = [
  'shopt -s lithist',
  `__quorate_typed() { local line=$(HISTTIMEFORMAT= history 1); printf %s "\${line//[$'\\a\\e\\030\\032']/}"; }`,
  `__quorate_failed() { printf '\\e]7770;failed;%s;;\\a' "$1" 2>/dev/null >/dev/tty; }`,
  `__quorate_values() { if [ -O ${valuesFile} ]; then . ${valuesFile}; fi; }`,
  `PS0='${mark('start', '$(__quorate_typed)')}'`,
  `trap '__quorate_failed $? "$_"' ERR`,
].join('; ');

/**
 * Environment variables that make bash report its commands with marks, and load a walkthrough's shared variables. They
 * need nothing installed in the node, so they work with any image. See bash(1) of version 5.2:
 * - `PS0` is printed before each command, and `PROMPT_COMMAND` runs before each prompt.
 * - The `ERR` trap runs wherever `set -e` would end a script.
 * - The `DEBUG` trap loads the variables again after Enter, since they can arrive while the prompt waits.
 * Each trap passes the value of `$_` as its last argument, so that running the trap leaves `$_` unchanged.
 */
export const hookEnvironment = {
  ...historyEnvironment,
  PROMPT_COMMAND: [
    `printf '\\e]7770;prompt;%s;%s;\\a' $? "\${PIPESTATUS[*]}"`,
    historyEnvironment.PROMPT_COMMAND,
    `declare -F __quorate_values >/dev/null || { ${setUpScript}; }`,
    '__quorate_values',
    `trap '__quorate_last=$_; trap - DEBUG; __quorate_values "$__quorate_last"' DEBUG`,
  ].join('; '),
} as const;

/** The command that atomically replaces the file of shared variables with its standard input. */
export const writeValuesCommand = [
  'sh',
  '-c',
  'umask 077; mkdir -p "${1%/*}" && cat >"$1.$$" && mv "$1.$$" "$1"',
  'sh',
  valuesFile,
] as const;

/**
 * Formats assignments to shell variables, one after another. Values are always quoted, so they cannot inject code. Null
 * unsets a variable.
 */
export function formatShellAssignments(values: ReadonlyMap<string, string | null>): string {
  return [...values]
    .map(([name, value]) => (value === null ? `unset ${name}\n` : `${name}=${formatShellLine([value])}\n`))
    .join('');
}

/**
 * Builds the content of the file of shared variables. A shell applies each version only once, so that the user can
 * assign something else to a name.
 */
export function buildValuesScript(values: ReadonlyMap<string, string | null>, version: string): string {
  return `[ "\${__quorate_version-}" != ${version} ] || return 0\n__quorate_version=${version}\n${formatShellAssignments(values)}`;
}
