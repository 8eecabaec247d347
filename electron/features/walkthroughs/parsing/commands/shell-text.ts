/** The result of scanning a shell command, which tells its syntax from the text that it only passes on. */
export interface ShellScan {
  /**
   * The command with everything that is quoted, escaped or in a here-document replaced by `_`, and comments by spaces.
   * It has the same length as the command.
   */
  readonly maskedText: string;
  /** The closing quote or here-document delimiter that is missing at the end, or null. */
  readonly open: string | null;
  /** What a shell would still wait for, e.g. `its closing "`, or null if the command is complete. */
  readonly missingSyntax: string | null;
  /** The names of the variables that the shell expands, outside here-documents. */
  readonly expandedVariables: ReadonlySet<string>;
}

/** Matches `${name}` or `$name` at `lastIndex`. */
const variablePattern = /\$(?:\{([A-Za-z_]\w*)\}|([A-Za-z_]\w*))/y;
/** Matches `<<EOF`, `<<-EOF`, `<<'EOF'` or `<<"EOF"` at `lastIndex`. One of the groups is the delimiter. */
const hereDocumentPattern = /<<-?[ \t]*(?:'([^'\n]+)'|"([^"\n]+)"|\\?([A-Za-z_][\w.-]*))/y;

/**
 * Scans a shell command by bash's rules for quoting and here-documents (Bash Reference Manual 5.2, sections 3.1.2 and
 * 3.6.6). It builds `maskedText` from left to right, so the length of `maskedText` is also the position in the text.
 * Each round of the loop handles one of five cases: an escape, a character in quotes, a comment, a line of a
 * here-document, or ordinary syntax.
 */
export function scanShell(text: string): ShellScan {
  let bare = '';
  /** The stack of open constructs: `'`, `"`, `$'`, and `(` for a `$(` within double quotes. */
  const open: string[] = [];
  /** The delimiters of the here-documents that have been announced, e.g. by `<<EOF`, but have not ended. */
  const pendingDelimiters: string[] = [];
  const expanded = new Set<string>();
  const maskUntil = (end: number, mask = '_') => {
    bare += text.slice(bare.length, end).replaceAll(/[^\n]/g, mask);
  };
  const lineEnd = (from: number) => (text.includes('\n', from) ? text.indexOf('\n', from) : text.length);
  while (bare.length < text.length) {
    const at = bare.length;
    const [character, innermost] = [text.charAt(at), open.at(-1)];
    variablePattern.lastIndex = at;
    const isInSingleQuotes = innermost?.endsWith("'") === true;
    const variableMatch = character === '$' && !isInSingleQuotes ? variablePattern.exec(text) : null;
    if (variableMatch !== null) expanded.add(variableMatch[1] ?? variableMatch[2] ?? '');
    const isEscape = character === '\\' && innermost !== "'";
    const isInQuotes = innermost === "'" || innermost === "$'" || innermost === '"';
    const beginsComment = character === '#' && /^[\s;]?$/.test(text.charAt(at - 1));
    if (isEscape) maskUntil(at + 2);
    else if (isInQuotes) {
      if (character === innermost.at(-1)) open.pop();
      else if (innermost === '"' && character === '(' && text[at - 1] === '$') open.push('(');
      maskUntil(at + 1);
    } else if (beginsComment) maskUntil(lineEnd(at), ' ');
    else if (character === '\n' && pendingDelimiters.length > 0) {
      // The next line belongs to a here-document.
      bare += character;
      const end = lineEnd(at + 1);
      // The delimiter only ends the here-document if no space precedes or follows it.
      if (text.slice(at + 1, end).replace(/^\t+/, '') === pendingDelimiters[0]) pendingDelimiters.shift();
      maskUntil(end);
    } else {
      // Ordinary syntax, which can open a here-document or a quote, or nest within `$(`.
      hereDocumentPattern.lastIndex = at;
      const mayBeginHereDocument = character === '<' && text[at - 1] !== '<' && !isInArithmetic(bare);
      const hereDocumentMatch = mayBeginHereDocument ? hereDocumentPattern.exec(text) : null;
      if (hereDocumentMatch !== null)
        pendingDelimiters.push(hereDocumentMatch[1] ?? hereDocumentMatch[2] ?? hereDocumentMatch[3] ?? '');
      if (character === "'" || character === '"')
        open.push(character === "'" && text[at - 1] === '$' ? "$'" : character);
      else if (character === '(' && innermost === '(') open.push('(');
      else if (character === ')') open.pop();
      bare += character;
    }
  }
  // The closing character of a quote is the last character of its opening, e.g. `'` for `$'`.
  const closingQuote = open.findLast((opening) => opening !== '(')?.at(-1);
  const missingDelimiter = pendingDelimiters[0] ?? closingQuote ?? null;
  const closing = missingDelimiter ?? findMissingKeyword(bare);
  // The command ends in `|`, `&&` or a backslash.
  const isContinued = /(?:\||&&)\s*$/.test(bare) || (/(?<!\\)\\$/.test(text) && bare.endsWith('_'));
  let missing: string | null = null;
  if (closing !== null) missing = `its closing ${closing}`;
  else if (isContinued) missing = 'its next line';
  return { maskedText: bare, open: missingDelimiter, missingSyntax: missing, expandedVariables: expanded };
}

/** Whether the text ends inside `((`, where `<<` is a shift and not a here-document. */
const isInArithmetic = (before: string) => /\(\([^)\n]*$/.test(before.slice(-200));

/** The keywords that begin a compound command, with those that end it. */
const compounds = new Map(
  Object.entries({ if: 'fi', case: 'esac', for: 'done', while: 'done', until: 'done', select: 'done', '{': '}' }),
);

/** Returns the keyword that would end the innermost open compound command, or null if none is open. */
function findMissingKeyword(bare: string): string | null {
  const open: string[] = [];
  for (const command of bare.split(/[;&|()\n]/))
    for (const word of command.trim().split(/\s+/)) {
      const end = compounds.get(word);
      if (end !== undefined) open.push(end);
      else if (word === open.at(-1)) open.pop();
      // Stop at the first ordinary word. Only after these keywords does another command begin.
      if (!/^(?:if|then|el(?:se|if)|while|until|do|time|[!{}]|fi|done|esac)$/.test(word)) break;
    }
  return open.at(-1) ?? null;
}

/**
 * Splits one simple command into its arguments, without their quotes. Returns an error message if it has shell
 * operators or an open quote.
 */
export function splitShellArguments(line: string): readonly string[] | string {
  const { maskedText, open } = scanShell(line);
  if (open !== null) return `The closing ${open} is missing.`;
  const operator = /[;&|<>`]+|\$\(/.exec(maskedText)?.[0];
  if (operator !== undefined) return `No shell runs this command, so it cannot have "${operator}".`;
  // The words of `maskedText` give the positions of the arguments. Their single quotes, double quotes and escapes are
  // then removed.
  return [...maskedText.matchAll(/\S+/g)].map(({ index, 0: word }) =>
    line
      .slice(index, index + word.length)
      .replaceAll(
        /'([^']*)'|"((?:[^"\\]|\\.)*)"|\\(.)/g,
        (_all, single?: string, double?: string, escaped?: string) =>
          single ?? double?.replaceAll(/\\(["\\$`])/g, '$1') ?? escaped ?? '',
      ),
  );
}
