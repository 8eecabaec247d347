import { didYouMean } from '../../../lib/did-you-mean.ts';
import type { ReportProblem } from './problems.ts';

/** The parsed info string of a Markdown code fence, i.e. the words after its opening backticks. */
export interface FenceInfo {
  /** The language in lower case; empty if there is none. */
  readonly language: string;
  /** Where the command runs: a node as the author wrote it, or `quorate` for Quorate's own CLI. Null if not given. */
  readonly on: string | null;
  /** The variable in which the command's output is saved. */
  readonly save: string | null;
  /** Whether the command is expected to fail. */
  readonly fails: boolean;
  /** Whether the command's effect is lost when its node restarts, so that a snapshot cannot preserve it. */
  readonly volatile: boolean;
}

/** Whether a fence's language is that of shell commands. An empty language is not, because it can be anything. */
export const isShellLanguage = (language: string): boolean =>
  /^(?:(?:ba|z|k|da)?sh|shell(?:-?script)?|cli)$/.test(language) || isTranscriptLanguage(language);

/** Whether a fence's language is that of a terminal transcript, with prompts and output. */
export const isTranscriptLanguage = (language: string): boolean =>
  /^(?:console|terminal|(?:ba)?sh(?:ell)?[-_]?session)$/.test(language);

/**
 * Matches the valueless attributes of site generators such as Docusaurus and MkDocs, which are ignored. Examples:
 * `showLineNumbers`, `no-copy`, a file name (`app.sh`), or a label in brackets.
 */
const foreignAttributePattern =
  /^(?:(?:show|no)?-?line-?(?:numbers|nums|nos)|numberLines|(?:no-?)?(?:copy|wrap|highlight)|frame|collapse|expandable|lines|hljs|\S*[./]\S*|\[.*\])$/i;

/**
 * Matches a node or an option with stray punctuation, e.g. `[fails]` or `node-1/node-2`, so that it is reported instead
 * of being ignored as an attribute or file name.
 */
const punctuatedOptionPattern = /^\W*(?:(?:node-\d+|fails|volatile)\W*\d*)+$/;

/** Whether a word is meant as a node, even if it is misspelt: `node-1`, `node1`, `n1`, `$leader` or `quorate`. */
const looksLikeNode = (word: string) =>
  /^(?:no?d?e?[-_]?\d+|\$\w+)$/i.test(word) || didYouMean(word, ['quorate']) !== null;

/**
 * Parses the info string of a code fence in a walkthrough, e.g. `bash node-1 save=token`: an optional language, a node,
 * and options. A fence is a *command* if it has a node or a shell language. Unknown words are only reported in a
 * command, since other fences may be written for other programs.
 */
