import { controlCharacter } from '../../../../../shared/text/printable.ts';
import type { ProblemText } from '../problems.ts';
import { scanShell } from './shell-text.ts';

/**
 * The characters that word processors and web pages put into commands, each with its description and its replacement.
 */
const typographicCharacters: readonly (readonly [pattern: RegExp, description: string, replacement: string])[] = [
  [/[“”„]/, 'a curly quote', '`"`'],
  [/(?<![\p{L}\d])[‘’‚]/u, 'a curly quote', "`'`"],
  [/(?<=^|\s)-?[‐‑–—−](?=\S)/m, 'a long dash', '`-` or `--`'],
  [/[\u00a0\u2000-\u200a\u202f\u3000]/, 'a space that is not a plain one', 'a plain space'],
  [/[\u200b\u2060\ufeff\u00ad]/, 'an invisible character', 'nothing'],
];

/** Matches a placeholder such as `<name>` or `<user@host>`, but not redirections as in `sort <in>out`. */
const placeholderPattern = /(?<![<\w])<\w(?:[\w .@:/-]*\w)?(?<! \d)>(?![>&A-Za-z]|\/dev\/|\/tmp\/)/;

/**
 * Finds everything in a command that a shell would interpret differently than a human reader: control characters,
 * typographic characters, placeholders, stray prompts, and calls of `quorate` on a node. `line` is counted from 0.
 */
export function findUntypableText(text: string): readonly { readonly line: number; readonly problem: ProblemText }[] {
  // Quoted text, here-documents and comments are blanked out in `maskedText`, because anything is allowed in them.
  const { maskedText } = scanShell(text);
  const problems: { line: number; problem: ProblemText }[] = [];
  const reportFirstMatch = (searchedText: string, pattern: RegExp, describeProblem: (match: string) => ProblemText) => {
    const match = pattern.exec(searchedText);
    if (match !== null)
      problems.push({
        line: searchedText.slice(0, match.index).split('\n').length - 1,
        problem: describeProblem(match[0]),
      });
  };
  reportFirstMatch(text, controlCharacter, (match) => [
    `This command contains the control character ${formatCodePoint(match)}, which can hide what it does.`,
    "Remove it. To print one, write it out, e.g. `printf '\\033'`.",
  ]);
  for (const [pattern, description, replacement] of typographicCharacters)
    reportFirstMatch(maskedText, pattern, (match) => [
      `This command contains ${description} (${formatCodePoint(match.slice(-1))}).`,
      `Replace it with ${replacement}.`,
    ]);
  reportFirstMatch(maskedText, placeholderPattern, (match) => [
    `The shell reads \`${match}\` as a redirection, not as a placeholder.`,
    'Write a real value, or one that an earlier command saves with `save=NAME`.',
  ]);
  reportFirstMatch(maskedText, /^[ \t]*\$ /m, () => [
    'This line has a prompt, but the first one has none.',
    'Remove the `$`.',
  ]);
  reportFirstMatch(maskedText, /(?:^|[;&|])[ \t]*quorate /m, () => [
    'The nodes have no `quorate`.',
    'Put this command in a fence of its own that begins with ```bash quorate.',
  ]);
  return problems;
}

const formatCodePoint = (character: string) =>
  `U+${character.charCodeAt(0).toString(16).toUpperCase().padStart(4, '0')}`;
