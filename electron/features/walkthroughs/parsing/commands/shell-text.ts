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
 * 3.6.6). For example, `echo "a;b" | wc` is masked as `echo "____ | wc`: an opening quote stays, and a closing quote is
 * masked.
 */
export function scanShell(text: string): ShellScan {
  const scanner = new ShellScanner(text);
  while (scanner.position < text.length) scanner.advance();
  const { maskedText, expandedVariables, openConstructs, pendingDelimiters } = scanner;
  // The closing character of a quote is the last character of its opening, e.g. `'` for `$'`.
  const closingQuote = openConstructs.findLast((opening) => opening !== '(')?.at(-1);
  const missingDelimiter = pendingDelimiters[0] ?? closingQuote ?? null;
  const missingSyntax = describeMissingSyntax(text, maskedText, missingDelimiter);
  return { maskedText, missingDelimiter, missingSyntax, expandedVariables };
}

/** Reads a command from left to right, and appends one character to `maskedText` for each that it has read. */
class ShellScanner {
  maskedText = '';
  /** The stack of open constructs: `'`, `"`, `$'`, and `(` for a `$(` within double quotes. */
  readonly openConstructs: string[] = [];
  /** The delimiters of the here-documents that have been announced, e.g. by `<<EOF`, but have not ended. */
  readonly pendingDelimiters: string[] = [];
  readonly expandedVariables = new Set<string>();

  constructor(private readonly text: string) {}

  /** The index of the next character to read. */
  get position(): number {
    return this.maskedText.length;
  }

  /** Reads an escape, a quoted character, a comment, a line of a here-document, or a character of ordinary syntax. */
  advance(): void {
    const { text, position } = this;
    const character = text.charAt(position);
    const innermost = this.openConstructs.at(-1);
    const isInSingleQuotes = innermost === "'" || innermost === "$'";
    if (character === '$' && !isInSingleQuotes) this.#recordVariable();
    const isEscape = character === '\\' && innermost !== "'";
    const beginsComment = character === '#' && /^[\s;]?$/.test(text.charAt(position - 1));
    if (isEscape) this.#maskUntil(position + 2);
    else if (isInSingleQuotes || innermost === '"') this.#readQuotedCharacter(character, innermost);
    else if (beginsComment) this.#maskUntil(this.#findLineEnd(position), ' ');
    else if (character === '\n' && this.pendingDelimiters.length > 0) this.#readHereDocumentLine();
    else this.#readSyntaxCharacter(character);
  }

  #recordVariable(): void {
    variablePattern.lastIndex = this.position;
    const match = variablePattern.exec(this.text);
    if (match !== null) this.expandedVariables.add(match[1] ?? match[2] ?? '');
  }

  /** Masks a character in quotes. It can close the quote, or open a `$(` within double quotes. */
  #readQuotedCharacter(character: string, openingQuote: string): void {
    const { text, position, openConstructs } = this;
    if (character === openingQuote.at(-1)) openConstructs.pop();
    else if (openingQuote === '"' && character === '(' && text[position - 1] === '$') openConstructs.push('(');
    this.#maskUntil(position + 1);
  }

  /**
   * Reads a newline, and masks the line after it. Only a line that is exactly the delimiter, apart from leading tabs,
   * ends the here-document.
   */
  #readHereDocumentLine(): void {
    this.maskedText += '\n';
    const lineEnd = this.#findLineEnd(this.position);
    const line = this.text.slice(this.position, lineEnd);
    if (line.replace(/^\t+/, '') === this.pendingDelimiters[0]) this.pendingDelimiters.shift();
    this.#maskUntil(lineEnd);
  }

  /** Copies a character unmasked. It can announce a here-document, open a quote, or be a parenthesis within `$(`. */
  #readSyntaxCharacter(character: string): void {
    const { text, position, openConstructs } = this;
    const previous = text[position - 1];
    if (character === '<' && previous !== '<' && !isInArithmetic(this.maskedText)) this.#recordHereDocument();
    if (character === "'" || character === '"')
      openConstructs.push(character === "'" && previous === '$' ? "$'" : character);
    else if (character === '(' && openConstructs.at(-1) === '(') openConstructs.push('(');
    else if (character === ')') openConstructs.pop();
    this.maskedText += character;
  }

  #recordHereDocument(): void {
    hereDocumentPattern.lastIndex = this.position;
    const match = hereDocumentPattern.exec(this.text);
    if (match !== null) this.pendingDelimiters.push(match[1] ?? match[2] ?? match[3] ?? '');
  }

  #maskUntil(end: number, maskCharacter = '_'): void {
    this.maskedText += this.text.slice(this.position, end).replaceAll(/[^\n]/g, maskCharacter);
  }

  #findLineEnd(from: number): number {
    return this.text.includes('\n', from) ? this.text.indexOf('\n', from) : this.text.length;
  }
}

/** Says what a shell would still wait for: a closing delimiter or keyword, or else the rest of a continued line. */
function describeMissingSyntax(text: string, maskedText: string, missingDelimiter: string | null): string | null {
  const missingEnd = missingDelimiter ?? findMissingKeyword(maskedText);
  if (missingEnd !== null) return `its closing ${missingEnd}`;
  const endsInOperator = /(?:\||&&)\s*$/.test(maskedText);
  // A backslash that escapes is masked as `_`, unlike one in a comment.
  const endsInBackslash = /(?<!\\)\\$/.test(text) && maskedText.endsWith('_');
  return endsInOperator || endsInBackslash ? 'its next line' : null;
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
