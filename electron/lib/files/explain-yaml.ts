/* oxlint-disable quorate/own-words -- the messages are those of the package yaml */
import type { YAMLError } from 'yaml';

/** A mistake in the syntax of YAML. */
export interface Explained {
  /** Counted from 0. The parser often notices a mistake in another line than the one that has it. */
  readonly line: number;
  readonly message: string;
  readonly fix: string;
}

type Why = readonly [message: string, fix: string];

const inQuotes = 'Put the value in quotes.';
const indented: Why = [
  'This line is not indented like the ones it belongs with.',
  'Keys of one level begin in the same column.',
];
const withTab: Why = ['This line is indented with a tab, which YAML does not allow.', 'Use spaces.'];
const special: Why = ['This value begins with a character that has a meaning in YAML.', inQuotes];

/** By the codes of the package `yaml` 2.9. */
const byCode: Partial<Record<YAMLError['code'], Why>> = {
  TAB_AS_INDENT: withTab,
  MULTIPLE_DOCS: ['There are several documents, separated by `---`.', 'Keep only one of them.'],
  BAD_DQ_ESCAPE: [
    'A backslash between double quotes begins an escape, and this one does not exist.',
    "Use single quotes ('), or write `\\\\`.",
  ],
  BAD_SCALAR_START: special,
  BAD_ALIAS: special,
  TAG_RESOLVE_FAILED: special,
  BAD_DIRECTIVE: ['A line cannot begin with `%`.', 'Remove it, or make it a comment with `#`.'],
  NON_STRING_KEY: [
    'A key must be a word, but this is a list or map.',
    'If it is a text such as `{{ name }}`, put it in quotes.',
  ],
  KEY_OVER_1024_CHARS: ['This key is too long.', 'If it is a value, put it in quotes.'],
  BLOCK_IN_FLOW: [
    'A comma or a closing bracket is missing.',
    'Between brackets, commas separate the items. If it is a text, put it in quotes.',
  ],
};

const indentOf = (line: string) => /^ *(?:- +)*/.exec(line)?.[0].length ?? 0;
const isFilled = (line: string) => !/^\s*(?:#|$)/.test(line);
const keyed = /^\s*(?:- +)*("[^"]*"|'[^']*'|(?!- )[^\s:#"'[{?][^:#]*):(?:\s+(.*))?$/;

/**
 * Says in plain words what is wrong, and under which key.
 * @param at the line where the parser stopped, counted from 0
 */
export function explainYaml({ code, message }: YAMLError, lines: readonly string[], at: number): Explained {
  const [line, [what, fix]] = causeOf(code, message, lines, Math.min(at, lines.length - 1));
  const key = code === 'MULTIPLE_DOCS' ? '' : keysAround(lines, line).join('.');
  return { line, message: key === '' ? what : `${what.slice(0, -1)} (under \`${key.slice(0, 80)}\`).`, fix };
}

function causeOf(
  code: YAMLError['code'],
  message: string,
  lines: readonly string[],
  at: number,
): readonly [number, Why] {
  // The parser can take a tab for something else, and then stumbles over the lines after it.
  const tabbed = lines.slice(0, at + 1).findLastIndex((line) => line.startsWith('\t') && isFilled(line));
  if (tabbed !== -1) return [tabbed, withTab];
  const known = byCode[code];
  if (known !== undefined) return [at, known];
  const lastWith = (isCause: (line: string) => boolean) => {
    const index = lines.slice(0, at + 1).findLastIndex(isCause);
    return index === -1 ? at : index;
  };
  const count = (line: string, letter: string) => line.split(letter).length - 1;
  const quote = /Missing closing (["'])/.exec(message)?.[1];
  if (quote !== undefined)
    return [
      lastWith((line) => count(line, quote) % 2 === 1),
      [`This ${quote} is not closed.`, `End the value with ${quote}.`],
    ];
  const bracket = /end with a ([\]}])/.exec(message)?.[1];
  if (bracket !== undefined) {
    const opening = bracket === ']' ? '[' : '{';
    const line = lastWith((one) => count(one, opening) > count(one, bracket));
    return [
      line,
      [
        `This \`${opening}\` is not closed.`,
        `End it with \`${bracket}\`. If it is part of a text, put that in quotes.`,
      ],
    ];
  }
  if (/\bflow\b/i.test(message)) return [at, byCode.BLOCK_IN_FLOW ?? indented];
  const line = lines[at] ?? '';
  const [, key, value = ''] = keyed.exec(line) ?? [];
  if (key === undefined && isFilled(line) && !/^\s*-(?:\s|$)/.test(line)) return [at, whyNoKey(line)];
  if (/^["']/.test(value) && !/^(?:"(?:[^"\\]|\\.)*"|'(?:[^']|'')*')\s*(?:#.*)?$/.test(value))
    return [at, ['There is more text after the closing quote.', 'Put the whole value in the other kind of quotes.']];
  if (/^[^"'[{#][^#]*:(?:\s|$)/.test(value))
    return [at, ['This value contains a colon, which would begin another key.', inQuotes]];
  if (/^(?:[|>][^\s\d+-]|[|>]\s+[^\s#]|- |[\]}*&!])|^\[.*\]\s*[^\s#]/.test(value)) return [at, special];
  const next = lines.findIndex((one, index) => index > at && isFilled(one));
  if (code.endsWith('_IMPLICIT_KEY') && value !== '' && indentOf(lines[next] ?? '') > indentOf(line))
    return [
      next,
      [
        `This line is indented, but \`${key ?? ''}\` above it has a value already.`,
        `Begin it in the same column as \`${key ?? ''}\`.`,
      ],
    ];
  if (/^\s*- /.test(line) && code !== 'BAD_INDENT')
    return [
      at,
      ['This item of a list stands among keys.', 'Put it below a key that has no other value, or remove the `-`.'],
    ];
  return [at, indented];
}

function whyNoKey(line: string): Why {
  const [, key, sign, value] = /^\s*([\w.-]+)\s*([:=：])\s*(\S.*)$/.exec(line) ?? [];
  const fix = `Write \`${key ?? ''}: ${(value ?? '').slice(0, 40)}\`.`;
  if (sign === ':') return ['A space is missing after the colon.', fix];
  if (sign !== undefined) return [`A colon and a space separate a key from its value, not "${sign}".`, fix];
  return ['This line is not `key: value`.', 'Add the colon, or indent the line if it continues the one above.'];
}

/** The keys that a line is below, by their indentation, and its own. */
function keysAround(lines: readonly string[], at: number): readonly string[] {
  const keys: string[] = [];
  let indent = Infinity;
  for (let index = at; index >= 0 && indent > 0; index -= 1) {
    const line = (lines[index] ?? '').replaceAll('\t', '  ');
    if (!isFilled(line) || indentOf(line) >= indent) continue;
    const [, key, value = ''] = keyed.exec(line) ?? [];
    if (key !== undefined && (index === at || !isFilled(value) || /^[|>]/.test(value))) keys.unshift(key.trim());
    indent = indentOf(line);
  }
  return keys;
}
