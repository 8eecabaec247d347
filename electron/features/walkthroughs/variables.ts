/** Matches `$name` and `${name}` in a shell command, but not `\$name`, `$1` or `$(…)`. */
const variablePattern = /(?<!\\)\$(?:\{([A-Za-z_]\w*)\}|([A-Za-z_]\w*))/g;

/**
 * Matches a single word without shell metacharacters. It may be in double quotes, as OVSDB's tools print such words.
 */
const plainWordPattern = /^("?)[\w@%+=:,./-]+\1$/;

/** Returns the names of the shell variables that a command uses. */
export function listShellVariables(text: string): ReadonlySet<string> {
  return new Set([...text.matchAll(variablePattern)].flatMap(([, braced, plain]) => braced ?? plain ?? []));
}

/**
 * Substitutes the saved values of a walkthrough into a shell command.
 * - A plain word is inserted as it is.
 * - Any other value stays a variable, so that the shell expands it and never interprets it as a command.
 * - An unknown variable is left to the shell.
 */
export function substituteVariables(text: string, values: ReadonlyMap<string, string>): string {
  return replaceVariables(text, (name, reference, precedingText) => {
    const value = values.get(name);
    if (value === undefined) return reference;
    if (plainWordPattern.test(value)) return value;
    const quoting = getQuotingAtEnd(precedingText);
    // The shell expands nothing in a quoted here-document, so the value is inserted there. The exception is a value
    // that contains the delimiter, which could end the document.
    if (quoting.kind === 'document') return value.includes(quoting.delimiter) ? reference : value;
    return toExpandableReference(reference, quoting);
  });
}

/**
 * Rewrites a command for a shell in which these variables are set, so that they are expanded even within single quotes.
 */
export function makeVariablesExpandable(text: string, names: readonly string[]): string {
  return replaceVariables(text, (name, reference, precedingText) =>
    names.includes(name) ? toExpandableReference(reference, getQuotingAtEnd(precedingText)) : reference,
  );
}

/**
 * Returns a reference such as `$name` in a form that the shell expands. Single quotes are closed around it:
 * `'"$name"'`.
 */
const toExpandableReference = (reference: string, { kind }: Quoting) =>
  kind === 'single-quotes' ? `'"${reference}"'` : reference;

/** Replaces each variable by the result of `replacer`. `reference` is the variable as it is written, e.g. `$name`. */
function replaceVariables(
  text: string,
  replacer: (name: string, reference: string, precedingText: string) => string,
): string {
  return text.replaceAll(
    variablePattern,
    (reference, braced: string | undefined, plain: string | undefined, offset: number) =>
      replacer(braced ?? plain ?? '', reference, text.slice(0, offset)),
  );
}

/**
 * The quoting at a position in a command: the shell expands variables there, or the position is in single quotes, or in
 * a here-document with a quoted delimiter.
 */
type Quoting =
  | { readonly kind: 'expanded' | 'single-quotes' }
  | { readonly kind: 'document'; readonly delimiter: string };

/**
 * Matches the tokens that affect quoting. Its alternatives are, in order:
 * - an escaped character
 * - a single-quoted string, possibly unclosed
 * - a double-quoted string, possibly unclosed
 * - a comment
 * - `<<<`, so that it is not mistaken for a here-document
 * - the start of a here-document, e.g. `<<'EOF'`, whose groups are the quote and the delimiter
 * - a line end
 */
const quotingTokenPattern = /\\[^]|'[^']*'?|"(?:\\[^]|[^"\\])*"?|(?<!\S)#.*|<<<|<<-?[ \t]*(['"\\]?)([\w-]+)['"]?|\n/g;

/** Returns the quoting at the end of the first part of a command. */
function getQuotingAtEnd(text: string): Quoting {
  const tokens = new RegExp(quotingTokenPattern);
  let pendingHereDocument: { readonly delimiter: string; readonly isQuoted: boolean } | null = null;
  for (let match = tokens.exec(text); match !== null; match = tokens.exec(text)) {
    const [token, quote, delimiter] = match;
    const isUnclosedSingleQuote = /^'[^']*$/.test(token);
    if (isUnclosedSingleQuote) return { kind: 'single-quotes' };
    const startsHereDocument = delimiter !== undefined;
    if (startsHereDocument) pendingHereDocument = { delimiter, isQuoted: quote !== '' };
    if (pendingHereDocument === null || token !== '\n') continue;
    // The here-document begins after this line. Skip it if it ends within the text.
    const delimiterLine = new RegExp(`^\t*${pendingHereDocument.delimiter}\n`, 'm').exec(text.slice(tokens.lastIndex));
    if (delimiterLine === null)
      return pendingHereDocument.isQuoted
        ? { kind: 'document', delimiter: pendingHereDocument.delimiter }
        : { kind: 'expanded' };
    tokens.lastIndex += delimiterLine.index + delimiterLine[0].length;
    pendingHereDocument = null;
  }
  return { kind: 'expanded' };
}
