/* oxlint-disable quorate/own-words -- the messages are those of the package yaml */
import type { YAMLError } from 'yaml';

/** A YAML syntax error, explained for users. */
export interface YamlErrorExplanation {
  /** The line with the cause, counted from 0. The parser often notices an error in another line. */
  readonly line: number;
  readonly message: string;
  readonly fix: string;
}

type Explanation = readonly [message: string, fix: string];

const quoteFix = 'Put the value in quotes.';
const badIndentation: Explanation = [
  'This line is not indented like the ones it belongs with.',
  'Keys of one level begin in the same column.',
];
const tabIndentation: Explanation = ['This line is indented with a tab, which YAML does not allow.', 'Use spaces.'];
const specialCharacter: Explanation = ['This value begins with a character that has a meaning in YAML.', quoteFix];

/** Explanations by the error codes of the package `yaml` 2.9. */
const explanationByCode: Partial<Record<YAMLError['code'], Explanation>> = {
  TAB_AS_INDENT: tabIndentation,
  MULTIPLE_DOCS: ['There are several documents, separated by `---`.', 'Keep only one of them.'],
  BAD_DQ_ESCAPE: [
    'A backslash between double quotes begins an escape, and this one does not exist.',
    "Use single quotes ('), or write `\\\\`.",
  ],
  BAD_SCALAR_START: specialCharacter,
  BAD_ALIAS: specialCharacter,
  TAG_RESOLVE_FAILED: specialCharacter,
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

/** Returns the column at which a line's content begins, after any `- ` of list items. */
const getIndent = (line: string) => /^ *(?:- +)*/.exec(line)?.[0].length ?? 0;
const hasContent = (line: string) => !/^\s*(?:#|$)/.test(line);
/** Matches `key: value`, even after `- `, and captures the key and the value. The key may be quoted. */
const keyLinePattern = /^\s*(?:- +)*("[^"]*"|'[^']*'|(?!- )[^\s:#"'[{?][^:#]*):(?:\s+(.*))?$/;

/**
 * Turns an error of the YAML parser into a message that says what is wrong and under which key, and how to fix it.
 * @param lineIndex the line where the parser stopped, counted from 0
 */
export function explainYamlError(
  { code, message }: YAMLError,
  lines: readonly string[],
  lineIndex: number,
): YamlErrorExplanation {
  const [line, [explanationText, fix]] = findCause(code, message, lines, Math.min(lineIndex, lines.length - 1));
  const key = code === 'MULTIPLE_DOCS' ? '' : listEnclosingKeys(lines, line).join('.');
  // The key goes before the message's full stop.
  return {
    line,
    message: key === '' ? explanationText : `${explanationText.slice(0, -1)} (under \`${key.slice(0, 80)}\`).`,
    fix,
  };
}

/**
 * Returns the index of the line that probably caused an error, and the explanation. The first of these that applies
 * decides:
 * 1. A tab as indentation.
 * 2. An error code with a known explanation.
 * 3. An unclosed quote or bracket, or another error between brackets, according to the parser's message.
 * 4. The text of the line: a missing key, a value that needs quotes, a line indented below a value, or a misplaced list
 *    item.
 *
 * Anything else counts as wrong indentation.
 */
function findCause(
  code: YAMLError['code'],
  message: string,
  lines: readonly string[],
  lineIndex: number,
): readonly [number, Explanation] {
  // Look for a tab first: the parser can mistake it for something else, and then fails on a later line.
  const tabLine = lines.slice(0, lineIndex + 1).findLastIndex((line) => line.startsWith('\t') && hasContent(line));
  if (tabLine !== -1) return [tabLine, tabIndentation];
  const knownExplanation = explanationByCode[code];
  if (knownExplanation !== undefined) return [lineIndex, knownExplanation];
  const findLastLine = (isCause: (line: string) => boolean) => {
    const index = lines.slice(0, lineIndex + 1).findLastIndex(isCause);
    return index === -1 ? lineIndex : index;
  };
  const countCharacter = (line: string, letter: string) => line.split(letter).length - 1;
  const quote = /Missing closing (["'])/.exec(message)?.[1];
  if (quote !== undefined)
    return [
      findLastLine((line) => countCharacter(line, quote) % 2 === 1),
      [`This ${quote} is not closed.`, `End the value with ${quote}.`],
    ];
  const bracket = /end with a ([\]}])/.exec(message)?.[1];
  if (bracket !== undefined) {
    const opening = bracket === ']' ? '[' : '{';
    const line = findLastLine(
      (candidateLine) => countCharacter(candidateLine, opening) > countCharacter(candidateLine, bracket),
    );
    return [
      line,
      [
        `This \`${opening}\` is not closed.`,
        `End it with \`${bracket}\`. If it is part of a text, put that in quotes.`,
      ],
    ];
  }
  // "Flow" is YAML's term for lists and maps in brackets.
  if (/\bflow\b/i.test(message)) return [lineIndex, explanationByCode.BLOCK_IN_FLOW ?? badIndentation];
  const line = lines[lineIndex] ?? '';
  const [, key, value = ''] = keyLinePattern.exec(line) ?? [];
  const isListItem = /^\s*-(?:\s|$)/.test(line);
  if (key === undefined && hasContent(line) && !isListItem) return [lineIndex, explainMissingKey(line)];
  // E.g. `"a" b`: only a comment may follow the closing quote.
  const hasTextAfterQuote = /^["']/.test(value) && !/^(?:"(?:[^"\\]|\\.)*"|'(?:[^']|'')*')\s*(?:#.*)?$/.test(value);
  if (hasTextAfterQuote)
    return [
      lineIndex,
      ['There is more text after the closing quote.', 'Put the whole value in the other kind of quotes.'],
    ];
  // E.g. `Note: this`, without quotes.
  const hasUnquotedColon = /^[^"'[{#][^#]*:(?:\s|$)/.test(value);
  if (hasUnquotedColon) return [lineIndex, ['This value contains a colon, which would begin another key.', quoteFix]];
  // E.g. `> text`, `- text`, `*text` or `[a] text`.
  const beginsWithSyntax = /^(?:[|>][^\s\d+-]|[|>]\s+[^\s#]|- |[\]}*&!])|^\[.*\]\s*[^\s#]/.test(value);
  if (beginsWithSyntax) return [lineIndex, specialCharacter];
  // E.g. `a: 1`, followed by an indented `b: 2`. The parser takes both lines for one key.
  const nextContentLine = lines.findIndex((candidateLine, index) => index > lineIndex && hasContent(candidateLine));
  if (code.endsWith('_IMPLICIT_KEY') && value !== '' && getIndent(lines[nextContentLine] ?? '') > getIndent(line))
    return [
      nextContentLine,
      [
        `This line is indented, but \`${key ?? ''}\` above it has a value already.`,
        `Begin it in the same column as \`${key ?? ''}\`.`,
      ],
    ];
  if (/^\s*- /.test(line) && code !== 'BAD_INDENT')
    return [
      lineIndex,
      ['This item of a list stands among keys.', 'Put it below a key that has no other value, or remove the `-`.'],
    ];
  return [lineIndex, badIndentation];
}

/** Explains a line that is not `key: value`, such as `key:value`, `key=value` or a lone word. */
function explainMissingKey(line: string): Explanation {
  const [, key, sign, value] = /^\s*([\w.-]+)\s*([:=：])\s*(\S.*)$/.exec(line) ?? [];
  const fix = `Write \`${key ?? ''}: ${(value ?? '').slice(0, 40)}\`.`;
  if (sign === ':') return ['A space is missing after the colon.', fix];
  if (sign !== undefined) return [`A colon and a space separate a key from its value, not "${sign}".`, fix];
  return ['This line is not `key: value`.', 'Add the colon, or indent the line if it continues the one above.'];
}

/** Returns the keys that a line is nested under, judging by indentation, followed by its own key. */
function listEnclosingKeys(lines: readonly string[], lineIndex: number): readonly string[] {
  const keys: string[] = [];
  let indent = Infinity;
  for (let index = lineIndex; index >= 0 && indent > 0; index -= 1) {
    const line = (lines[index] ?? '').replaceAll('\t', '  ');
    if (!hasContent(line) || getIndent(line) >= indent) continue;
    const [, key, value = ''] = keyLinePattern.exec(line) ?? [];
    // A key can only have lines under it if it has no value, or begins a block of text (`|` or `>`).
    const canEnclose = !hasContent(value) || /^[|>]/.test(value);
    if (key !== undefined && (index === lineIndex || canEnclose)) keys.unshift(key.trim());
    indent = getIndent(line);
  }
  return keys;
}
