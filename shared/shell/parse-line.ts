/** A command substitution, `$(…)`, of one simple command. */
export interface Substitution {
  readonly argv: readonly string[];
}

/** One word of a command line, without its quotes: literal texts, and the substitutions between them. */
export type Word = readonly (string | Substitution)[];

/** A word of a command line, or an operator. */
export type Token = Word | '&&' | '|' | '>' | '>>';

/**
 * The pieces of a line, in the order of the groups: blanks, an operator, a substitution, a single-quoted text, a
 * double-quoted text, and unquoted text. The only unquoted escape is `\'`, so a Windows path never loses a backslash.
 */
const piecePattern =
  /( +)|(?<= )(&&|\||>>?)(?= )|\$\(((?:'[^']*'|[^'"()])*)\)|'([^']*)'|"((?:\\.|\$\((?:'[^']*'|[^'"()])*\)|[^"\\$`])*)"|([^\s'"\\$`;&|<>(){}[\]*?~#!]+|\\')/gsy;

/**
 * Splits a POSIX command line into words and operators (POSIX.1-2024, Shell Command Language, 2.2 and 2.3). Returns
 * null if the line has any other syntax than {@link Token} can express, such as a variable, a pattern or a list.
 */
export function parseShellLine(line: string): readonly Token[] | null {
  const tokens: Token[] = [];
  let word: (string | Substitution)[] | null = null;
  let parsedLength = 0;
  for (const [piece, blanks, operator, inner, singleQuoted, doubleQuoted, unquoted] of line.matchAll(piecePattern)) {
    parsedLength += piece.length;
    if (blanks !== undefined) word = null;
    else if (operator !== undefined) tokens.push(operator as Exclude<Token, Word>);
    else {
      const parts =
        doubleQuoted === undefined
          ? [inner === undefined ? (singleQuoted ?? unquoted?.replace('\\', '') ?? '') : parseSubstitution(inner)]
          : parseDoubleQuoted(doubleQuoted);
      if (word === null) tokens.push((word = []));
      for (const part of parts) {
        if (part === null) return null;
        word.push(part);
      }
    }
  }
  return parsedLength === line.length ? tokens : null;
}

function parseDoubleQuoted(text: string): readonly (string | Substitution | null)[] {
  return [...text.matchAll(/\\(.)|\$\(((?:'[^']*'|[^'"()])*)\)|[^\\$]+/gs)].map(([piece, escaped, inner]) => {
    if (inner !== undefined) return parseSubstitution(inner);
    if (escaped === '\n') return '';
    // A backslash before any other character stays.
    return escaped !== undefined && '"\\$`'.includes(escaped) ? escaped : piece;
  });
}

function parseSubstitution(command: string): Substitution | null {
  const argv = parseArguments(command);
  return argv === null || argv.length === 0 ? null : { argv };
}

/** Returns the text of a word. Null for an operator, and for a word with a substitution. */
export const getLiteralText = (token: Token): string | null =>
  typeof token !== 'string' && token.every((part) => typeof part === 'string') ? token.join('') : null;

/** The inverse of `formatShellLine`. Returns null unless the line is one simple command without substitutions. */
export function parseArguments(line: string): readonly string[] | null {
  const argv = parseShellLine(line)?.map(getLiteralText);
  return argv?.every((argument) => argument !== null) === true ? argv : null;
}
