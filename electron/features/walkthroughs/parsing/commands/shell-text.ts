/** The result of scanning a shell command. It separates the command's syntax from its literal text. */
export interface ShellScan {
  /**
   * The command with everything that is quoted, escaped or in a here-document replaced by `_`, and comments by spaces.
   * It has the same length as the command.
   */
  readonly maskedText: string;
  /** The closing quote or here-document delimiter that is missing at the end, or null. */
  readonly missingDelimiter: string | null;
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
  let maskedText = '';
  /** The stack of open constructs: `'`, `"`, `$'`, and `(` for a `$(` within double quotes. */
  const openConstructs: string[] = [];
  /** The delimiters of the here-documents that have been announced, e.g. by `<<EOF`, but have not ended. */
  const pendingDelimiters: string[] = [];
  const expandedVariables = new Set<string>();
  const maskUntil = (end: number, maskCharacter = '_') => {
    maskedText += text.slice(maskedText.length, end).replaceAll(/[^\n]/g, maskCharacter);
  };
  const findLineEnd = (from: number) => (text.includes('\n', from) ? text.indexOf('\n', from) : text.length);
  while (maskedText.length < text.length) {
    const position = maskedText.length;
    const [character, innermost] = [text.charAt(position), openConstructs.at(-1)];
    variablePattern.lastIndex = position;
    const isInSingleQuotes = innermost?.endsWith("'") === true;
    const variableMatch = character === '$' && !isInSingleQuotes ? variablePattern.exec(text) : null;
    if (variableMatch !== null) expandedVariables.add(variableMatch[1] ?? variableMatch[2] ?? '');
    const isEscape = character === '\\' && innermost !== "'";
    const isInQuotes = innermost === "'" || innermost === "$'" || innermost === '"';
    const beginsComment = character === '#' && /^[\s;]?$/.test(text.charAt(position - 1));
    if (isEscape) maskUntil(position + 2);
    else if (isInQuotes) {
      if (character === innermost.at(-1)) openConstructs.pop();
      else if (innermost === '"' && character === '(' && text[position - 1] === '$') openConstructs.push('(');
      maskUntil(position + 1);
    } else if (beginsComment) maskUntil(findLineEnd(position), ' ');
    else if (character === '\n' && pendingDelimiters.length > 0) {
      // The next line belongs to a here-document.
      maskedText += character;
      const nextLineEnd = findLineEnd(position + 1);
      // Only a line that is exactly the delimiter, apart from leading tabs, ends the here-document.
      if (text.slice(position + 1, nextLineEnd).replace(/^\t+/, '') === pendingDelimiters[0]) pendingDelimiters.shift();
      maskUntil(nextLineEnd);
    } else {
      // Ordinary syntax, which can open a here-document or a quote, or nest within `$(`.
      hereDocumentPattern.lastIndex = position;
      const mayBeginHereDocument = character === '<' && text[position - 1] !== '<' && !isInArithmetic(maskedText);
      const hereDocumentMatch = mayBeginHereDocument ? hereDocumentPattern.exec(text) : null;
      if (hereDocumentMatch !== null)
        pendingDelimiters.push(hereDocumentMatch[1] ?? hereDocumentMatch[2] ?? hereDocumentMatch[3] ?? '');
      if (character === "'" || character === '"')
        openConstructs.push(character === "'" && text[position - 1] === '$' ? "$'" : character);
      else if (character === '(' && innermost === '(') openConstructs.push('(');
      else if (character === ')') openConstructs.pop();
      maskedText += character;
    }
  }
  // The closing character of a quote is the last character of its opening, e.g. `'` for `$'`.
  const closingQuote = openConstructs.findLast((opening) => opening !== '(')?.at(-1);
  const missingDelimiter = pendingDelimiters[0] ?? closingQuote ?? null;
  const missingEnd = missingDelimiter ?? findMissingKeyword(maskedText);
  // The command ends in `|`, `&&` or a backslash.
  const isContinued = /(?:\||&&)\s*$/.test(maskedText) || (/(?<!\\)\\$/.test(text) && maskedText.endsWith('_'));
  let missingSyntax: string | null = null;
  if (missingEnd !== null) missingSyntax = `its closing ${missingEnd}`;
  else if (isContinued) missingSyntax = 'its next line';
  return { maskedText, missingDelimiter, missingSyntax, expandedVariables };
}

/** Whether the text ends inside `((`, where `<<` is a shift and not a here-document. */
const isInArithmetic = (precedingText: string) => /\(\([^)\n]*$/.test(precedingText.slice(-200));

/** The keywords that begin a compound command, with those that end it. */
const endKeywordByStart = new Map(
  Object.entries({ if: 'fi', case: 'esac', for: 'done', while: 'done', until: 'done', select: 'done', '{': '}' }),
);

/** Returns the keyword that would end the innermost open compound command, or null if none is open. */
function findMissingKeyword(maskedText: string): string | null {
  const expectedEndKeywords: string[] = [];
  for (const command of maskedText.split(/[;&|()\n]/))
    for (const word of command.trim().split(/\s+/)) {
      const endKeyword = endKeywordByStart.get(word);
      if (endKeyword !== undefined) expectedEndKeywords.push(endKeyword);
      else if (word === expectedEndKeywords.at(-1)) expectedEndKeywords.pop();
      // A keyword only counts at the start of a command, and only these words are followed by another start.
      if (!/^(?:if|then|el(?:se|if)|while|until|do|time|[!{}]|fi|done|esac)$/.test(word)) break;
    }
  return expectedEndKeywords.at(-1) ?? null;
}

/**
 * Splits one simple command into its arguments, without their quotes. Returns an error message if it has shell
 * operators or an open quote.
 */
export function splitShellArguments(line: string): readonly string[] | string {
  const { maskedText, missingDelimiter } = scanShell(line);
  if (missingDelimiter !== null) return `The closing ${missingDelimiter} is missing.`;
  const operator = /[;&|<>`]+|\$\(/.exec(maskedText)?.[0];
  if (operator !== undefined) return `No shell runs this command, so it cannot have "${operator}".`;
  // Each word of `maskedText` marks the position of one argument. The quotes and escapes are then removed from the
  // argument.
  return [...maskedText.matchAll(/\S+/g)].map(({ index, 0: word }) =>
    line
      .slice(index, index + word.length)
      .replaceAll(
        /'([^']*)'|"((?:[^"\\]|\\.)*)"|\\(.)/g,
        (_all, singleQuoted?: string, doubleQuoted?: string, escaped?: string) =>
          singleQuoted ?? doubleQuoted?.replaceAll(/\\(["\\$`])/g, '$1') ?? escaped ?? '',
      ),
  );
}