export function parseFenceInfo(info: string, reportError: ReportProblem, reportWarning: ReportProblem): FenceInfo {
  const words = splitInfoString(info);
  const first = words[0] ?? '';
  const hasLanguage = isLanguageWord(first);
  // Takes the name alone, e.g. `bash` from `.bash`.
  const language = hasLanguage ? (/^\.?([\w+#-]*)/.exec(first)?.[1] ?? '').toLowerCase() : '';
  const fence = { language, on: null as string | null, save: null as string | null, fails: false, volatile: false };
  const unknownWords: string[] = [];
  const unsupportedOptions: string[] = [];
  for (const word of words.slice(hasLanguage ? 1 : 0)) {
    const meaning = classifyWord(word);
    if (meaning.kind === 'flag') fence[meaning.flag] = true;
    else if (meaning.kind === 'save') {
      if (fence.save !== null) reportWarning('Only the last `save` of a command counts.');
      fence.save = meaning.variable;
    } else if (meaning.kind === 'node') {
      if (fence.on !== null) reportError('A command runs on one node.', `Write another fence for ${meaning.node}.`);
      fence.on ??= meaning.node;
    } else if (meaning.kind === 'unknown') unknownWords.push(word);
    else if (meaning.kind === 'unsupported') unsupportedOptions.push(word);
  }
  // In a shell fence without a node, the first unknown word, e.g. `leader` or `all`, is most likely meant as the node.
  if (fence.on === null && isShellLanguage(language) && /^[\w-]+$/.test(unknownWords[0] ?? ''))
    fence.on = unknownWords.shift() ?? null;
  const isCommand = fence.on !== null || isShellLanguage(language);
  if (isCommand)
    for (const word of unknownWords)
      reportError(`"${word}" is not an option of a command.`, 'Available: `save=NAME`, `fails` and `volatile`.');
  if (fence.on !== null)
    for (const word of unsupportedOptions) reportWarning(`"${word}" has no effect.`, 'Write it into the command.');
  return fence;
}

/** Whether the first word of an info string is its language. It is, unless it is a node or an option. */
function isLanguageWord(word: string): boolean {
  // The languages `n3` and `quote` would pass for misspellings of `node-3` and `quorate`, so they are excepted.
  const isNode = looksLikeNode(word) && !/^(?:n\d+|quote)$/.test(word);
  const isOption = /^(?:node|on|save)=/.test(word);
  return !isNode && !isOption;
}

/** What a word after the language stands for. */
type WordMeaning =
  | { readonly kind: 'flag'; readonly flag: 'fails' | 'volatile' }
  /** `save=NAME`. */
  | { readonly kind: 'save'; readonly variable: string }
  /** A node, either bare or as `node=`, `on=` or `host=`. */
  | { readonly kind: 'node'; readonly node: string }
  /** An option that authors may expect, but that Quorate does not have, such as `timeout=5`. */
  | { readonly kind: 'unsupported' }
  /** An attribute of another program, such as `title="x"`. It is ignored. */
  | { readonly kind: 'foreign' }
  /** Probably a mistake, such as `saveAs=token`. */
  | { readonly kind: 'unknown' };

/** Classifies a word, which is either bare (`node-1`, `fails`) or has a key and a value (`save=token`). */
function classifyWord(word: string): WordMeaning {
  const [, key = '', value] = /^([\w-]+)=["']?(.*?)["']?$/s.exec(word) ?? [];
  return value === undefined ? classifyBareWord(word) : classifyKeyAndValue(key, value);
}

/** A bare word is unknown, unless it is recognised. */
function classifyBareWord(word: string): WordMeaning {
  if (word === 'fails' || word === 'volatile') return { kind: 'flag', flag: word };
  if (looksLikeNode(word)) return { kind: 'node', node: word };
  const isForeign = foreignAttributePattern.test(word) && !punctuatedOptionPattern.test(word);
  return isForeign ? { kind: 'foreign' } : { kind: 'unknown' };
}

/** A word with a key is foreign, unless its key is recognised. */
function classifyKeyAndValue(key: string, value: string): WordMeaning {
  if (key === 'save' && /^[A-Za-z_]\w*$/.test(value)) return { kind: 'save', variable: value };
  if (/^(?:node|on|host)$/.test(key) && value !== '') return { kind: 'node', node: value };
  if (looksLikeOptionKey(key)) return { kind: 'unknown' };
  if (/^(?:user|as|timeout|cwd|dir|env|wait|retry|expect)$/.test(key)) return { kind: 'unsupported' };
  return { kind: 'foreign' };
}

/**
 * Whether an attribute's key looks like a misspelt option, e.g. `saveAs`, `fail`, `output`, or a scrambled `save` such
 * as `svae`.
 */
const looksLikeOptionKey = (key: string) =>
  /^(?:sav|fail|volat|var$|out(?:put)?$)/i.test(key) || /^[save]{4}$/.test(key);

/**
 * Splits an info string into words. Within braces, e.g. `{.bash #id node=node-1}`, only a language, a node and options
 * are kept.
 */
function splitInfoString(info: string): readonly string[] {
  // Splits at spaces and commas, except within quotes and square brackets.
  const split = (text: string) => text.match(/(?:"[^"]*"|'[^']*'|\[[^\]]*\]|[^\s,])+/g) ?? [];
  const isRelevant = (word: string) => /^(?:(?:node|on|save)=|(?:node-\d+|quorate|fails|volatile)$)/.test(word);
  // Removes a directive such as `{code-block}`, turns `bash:node-1` into `bash node-1`, and unwraps braces.
  const normalised = info
    .replace(/^\{(?:code-block|code|sourcecode)\}\s*/, '')
    .replace(/^([\w-]+):(?=node-\d+\b|quorate\b)/, '$1 ')
    .replaceAll(/\{+([^{}]*)\}+/g, (_all, inner: string, offset: number) => {
      // The very first word of the info string is kept too, because it is the language.
      const keptWords = split(inner).filter((word, index) => (offset === 0 && index === 0) || isRelevant(word));
      return ` ${keptWords.join(' ')} `;
    });
  const words = split(normalised);
  // Keep only the first word of a directive of MyST (a Markdown dialect), e.g. `{note} Before you begin`, because the
  // rest is a title.
  const isProseDirective = /^\{[a-z-]+\}/.test(info) && !isShellLanguage(words[0] ?? '');
  return isProseDirective ? words.slice(0, 1) : words;
}
