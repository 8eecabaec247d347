import type { DatabaseInfo } from './database.ts';

/** What a word in place of a node's name stands for. `gateway`: the node with a distributed gateway port. */
export type Role = 'leader' | 'follower' | 'gateway';

/** The words that every lab understands, whatever its product calls these roles. */
export const generalWords: Readonly<Record<string, Role>> = {
  leader: 'leader',
  primary: 'leader',
  active: 'leader',
  promoted: 'leader',
  follower: 'follower',
  standby: 'follower',
  replica: 'follower',
  backup: 'follower',
  unpromoted: 'follower',
  gateway: 'gateway',
};

/** Whether a word has the form of a member's name, e.g. `node-2`. Such a word is never a role. */
export const isNumbered = (word: string): boolean => /^node-\d+$/.test(word);

/** What is known of a database's words before it runs. */
export type WordedDatabase = Pick<DatabaseInfo, 'id' | 'traits'>;

/** A role, and the databases that its word points to. */
export interface Meaning<D> {
  readonly role: Role;
  /** The one that the word names, as in `leader-nb`, or those that call the role so. Empty if it fits any. */
  readonly databases: readonly D[];
}

/** A product's word as it is typed, e.g. `read-replica` for `Read replica`. */
const typed = (word: string): string => word.toLowerCase().replaceAll(' ', '-');

/**
 * What a word stands for in a lab with these databases. Undefined if it is no role. It does not know the names of
 * nodes.
 */
export function meaningOf<D extends WordedDatabase>(word: string, databases: readonly D[]): Meaning<D> | undefined {
  const plain = plainMeaning(word, databases);
  if (plain !== undefined) return plain;
  for (const database of databases.filter(({ id }) => word.endsWith(`-${id}`))) {
    const role = plainMeaning(word.slice(0, -database.id.length - 1), [database])?.role;
    if (role === 'leader' || role === 'follower') return { role, databases: [database] };
  }
  return undefined;
}

function plainMeaning<D extends WordedDatabase>(word: string, databases: readonly D[]): Meaning<D> | undefined {
  if (word === 'leader' || word === 'follower') return { role: word, databases: [] };
  for (const role of ['leader', 'follower'] as const) {
    const own = databases.filter(({ traits }) => typed(traits.words[role]) === word);
    if (own.length > 0) return { role, databases: own };
  }
  const general = Object.hasOwn(generalWords, word) ? generalWords[word] : undefined;
  return general === undefined ? undefined : { role: general, databases: [] };
}

/** The role that a word stands for, e.g. `leader` for `primary`. Without databases, only general words have one. */
export const roleOf = (word: string, databases: readonly WordedDatabase[] = []): Role | undefined =>
  meaningOf(word, databases)?.role;

/** The word for a role in one database, e.g. `leader-nb`. */
export const wordIn = ({ id }: Pick<WordedDatabase, 'id'>, word: string): string => `${word}-${id}`;

/**
 * The words to offer for a lab: `leader`, `follower`, those of its product, and with several databases also those of
 * each one.
 */
export function offeredWords(databases: readonly WordedDatabase[]): readonly string[] {
  const of = ({ traits: { words, leaderless } }: WordedDatabase) =>
    (leaderless === true ? [words.follower] : [words.leader, words.follower]).map(typed);
  const each = databases.length < 2 ? [] : databases.flatMap((one) => of(one).map((word) => wordIn(one, word)));
  return [...new Set(['leader', 'follower', ...databases.flatMap(of), ...each.filter((word) => !isDoubled(word))])];
}

const isDoubled = (word: string) => /^(.+)-\1$/.test(word);
