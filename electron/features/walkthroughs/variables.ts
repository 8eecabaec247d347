/** `$name` and `${name}` in a shell command, but not `\$name`, `$1` or `$(…)`. */
const variable = /(?<!\\)\$(?:\{([A-Za-z_]\w*)\}|([A-Za-z_]\w*))/g;

/** One word in which no character means anything to a shell. OVSDB's tools print such words in double quotes. */
const plainWord = /^("?)[\w@%+=:,./-]+\1$/;

/** Names of the variables that a command uses. */
export function variablesIn(text: string): ReadonlySet<string> {
  return new Set([...text.matchAll(variable)].flatMap(([, braced, plain]) => braced ?? plain ?? []));
}

/**
 * Fills in the values that are plain words. Every other value stays a variable for the shell, which never reads it as a
 * command. Unknown variables are left to the shell, too.
 */
export function fillIn(text: string, values: ReadonlyMap<string, string>): string {
  return replace(text, (name, whole, before) => {
    const value = values.get(name);
    if (value === undefined) return whole;
    if (plainWord.test(value)) return value;
    const place = placeAfter(before);
    // The shell expands nothing in such a document, and it is only text as long as no line ends it.
    if (place.kind === 'document') return value.includes(place.end) ? whole : value;
    return asVariable(whole, place);
  });
}

/** The command as it has to be typed in a shell that has these variables. */
export function withVariables(text: string, names: readonly string[]): string {
  return replace(text, (name, whole, before) => (names.includes(name) ? asVariable(whole, placeAfter(before)) : whole));
}

const asVariable = (whole: string, { kind }: Quoting) => (kind === 'single-quotes' ? `'"${whole}"'` : whole);

function replace(text: string, by: (name: string, whole: string, before: string) => string): string {
  return text.replaceAll(variable, (whole, braced: string | undefined, plain: string | undefined, at: number) =>
    by(braced ?? plain ?? '', whole, text.slice(0, at)),
  );
}

/** `document`: a here-document whose delimiter is quoted. */
type Quoting = { readonly kind: 'expanded' | 'single-quotes' } | { readonly kind: 'document'; readonly end: string };

/**
 * Escaped characters, quoted texts, comments, `<<<`, the start of a here-document, and line ends. See bash(1), QUOTING.
 */
const part = /\\[^]|'[^']*'?|"(?:\\[^]|[^"\\])*"?|(?<!\S)#.*|<<<|<<-?[ \t]*(['"\\]?)([\w-]+)['"]?|\n/g;

/** Where the shell is at the end of this beginning of a command. */
function placeAfter(text: string): Quoting {
  const parts = new RegExp(part);
  let document: { readonly end: string; readonly isQuoted: boolean } | null = null;
  for (let found = parts.exec(text); found !== null; found = parts.exec(text)) {
    const [whole, quote, end] = found;
    if (/^'[^']*$/.test(whole)) return { kind: 'single-quotes' };
    if (end !== undefined) document = { end, isQuoted: quote !== '' };
    if (whole !== '\n' || document === null) continue;
    const last = new RegExp(`^\t*${document.end}\n`, 'm').exec(text.slice(parts.lastIndex));
    if (last === null) return document.isQuoted ? { kind: 'document', end: document.end } : { kind: 'expanded' };
    parts.lastIndex += last.index + last[0].length;
    document = null;
  }
  return { kind: 'expanded' };
}
