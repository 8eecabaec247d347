import { shellLine } from '../../../shared/text/shell-line.ts';

/**
 * Variables that let a shell write each command to its history at once, with its time. Without them, bash writes it
 * when it ends, and a killed node loses it. See bash(1), HISTTIMEFORMAT and PROMPT_COMMAND.
 */
export const historyEnvironment = { PROMPT_COMMAND: 'history -a', HISTTIMEFORMAT: '%T ' } as const;

/**
 * Marks are `ESC ] 7770 ; KIND ; STATUS ; PIPESTATUS ; TEXT BEL`. Terminals ignore an OSC with a number that they do
 * not know.
 */
export const markStart = '\x1b]7770;';
export const markEnd = '\x07';

/** In memory, so that no snapshot has it. */
const valuesFile = '/dev/shm/quorate-values';

const mark = (kind: string, text = '') => `\\e]7770;${kind};$?;\${PIPESTATUS[*]};${text}\\a`;

/** Runs once in each shell. With `lithist`, the history has a command of several lines as it was typed. */
const setUp = [
  'shopt -s lithist',
  `__quorate_typed() { local line=$(HISTTIMEFORMAT= history 1); printf %s "\${line//[$'\\a\\e\\030\\032']/}"; }`,
  `__quorate_failed() { printf '\\e]7770;failed;%s;;\\a' "$1" 2>/dev/null >/dev/tty; }`,
  `__quorate_values() { if [ -O ${valuesFile} ]; then . ${valuesFile}; fi; }`,
  `PS0='${mark('start', '$(__quorate_typed)')}'`,
  `trap '__quorate_failed $? "$_"' ERR`,
].join('; ');

/**
 * Variables with which bash reports its commands, and takes the values of a walkthrough. They need nothing in the node,
 * so they work in labs with any image. See bash(1) of version 5.2: `PS0` is printed before each command,
 * `PROMPT_COMMAND` runs before each prompt, and the `ERR` trap runs where `set -e` would end a script. The `DEBUG` trap
 * reads the values after Enter, since they can arrive while the prompt waits. Both traps end with `"$_"`, which keeps
 * that variable as it was.
 */
export const hookEnvironment = {
  ...historyEnvironment,
  PROMPT_COMMAND: [
    `printf '\\e]7770;prompt;%s;%s;\\a' $? "\${PIPESTATUS[*]}"`,
    historyEnvironment.PROMPT_COMMAND,
    `declare -F __quorate_values >/dev/null || { ${setUp}; }`,
    '__quorate_values',
    `trap '__quorate_last=$_; trap - DEBUG; __quorate_values "$__quorate_last"' DEBUG`,
  ].join('; '),
} as const;

/** Replaces the file of values with its standard input, in one step. */
export const writeValues = [
  'sh',
  '-c',
  'umask 077; mkdir -p "${1%/*}" && cat >"$1.$$" && mv "$1.$$" "$1"',
  'sh',
  valuesFile,
] as const;

/**
 * Assignments of values to shell variables, on one or more lines. A value is only ever quoted text in them. Null unsets
 * a variable.
 */
export function assignments(values: ReadonlyMap<string, string | null>): string {
  return [...values]
    .map(([name, value]) => (value === null ? `unset ${name}\n` : `${name}=${shellLine([value])}\n`))
    .join('');
}

/** The file of values. A shell takes each version once, so that the user can assign something else to a name. */
export function valuesScript(values: ReadonlyMap<string, string | null>, version: string): string {
  return `[ "\${__quorate_version-}" != ${version} ] || return 0\n__quorate_version=${version}\n${assignments(values)}`;
}
