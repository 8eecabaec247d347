import type { YAMLError } from 'yaml';

/** A YAML syntax error, explained for users. */
export interface YamlErrorExplanation {
  /** The line with the cause, counted from 0. The parser often notices an error in another line. */
  readonly line: number;
  readonly message: string;
  readonly fix: string;
}

type Explanation = Omit<YamlErrorExplanation, 'line'>;

const quoteFix = 'Put the value in quotes.';
const badIndentation: Explanation = {
  message: 'This line is not indented like the ones it belongs with.',
  fix: 'Keys of one level begin in the same column.',
};
const tabIndentation: Explanation = {
  message: 'This line is indented with a tab, which YAML does not allow.',
  fix: 'Use spaces.',
};
const specialCharacter: Explanation = {
  message: 'This value begins with a character that has a meaning in YAML.',
  fix: quoteFix,
};
const bracketSyntax: Explanation = {
  message: 'A comma or a closing bracket is missing.',
  fix: 'Between brackets, commas separate the items. If it is a text, put it in quotes.',
};

/** Explanations by the error codes of the package `yaml` 2.9. */
const explanationByCode: Partial<Record<YAMLError['code'], Explanation>> = {
  TAB_AS_INDENT: tabIndentation,
  MULTIPLE_DOCS: { message: 'There are several documents, separated by `---`.', fix: 'Keep only one of them.' },
  BAD_DQ_ESCAPE: {
    message: 'A backslash between double quotes begins an escape, and this one does not exist.',
    fix: "Use single quotes ('), or write `\\\\`.",
  },
  BAD_SCALAR_START: specialCharacter,
  BAD_ALIAS: specialCharacter,
  TAG_RESOLVE_FAILED: specialCharacter,
  BAD_DIRECTIVE: { message: 'A line cannot begin with `%`.', fix: 'Remove it, or make it a comment with `#`.' },
  NON_STRING_KEY: {
    message: 'A key must be a word, but this is a list or map.',
    fix: 'If it is a text such as `{{ name }}`, put it in quotes.',
  },
  KEY_OVER_1024_CHARS: { message: 'This key is too long.', fix: 'If it is a value, put it in quotes.' },
  BLOCK_IN_FLOW: bracketSyntax,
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
  const cause = findCause(code, message, lines, Math.min(lineIndex, lines.length - 1));
  const keyPath = code === 'MULTIPLE_DOCS' ? '' : listEnclosingKeys(lines, cause.line).join('.');
  // The path of keys goes before the message's full stop.
  return {
    line: cause.line,
    message: keyPath === '' ? cause.message : `${cause.message.slice(0, -1)} (under \`${keyPath.slice(0, 80)}\`).`,
    fix: cause.fix,
  };
}

/**
 * Finds the line that probably caused an error. The first of these that applies decides: a tab as indentation, an error
 * code with a known explanation, the parser's message, and the text of the line.
 */
function findCause(
  code: YAMLError['code'],
  parserMessage: string,
  lines: readonly string[],
  lineIndex: number,
): YamlErrorExplanation {
  // Look for a tab first: the parser can mistake it for something else, and then fails on a later line.
  const tabLineIndex = lines.slice(0, lineIndex + 1).findLastIndex((line) => line.startsWith('\t') && hasContent(line));
  if (tabLineIndex !== -1) return { line: tabLineIndex, ...tabIndentation };
  const knownExplanation = explanationByCode[code];
  if (knownExplanation !== undefined) return { line: lineIndex, ...knownExplanation };
  return findCauseInMessage(parserMessage, lines, lineIndex) ?? findCauseInLine(code, lines, lineIndex);
}

