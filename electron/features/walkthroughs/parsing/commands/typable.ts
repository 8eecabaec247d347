import { controlCharacter } from '../../../../../shared/text/printable.ts';
import type { Why } from '../problems.ts';
import { scanShell } from './shell-text.ts';

/** Characters that word processors and web pages put into commands, and what they were before. */
const typographic: readonly (readonly [RegExp, string, string])[] = [
  [/[“”„]/, 'a curly quote', '`"`'],
  [/(?<![\p{L}\d])[‘’‚]/u, 'a curly quote', "`'`"],
  [/(?<=^|\s)-?[‐‑–—−](?=\S)/m, 'a long dash', '`-` or `--`'],
  [/[\u00a0\u2000-\u200a\u202f\u3000]/, 'a space that is not a plain one', 'a plain space'],
  [/[\u200b\u2060\ufeff\u00ad]/, 'an invisible character', 'nothing'],
];

/** E.g. `<name>` or `<user@host>`, but not `sort <in>out`. */
const placeholder = /(?<![<\w])<\w(?:[\w .@:/-]*\w)?(?<! \d)>(?![>&A-Za-z]|\/dev\/|\/tmp\/)/;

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
  look(bare, placeholder, (match) => [
    `The shell reads \`${match}\` as a redirection, not as a placeholder.`,
    'Write a real value, or one that an earlier command saves with `save=NAME`.',
  ]);
  look(bare, /^[ \t]*\$ /m, () => ['This line has a prompt, but the first one has none.', 'Remove the `$`.']);
  look(bare, /(?:^|[;&|])[ \t]*quorate /m, () => [
    'The nodes have no `quorate`.',
    'Put this command in a fence of its own that begins with ```bash quorate.',
  ]);
  return found;
}

const codeOf = (letter: string) => `U+${letter.charCodeAt(0).toString(16).toUpperCase().padStart(4, '0')}`;
