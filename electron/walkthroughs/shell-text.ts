import { controlCharacter } from '../../shared/printable.ts';
import type { Why } from './problems.ts';

/** The syntax of a shell command, as far as it is needed to tell its words from text that it only passes on. */
export interface ShellText {
  /** As long as the command, with `_` for what is quoted, escaped or in a here-document, and spaces for comments. */
  readonly bare: string;
  /** The quote, or the last word of a here-document, that is missing at its end. */
  readonly open: string | null;
}

const hereDocument = /<<-?[ \t]*(?:'([^'\n]+)'|"([^"\n]+)"|\\?([A-Za-z_][\w.-]*))/y;

/** Follows the quoting of bash (Bash Reference Manual 5.2, sections 3.1.2 and 3.6.6). */
export function scanShell(text: string): ShellText {
  let bare = '';
  /** Quotes and `$(` that are open. */
  const open: string[] = [];
  const documents: string[] = [];
  const hide = (end: number, by = '_') => (bare += text.slice(bare.length, end).replaceAll(/[^\n]/g, by));
  const lineEnd = (from: number) => (text.includes('\n', from) ? text.indexOf('\n', from) : text.length);
  while (bare.length < text.length) {
    const at = bare.length;
    const [letter, inside] = [text.charAt(at), open.at(-1)];
    if (letter === '\\' && inside !== "'") hide(at + 2);
    else if (inside === "'" || inside === "$'" || inside === '"') {
      if (letter === inside.at(-1)) open.pop();
      else if (inside === '"' && letter === '(' && text[at - 1] === '$') open.push('(');
      hide(at + 1);
    } else if (letter === '#' && /^[\s;]?$/.test(text.charAt(at - 1))) hide(lineEnd(at), ' ');
    else if (letter === '\n' && documents.length > 0) {
      bare += letter;
      const end = lineEnd(at + 1);
      if (text.slice(at + 1, end).trim() === documents[0]) documents.shift();
      hide(end);
    } else {
      hereDocument.lastIndex = at;
      const document = letter === '<' && text[at - 1] !== '<' ? hereDocument.exec(text) : null;
      if (document !== null) documents.push(document[1] ?? document[2] ?? document[3] ?? '');
      if (letter === "'" || letter === '"') open.push(letter === "'" && text[at - 1] === '$' ? "$'" : letter);
      else if (letter === '(' && inside === '(') open.push('(');
      else if (letter === ')') open.pop();
      bare += letter;
    }
  }
  return { bare, open: documents[0] ?? open.findLast((one) => one !== '(')?.at(-1) ?? null };
}

/** Characters that word processors and web pages put into commands, and what they were before. */
const typographic: readonly (readonly [RegExp, string, string])[] = [
  [/[“”„]/, 'a curly quote', '`"`'],
  [/(?<![\p{L}\d])[‘’‚]/u, 'a curly quote', "`'`"],
  [/(?<=^|\s)-?[‐‑–—−](?=\S)/m, 'a long dash', '`-` or `--`'],
  [/[\u00a0\u2000-\u200a\u202f\u3000]/, 'a space that is not a plain one', 'a plain space'],
  [/[\u200b\u2060\ufeff\u00ad]/, 'an invisible character', 'nothing'],
];

/** Everything in a command that a shell would not understand as its reader does. `line` is counted from 0. */
export function whyNotTypable(text: string): readonly { readonly line: number; readonly why: Why }[] {
  const { bare } = scanShell(text);
  const found: { line: number; why: Why }[] = [];
  const look = (within: string, pattern: RegExp, why: (match: string) => Why) => {
    const match = pattern.exec(within);
    if (match !== null) found.push({ line: within.slice(0, match.index).split('\n').length - 1, why: why(match[0]) });
  };
  look(text, controlCharacter, (match) => [
    `This command contains the control character ${codeOf(match)}, which can hide what it does.`,
    "Remove it. To print one, write it out, e.g. `printf '\\033'`.",
  ]);
  for (const [pattern, what, plain] of typographic)
    look(bare, pattern, (match) => [
      `This command contains ${what} (${codeOf(match.slice(-1))}).`,
      `Replace it with ${plain}.`,
    ]);
  look(bare, /(?<![<\w])<[A-Za-z](?:[\w .-]*\w)?>(?!>)/, (match) => [
    `The shell reads \`${match}\` as a redirection, not as a placeholder.`,
    'Write a real value, or one that an earlier command saves with `save=NAME`.',
  ]);
  look(bare, /^[ \t]*\$ /m, () => ['This line has a prompt, but the first one has none.', 'Remove the `$`.']);
  look(bare, /^[ \t]*quorate /m, () => [
    'The nodes have no `quorate`.',
    'Put this command in a fence of its own that begins with ```bash quorate.',
  ]);
  return found;
}

const codeOf = (letter: string) => `U+${letter.charCodeAt(0).toString(16).toUpperCase().padStart(4, '0')}`;

/** Commands run as root, and the nodes have no `sudo`. One with options stays, since it may choose another user. */
export function withoutSudo(text: string): string {
  const found = [...scanShell(text).bare.matchAll(/(?<=(?:^|[|;&(])[ \t]{0,20})sudo +(?![- ])/gm)];
  return found.reduceRight((rest, { index, 0: word }) => rest.slice(0, index) + rest.slice(index + word.length), text);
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
