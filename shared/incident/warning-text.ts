import type { DatabaseView } from '../model/database.ts';
import { hasElections } from '../model/replication.ts';
import type { Warning } from '../model/warning.ts';
import type { GenericWarningCode } from '../model/warning-codes.ts';

type Phrases = Readonly<Partial<Record<GenericWarningCode, string>>>;

/** Short descriptions of the warnings about a node, to follow its name. */
const nodePhrases: Phrases = {
  'client/refused': 'refuses clients',
  'client/unreachable': 'cannot be reached by clients',
  'node/not-a-member': 'is not a member',
  'node/removed': 'was removed from the cluster',
  'replica/behind': 'is behind',
  'replica/blocked': 'cannot vote or take over',
  'replica/cannot-write': 'cannot write',
  'replica/damaged': 'has a damaged database',
  'replica/foreign': 'is in another cluster',
  'replica/kicked': 'was removed from the cluster',
  'replica/low-on-disk': 'is out of disk space',
  'replica/not-in-sync': 'does not replicate',
  'replica/offline': 'counts as offline',
  'replica/paused': 'does not apply writes',
  'replica/unreachable': 'does not reach the leader',
};

/** Short descriptions of the warnings about a database, to follow its name. */
const databasePhrases: Phrases = {
  'database/commits-wait': 'holds up commits',
  'database/disagreement': 'has no agreed leader',
  'database/even-voters': 'has an even number of voters',
  'database/no-active': 'accepts no writes',
  'database/no-quorum': 'has no quorum',
  'database/split': 'is split',
};

/** Short descriptions of the warnings about the whole lab. */
const labSummaries: Phrases = {
  'change/running': 'The lab is being changed',
  'drill/interrupted': 'A drill was interrupted',
  'experiment/interrupted': 'An experiment was interrupted',
  'experiment/running': 'An experiment is running',
  'proof/interrupted': 'A proof was interrupted',
  'proof/running': 'A proof is running',
};

/**
 * Summarises a warning in a few words, e.g. `node-3 cannot write`. Null for a warning whose message says it better,
 * because it names a program of the product.
 */
export function summariseWarning(
  { node, code: anyCode, database: databaseId }: Warning,
  databases: readonly DatabaseView[],
): string | null {
  // A product's own code is in none of the tables.
  const code = anyCode as GenericWarningCode;
  const database = databases.find(({ id }) => id === databaseId);
  const subject = node ?? database?.short ?? 'The lab';
  if (code === 'replica/blocked' && node !== undefined && database !== undefined && !hasElections(database))
    return `${node} cannot take over`;
  const phrase = node === undefined ? databasePhrases[code] : nodePhrases[code];
  if (phrase !== undefined) return `${subject} ${phrase}`;
  return labSummaries[code] ?? null;
}

/** Returns the first sentence of a warning's message, without a full stop. */
export const getFirstSentence = ({ message }: Warning): string => message.replace(/\.(\s.*)?$/s, '');

/** A title of this many characters takes three lines of the card. */
const maxTitleLength = 90;

/** Returns the first sentence of a warning as plain text, or only its first clause if it is too long for a title. */
export function formatWarningTitle(warning: Warning): string {
  const sentence = getFirstSentence(warning).replaceAll('`', '');
  return sentence.length <= maxTitleLength ? sentence : sentence.replace(/([:;]|, (so|because|but)) .*/s, '');
}

/**
 * Returns a warning's message without the card's title, if that is its first sentence or introduces the primaries of a
 * split brain. The result can be empty.
 */
export function omitTitle(warning: Warning, title: string): string {
  const introduction = `${title}: `;
  if (warning.code === 'database/split' && warning.message.startsWith(introduction))
    return warning.message.slice(introduction.length);
  const sentence = getFirstSentence(warning);
  return sentence.replaceAll('`', '') === title ? warning.message.slice(sentence.length + 1).trim() : warning.message;
}

/**
 * Removes the last sentence of some advice if it only repeats a button: its label, with or without the node, and its
 * command.
 */
export function omitButtonAdvice(fix: string, command: string, label: string): string {
  const advice = fix.replace(/\.$/, '');
  const ending = `: \`${command}\``;
  if (!advice.endsWith(ending)) return advice === `\`${command}\`` ? '' : fix;
  const sentences = `${advice.slice(0, -ending.length)}.`.split(/(?<=\.) /);
  // Any other introduction, such as "To keep its data", need not be a sentence without the command.
  return isSameLabel(sentences.at(-1)?.slice(0, -1) ?? '', label) ? sentences.slice(0, -1).join(' ') : fix;
}

/** Removes the introduction of each command in some advice that only repeats the label under which it is shown. */
export const omitRepeatedLabels = (fix: string, findLabel: (command: string) => string | null): string =>
  fix.replaceAll(/(?<=^|[.:] )([^.:`]+): (`([^`]+)`)/g, (whole, introduction: string, code: string, command: string) =>
    isSameLabel(introduction, findLabel(command) ?? '') ? code : whole,
  );

const isSameLabel = (text: string, label: string): boolean =>
  [label.replace(/…$/, ''), label.replace(/ on \S+$/, '')].includes(text);
