import { getLiteralText, parseShellLine, type Substitution, type Token, type Word } from './parse-line.ts';
import type { UserShell } from './user-shell.ts';
import {
  canCmdQuote,
  canPowerShellPass,
  formatExpandableString,
  formatPowerShellString,
  quoteForCmd,
  quoteForPowerShell,
} from './windows-quoting.ts';

/** The syntax of a shell. A function returns null if the shell cannot express its input safely. */
interface Dialect {
  /** Formats a command, which can have pipes and redirections. */
  formatCommand(tokens: readonly Token[]): string | null;
  setVariable(name: string, value: Word): string | null;
  unsetVariables(names: readonly string[]): string;
  /** The text between two commands that both run. */
  readonly separator: string;
  /** Joins two commands so that the second only runs if the first has succeeded. */
  chain(first: string, second: string): string;
}

/**
 * Translates a POSIX command line for the user's shell, so that each program receives the same arguments. It knows
 * quotes, `&&`, `|`, `>`, `$(…)`, `export`, `unset` and `NAME=value COMMAND`. Returns null for any other syntax, and if
 * the shell cannot pass an argument safely.
 */
export function translateCommandLine(line: string, shell: UserShell): string | null {
  if (shell === 'posix') return line;
  const tokens = parseShellLine(line);
  if (tokens === null) return null;
  return shell === 'cmd' ? translateForCmd(tokens) : translateChain(tokens, createPowerShellDialect(shell));
}

const joinAll = (parts: readonly (string | null)[], separator: string): string | null =>
  parts.includes(null) ? null : parts.join(separator);

function translateChain(tokens: readonly Token[], dialect: Dialect): string | null {
  const operatorIndex = tokens.indexOf('&&');
  if (operatorIndex < 0) return translateCommand(tokens, dialect);
  // Only a plain command can be first, because the translation of any other does not keep its exit code.
  const [firstToken = '&&'] = tokens;
  if (parseAssignment(firstToken) !== null || ['export', 'unset'].includes(getLiteralText(firstToken) ?? ''))
    return null;
  const first = dialect.formatCommand(tokens.slice(0, operatorIndex));
  const rest = translateChain(tokens.slice(operatorIndex + 1), dialect);
  return first === null || rest === null ? null : dialect.chain(first, rest);
}

function translateCommand(tokens: readonly Token[], dialect: Dialect): string | null {
  const [firstToken, ...args] = tokens;
  if (firstToken === undefined) return null;
  const setVariable = (token: Token) => {
    const assignment = parseAssignment(token);
    return assignment && dialect.setVariable(assignment.name, assignment.value);
  };
  const program = getLiteralText(firstToken);
  if (program === 'export') return joinAll(args.map(setVariable), dialect.separator);
  if (program === 'unset') {
    const names = args.map((token) => getLiteralText(token) ?? '');
    return names.length > 0 && names.every((name) => /^\w+$/.test(name)) ? dialect.unsetVariables(names) : null;
  }
  const assignment = parseAssignment(firstToken);
  if (assignment === null) return dialect.formatCommand(tokens);
  // Neither shell can set a variable for one command only, and a password must not stay in the session.
  return joinAll(
    [setVariable(firstToken), translateCommand(args, dialect), dialect.unsetVariables([assignment.name])],
    dialect.separator,
  );
}

function parseAssignment(token: Token): { readonly name: string; readonly value: Word } | null {
  if (typeof token === 'string') return null;
  const [firstPart, ...otherParts] = token;
  const [, name, text = ''] = (typeof firstPart === 'string' && /^([A-Za-z_]\w*)=(.*)$/s.exec(firstPart)) || [];
  return name === undefined ? null : { name, value: [text, ...otherParts] };
}

function createPowerShellDialect(shell: 'powershell' | 'pwsh'): Dialect {
  const isOnWindows = shell === 'powershell';
  const formatArgv = (argv: readonly string[]) => formatCommand(argv.map((argument) => [argument]));
  function formatCommand(tokens: readonly Token[]): string | null {
    // PowerShell 5.1 decodes what passes through a pipe, and writes files in UTF-16. cmd.exe keeps the bytes.
    if (isOnWindows && tokens.some((token) => typeof token === 'string')) {
      const cmdLine = cmdDialect.formatCommand(tokens);
      return cmdLine === null || cmdLine.includes('"') ? null : `cmd /c "${cmdLine}"`;
    }
    const mayBeBatchFile = isOnWindows && getLiteralText(tokens[0] ?? []) === 'quorate';
    const words = tokens.map((token, index) => {
      if (typeof token === 'string') return token;
      const text = getLiteralText(token);
      if (text === null) return formatExpandableString(token, formatArgv);
      if (!canPowerShellPass(text, mayBeBatchFile)) return null;
      const quoted = quoteForPowerShell(text);
      if (index > 0) return quoted;
      // In PowerShell 5.1, `curl` is an alias of Invoke-WebRequest.
      if (isOnWindows && text === 'curl') return 'curl.exe';
      return quoted === text ? text : `& ${quoted}`;
    });
    return joinAll(words, ' ');
  }
  return {
    formatCommand,
    setVariable: (name, value) => {
      const text = getLiteralText(value);
      const string = text === null ? formatExpandableString(value, formatArgv) : formatPowerShellString(text);
      return string && `$env:${name} = ${string}`;
    },
    unsetVariables: (names) => `${names.map((name) => `$env:${name} = `).join('')}$null`,
    separator: '; ',
    // PowerShell 5.1 has no `&&`.
    chain: (first, second) => `${first}; if ($?) { ${second} }`,
  };
}

/** The variable of the `for /f` loop that holds the output of a substitution. */
const loopVariable = '%v';

/** Returns the text of a word, with {@link loopVariable} in place of a substitution. */
const withLoopVariable = (word: Word): string =>
  word.map((part) => (typeof part === 'string' ? part : loopVariable)).join('');

const cmdDialect: Dialect = {
  formatCommand: (tokens) =>
    joinAll(
      tokens.map((token) => {
        if (typeof token === 'string') return token;
        const text = getLiteralText(token);
        if (text !== null) return quoteForCmd(text);
        return canCmdQuote(withLoopVariable(token)) ? `"${withLoopVariable(token)}"` : null;
      }),
      ' ',
    ),
  setVariable: (name, value) =>
    canCmdQuote(withLoopVariable(value)) ? `set "${name}=${withLoopVariable(value)}"` : null,
  unsetVariables: (names) => names.map((name) => `set "${name}="`).join(' & '),
  separator: ' & ',
  chain: (first, second) => `${first} && ${second.includes(' & ') ? `(${second})` : second}`,
};

/** cmd.exe has no command substitution, but `for /f` runs the rest of the line with the output of one command. */
function translateForCmd(tokens: readonly Token[]): string | null {
  const parts = tokens.flatMap((token) => (typeof token === 'string' ? [] : token));
  const [substitution, ...others] = parts.filter((part): part is Substitution => typeof part !== 'string');
  const body = translateChain(tokens, cmdDialect);
  if (substitution === undefined || body === null) return body;
  const hasPercentSign = parts.some((part) => typeof part === 'string' && part.includes('%'));
  // The loop would run its command before the commands that precede it in a chain.
  if (others.length > 0 || hasPercentSign || tokens.includes('&&')) return null;
  const command = joinAll(
    substitution.argv.map((argument) => quoteForCmd(argument, /* isInLoop */ true)),
    ' ',
  );
  return command && `for /f "delims=" ${loopVariable} in ('${command}') do @${body}`;
}