/** Recognises from the parser's message an unclosed quote or bracket, or another error between brackets. */
function findCauseInMessage(
  parserMessage: string,
  lines: readonly string[],
  lineIndex: number,
): YamlErrorExplanation | null {
  const findLastLineIndex = (isCause: (line: string) => boolean) => {
    const index = lines.slice(0, lineIndex + 1).findLastIndex(isCause);
    return index === -1 ? lineIndex : index;
  };
  const countCharacter = (line: string, character: string) => line.split(character).length - 1;
  const quote = /Missing closing (["'])/.exec(parserMessage)?.[1];
  if (quote !== undefined)
    return {
      line: findLastLineIndex((line) => countCharacter(line, quote) % 2 === 1),
      message: `This ${quote} is not closed.`,
      fix: `End the value with ${quote}.`,
    };
  const closingBracket = /end with a ([\]}])/.exec(parserMessage)?.[1];
  if (closingBracket !== undefined) {
    const openingBracket = closingBracket === ']' ? '[' : '{';
    return {
      line: findLastLineIndex((line) => countCharacter(line, openingBracket) > countCharacter(line, closingBracket)),
      message: `This \`${openingBracket}\` is not closed.`,
      fix: `End it with \`${closingBracket}\`. If it is part of a text, put that in quotes.`,
    };
  }
  // "Flow" is YAML's term for lists and maps in brackets.
  return /\bflow\b/i.test(parserMessage) ? { line: lineIndex, ...bracketSyntax } : null;
}

/** Guesses the mistake from the text of the line. Anything that it does not recognise counts as wrong indentation. */
function findCauseInLine(code: YAMLError['code'], lines: readonly string[], lineIndex: number): YamlErrorExplanation {
  const line = lines[lineIndex] ?? '';
  const [, key, value = ''] = keyLinePattern.exec(line) ?? [];
  const isListItem = /^\s*-(?:\s|$)/.test(line);
  if (key === undefined && hasContent(line) && !isListItem) return { line: lineIndex, ...explainMissingKey(line) };
  // E.g. `"a" b`: only a comment may follow the closing quote.
  const hasTextAfterQuote = /^["']/.test(value) && !/^(?:"(?:[^"\\]|\\.)*"|'(?:[^']|'')*')\s*(?:#.*)?$/.test(value);
  if (hasTextAfterQuote)
    return {
      line: lineIndex,
      message: 'There is more text after the closing quote.',
      fix: 'Put the whole value in the other kind of quotes.',
    };
  // E.g. `Note: this`, without quotes.
  const hasUnquotedColon = /^[^"'[{#][^#]*:(?:\s|$)/.test(value);
  if (hasUnquotedColon)
    return { line: lineIndex, message: 'This value contains a colon, which would begin another key.', fix: quoteFix };
  // E.g. `> text`, `- text`, `*text` or `[a] text`.
  const beginsWithSyntax = /^(?:[|>][^\s\d+-]|[|>]\s+[^\s#]|- |[\]}*&!])|^\[.*\]\s*[^\s#]/.test(value);
  if (beginsWithSyntax) return { line: lineIndex, ...specialCharacter };
  // E.g. `a: 1`, followed by an indented `b: 2`. The parser takes both lines for one key.
  const nextContentIndex = lines.findIndex((candidateLine, index) => index > lineIndex && hasContent(candidateLine));
  const isNextLineIndentedMore = getIndent(lines[nextContentIndex] ?? '') > getIndent(line);
  if (code.endsWith('_IMPLICIT_KEY') && value !== '' && isNextLineIndentedMore)
    return {
      line: nextContentIndex,
      message: `This line is indented, but \`${key ?? ''}\` above it has a value already.`,
      fix: `Begin it in the same column as \`${key ?? ''}\`.`,
    };
  const isListItemAmongKeys = /^\s*- /.test(line) && code !== 'BAD_INDENT';
  if (isListItemAmongKeys)
    return {
      line: lineIndex,
      message: 'This item of a list stands among keys.',
      fix: 'Put it below a key that has no other value, or remove the `-`.',
    };
  return { line: lineIndex, ...badIndentation };
}

/** Explains a line that is not `key: value`, such as `key:value`, `key=value` or a lone word. */
function explainMissingKey(line: string): Explanation {
  const [, key, separator, value] = /^\s*([\w.-]+)\s*([:=：])\s*(\S.*)$/.exec(line) ?? [];
  const fix = `Write \`${key ?? ''}: ${(value ?? '').slice(0, 40)}\`.`;
  if (separator === ':') return { message: 'A space is missing after the colon.', fix };
  if (separator !== undefined)
    return { message: `A colon and a space separate a key from its value, not "${separator}".`, fix };
  return {
    message: 'This line is not `key: value`.',
    fix: 'Add the colon, or indent the line if it continues the one above.',
  };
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
