/** Matches `$name` and `${name}` in a shell command, but not `\$name`, `$1` or `$(…)`. */
const variablePattern = /(?<!\\)\$(?:\{([A-Za-z_]\w*)\}|([A-Za-z_]\w*))/g;

/**
 * Matches a single word without shell metacharacters. It may be in double quotes, as OVSDB's tools print such words.
 */
const plainWord = /^("?)[\w@%+=:,./-]+\1$/;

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
  return replaceVariables(text, (name, reference, before) => {
    const value = values.get(name);
    if (value === undefined) return reference;
    if (plainWord.test(value)) return value;
    const quoting = getQuotingAtEnd(before);
    // The shell expands nothing in a quoted here-document, so the value has to be inserted there. A value that contains
    // the delimiter is not inserted, because it could end the document.
    if (quoting.kind === 'document') return value.includes(quoting.end) ? reference : value;
    return asVariable(reference, quoting);
  });
}

/**
 * Rewrites a command for a shell in which these variables are set, so that they are expanded even within single quotes.
 */
export function makeVariablesExpandable(text: string, names: readonly string[]): string {
  return replaceVariables(text, (name, reference, before) =>
    names.includes(name) ? asVariable(reference, getQuotingAtEnd(before)) : reference,
  );
}

/**
 * Returns a reference such as `$name` in a form that the shell expands. Single quotes are closed around it:
 * `'"$name"'`.
 */
const asVariable = (reference: string, { kind }: Quoting) =>
  kind === 'single-quotes' ? `'"${reference}"'` : reference;

/**
 * Replaces each variable by the result of `replacer`, which gets its name, its text (`$name`), and the command before
 * it.
 */
function replaceVariables(text: string, replacer: (name: string, reference: string, before: string) => string): string {
  return text.replaceAll(
    variablePattern,
    (reference, braced: string | undefined, plain: string | undefined, at: number) =>
      replacer(braced ?? plain ?? '', reference, text.slice(0, at)),
  );
}

/** The quoting context at a position in a command. `document` is a here-document with a quoted delimiter, `end`. */
type Quoting = { readonly kind: 'expanded' | 'single-quotes' } | { readonly kind: 'document'; readonly end: string };

/**
 * Matches the tokens that affect quoting. Its alternatives are, in order: an escaped character (`\x`), a single-quoted
 * string, a double-quoted string (both possibly unclosed), a comment, `<<<`, the start of a here-document (`<<'EOF'`),
 * and a line end. See bash(1), QUOTING.
 */
const quotingToken = /\\[^]|'[^']*'?|"(?:\\[^]|[^"\\])*"?|(?<!\S)#.*|<<<|<<-?[ \t]*(['"\\]?)([\w-]+)['"]?|\n/g;

/** Returns the quoting context at the end of `text`, which is the beginning of a command. */
function getQuotingAtEnd(text: string): Quoting {
  const tokens = new RegExp(quotingToken);
  let pendingDocument: { readonly end: string; readonly isQuoted: boolean } | null = null;
  for (let match = tokens.exec(text); match !== null; match = tokens.exec(text)) {
    // `quote` and `end` are only set for the start of a here-document, e.g. `'` and `EOF` for `<<'EOF'`.
    const [token, quote, end] = match;
    const isUnclosedSingleQuote = /^'[^']*$/.test(token);
    if (isUnclosedSingleQuote) return { kind: 'single-quotes' };
    if (end !== undefined) pendingDocument = { end, isQuoted: quote !== '' };
    if (token !== '\n' || pendingDocument === null) continue;
    // The here-document begins after this line. Skip it if it ends within the text.
    const delimiterLine = new RegExp(`^\t*${pendingDocument.end}\n`, 'm').exec(text.slice(tokens.lastIndex));
    if (delimiterLine === null)
      return pendingDocument.isQuoted ? { kind: 'document', end: pendingDocument.end } : { kind: 'expanded' };
    tokens.lastIndex += delimiterLine.index + delimiterLine[0].length;
    pendingDocument = null;
  }
  return { kind: 'expanded' };
}
