import { didYouMean } from '../../../lib/did-you-mean.ts';
import type { Add } from './problems.ts';

/** What the first line of a fence says. */
export interface FenceWords {
  /** In lower case; empty if there is none. */
  readonly language: string;
  /** The node as it is written, or `quorate`. Null if it names none. */
  readonly on: string | null;
  readonly save: string | null;
  readonly fails: boolean;
  readonly volatile: boolean;
}

/** Languages of commands. An empty one can be anything. */
export const isShell = (language: string): boolean =>
  /^(?:(?:ba|z|k|da)?sh|shell(?:-?script)?|cli)$/.test(language) || isSession(language);

/** Languages of what was copied from a terminal, with prompts and output. */
export const isSession = (language: string): boolean =>
  /^(?:console|terminal|(?:ba)?sh(?:ell)?[-_]?session)$/.test(language);

/** Words for site generators, e.g. Docusaurus and MkDocs, that have no value. */
const attributes =
  /^(?:(?:show|no)?-?line-?(?:numbers|nums|nos)|numberLines|(?:no-?)?(?:copy|wrap|highlight)|frame|collapse|expandable|lines|hljs|\S*[./]\S*|\[.*\])$/i;

/** A node or an option with punctuation, e.g. `[fails]` or `node-1/node-2`, which is not the name of a file. */
const ownWord = /^\W*(?:(?:node-\d+|fails|volatile)\W*\d*)+$/;

const looksLikeNode = (word: string) =>
  /^(?:no?d?e?[-_]?\d+|\$\w+)$/i.test(word) || didYouMean(word, ['quorate']) !== null;

/**
 * Reads the words after the backticks: a language, a node, options, and attributes of other programs such as
 * `title="x"` or `{1,3}`, which are skipped. The language can be left out.
 */
export function readFenceWords(info: string, add: Add, warn: Add): FenceWords {
  const words = wordsOf(info);
  const first = words[0] ?? '';
  // `n3` and `quote` are languages.
  const hasLanguage = (!looksLikeNode(first) || /^(?:n\d+|quote)$/.test(first)) && !/^(?:node|on|save)=/.test(first);
  const language = hasLanguage ? (/^\.?([\w+#-]*)/.exec(first)?.[1] ?? '').toLowerCase() : '';
  const read = { language, on: null as string | null, save: null as string | null, fails: false, volatile: false };
  const unknown: string[] = [];
  const wishes: string[] = [];
  for (const word of words.slice(hasLanguage ? 1 : 0)) {
    const [, key = word, value] = /^([\w-]+)=["']?(.*?)["']?$/s.exec(word) ?? [];
    const node = value === undefined ? word : /^(?:node|on|host)$/.test(key) ? value : '';
    if (word === 'fails' || word === 'volatile') read[word] = true;
    else if (key === 'save' && /^[A-Za-z_]\w*$/.test(value ?? '')) {
      if (read.save !== null) warn('Only the last `save` of a command counts.');
      read.save = value ?? null;
    } else if (looksLikeNode(node) || (value !== undefined && node !== '')) {
      if (read.on !== null) add('A command runs on one node.', `Write another fence for ${node}.`);
      read.on ??= node;
    } else if (value === undefined ? !attributes.test(word) || ownWord.test(word) : isNearOption(key))
      unknown.push(word);
    else if (/^(?:user|as|timeout|cwd|dir|env|wait|retry|expect)$/.test(key)) wishes.push(word);
  }
  // Any other word where the node belongs is most likely meant as one, e.g. `leader` or `all`.
  if (read.on === null && isShell(language) && /^[\w-]+$/.test(unknown[0] ?? '')) read.on = unknown.shift() ?? null;
  if (read.on !== null || isShell(language))
    for (const word of unknown)
      add(`"${word}" is not an option of a command.`, 'Available: `save=NAME`, `fails` and `volatile`.');
  if (read.on !== null) for (const word of wishes) warn(`"${word}" has no effect.`, 'Write it into the command.');
  return read;
}

const isNearOption = (key: string) => /^(?:sav|fail|volat|var$|out(?:put)?$)/i.test(key) || /^[save]{4}$/.test(key);

/** Of what is in braces, e.g. `{.bash #id node=node-1}`, only a language, a node and options count. */
function wordsOf(info: string): readonly string[] {
  const split = (text: string) => text.match(/(?:"[^"]*"|'[^']*'|\[[^\]]*\]|[^\s,])+/g) ?? [];
  const counts = (word: string) => /^(?:(?:node|on|save)=|(?:node-\d+|quorate|fails|volatile)$)/.test(word);
  const plain = info
    .replace(/^\{(?:code-block|code|sourcecode)\}\s*/, '')
    .replace(/^([\w-]+):(?=node-\d+\b|quorate\b)/, '$1 ')
    .replaceAll(
      /\{+([^{}]*)\}+/g,
      (_all, inner: string, at: number) =>
        ` ${split(inner)
          .filter((word, index) => (at === 0 && index === 0) || counts(word))
          .join(' ')} `,
    );
  // The title of a directive of MyST, e.g. `{note} Before you begin`, is a text.
  return /^\{[a-z-]+\}/.test(info) && !isShell(split(plain)[0] ?? '') ? split(plain).slice(0, 1) : split(plain);
}
