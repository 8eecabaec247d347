/** The syntax of a shell command, as far as it is needed to tell its words from text that it only passes on. */
export interface ShellText {
  /** As long as the command, with `_` for what is quoted, escaped or in a here-document, and spaces for comments. */
  readonly bare: string;
  /** The quote, or the last word of a here-document, that is missing at its end. */
  readonly open: string | null;
  /** What a shell would still wait for, e.g. `its closing "`. Null if the command is complete. */
  readonly missing: string | null;
  /** Names of the variables that the shell expands, outside of here-documents. */
  readonly expanded: ReadonlySet<string>;
}

const variable = /\$(?:\{([A-Za-z_]\w*)\}|([A-Za-z_]\w*))/y;
const hereDocument = /<<-?[ \t]*(?:'([^'\n]+)'|"([^"\n]+)"|\\?([A-Za-z_][\w.-]*))/y;

/** Follows the quoting of bash (Bash Reference Manual 5.2, sections 3.1.2 and 3.6.6). */
export function scanShell(text: string): ShellText {
  let bare = '';
  /** Quotes and `$(` that are open. */
  const open: string[] = [];
  const documents: string[] = [];
  const expanded = new Set<string>();
  const hide = (end: number, by = '_') => (bare += text.slice(bare.length, end).replaceAll(/[^\n]/g, by));
  const lineEnd = (from: number) => (text.includes('\n', from) ? text.indexOf('\n', from) : text.length);
  while (bare.length < text.length) {
    const at = bare.length;
    const [letter, inside] = [text.charAt(at), open.at(-1)];
    variable.lastIndex = at;
    const name = letter === '$' && inside?.endsWith("'") !== true ? variable.exec(text) : null;
    if (name !== null) expanded.add(name[1] ?? name[2] ?? '');
    if (letter === '\\' && inside !== "'") hide(at + 2);
    else if (inside === "'" || inside === "$'" || inside === '"') {
      if (letter === inside.at(-1)) open.pop();
      else if (inside === '"' && letter === '(' && text[at - 1] === '$') open.push('(');
      hide(at + 1);
    } else if (letter === '#' && /^[\s;]?$/.test(text.charAt(at - 1))) hide(lineEnd(at), ' ');
    else if (letter === '\n' && documents.length > 0) {
      bare += letter;
      const end = lineEnd(at + 1);
      // With a space before or after it, the last word is part of the document.
      if (text.slice(at + 1, end).replace(/^\t+/, '') === documents[0]) documents.shift();
      hide(end);
    } else {
      hereDocument.lastIndex = at;
      const document = letter === '<' && text[at - 1] !== '<' && !isInArithmetic(bare) ? hereDocument.exec(text) : null;
      if (document !== null) documents.push(document[1] ?? document[2] ?? document[3] ?? '');
      if (letter === "'" || letter === '"') open.push(letter === "'" && text[at - 1] === '$' ? "$'" : letter);
      else if (letter === '(' && inside === '(') open.push('(');
      else if (letter === ')') open.pop();
      bare += letter;
    }
  }
  const quote = documents[0] ?? open.findLast((one) => one !== '(')?.at(-1) ?? null;
  const closing = quote ?? unclosedIn(bare);
  const goesOn = /(?:\||&&)\s*$/.test(bare) || (/(?<!\\)\\$/.test(text) && bare.endsWith('_'));
  const missing = closing === null ? (goesOn ? 'its next line' : null) : `its closing ${closing}`;
  return { bare, open: quote, missing, expanded };
}

/** There, `<<` shifts a number. */
const isInArithmetic = (before: string) => /\(\([^)\n]*$/.test(before.slice(-200));

/** The words that begin a compound command, with those that end it. */
const compounds = new Map(
  Object.entries({ if: 'fi', case: 'esac', for: 'done', while: 'done', until: 'done', select: 'done', '{': '}' }),
);

/** The word that ends the innermost compound command that is still open. */
function unclosedIn(bare: string): string | null {
  const open: string[] = [];
  for (const command of bare.split(/[;&|()\n]/))
    for (const word of command.trim().split(/\s+/)) {
      const end = compounds.get(word);
      if (end !== undefined) open.push(end);
      else if (word === open.at(-1)) open.pop();
      // Only after these words does another command begin.
      if (!/^(?:if|then|el(?:se|if)|while|until|do|time|[!{}]|fi|done|esac)$/.test(word)) break;
    }
  return open.at(-1) ?? null;
}

/** The words of one simple command without their quotes. Returns as text why it is not one. */
export function shellWords(line: string): readonly string[] | string {
  const { bare, open } = scanShell(line);
  if (open !== null) return `The closing ${open} is missing.`;
  const operator = /[;&|<>`]+|\$\(/.exec(bare)?.[0];
  if (operator !== undefined) return `No shell runs this command, so it cannot have "${operator}".`;
  return [...bare.matchAll(/\S+/g)].map(({ index, 0: word }) =>
    line
      .slice(index, index + word.length)
      .replaceAll(
        /'([^']*)'|"((?:[^"\\]|\\.)*)"|\\(.)/g,
        (_all, single?: string, double?: string, escaped?: string) =>
          single ?? double?.replaceAll(/\\(["\\$`])/g, '$1') ?? escaped ?? '',
      ),
  );
}
