import type { DatabaseInfo } from './database.ts';

/**
 * A role that users can give instead of a node's name. `gateway` selects the OVN node that has a distributed gateway
 * port.
 */
export type SelectableRole = 'leader' | 'follower' | 'gateway';

/** The role names that every lab understands, whatever its product calls these roles. */
export const generalRoleNames: Readonly<Record<string, SelectableRole>> = {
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
export const isNumberedNodeName = (word: string): boolean => /^node-\d+$/.test(word);

/** The parts of a database's description that determine its role names. */
export type DatabaseWithRoleNames = Pick<DatabaseInfo, 'id' | 'traits'>;

/** The role that a word stands for, and the databases that it refers to. */
export interface ParsedRole<D> {
  readonly role: SelectableRole;
  /**
   * The databases that the word refers to. For `leader-nb`, that is `nb`. For a product's own name such as `primary`,
   * these are the databases that use that name. Empty if the word fits any database.
   */
  readonly databases: readonly D[];
}

/** Converts a product's role name to the form that users type, e.g. `read-replica` for `Read replica`. */
export const toCommandLineForm = (word: string): string => word.toLowerCase().replaceAll(' ', '-');

/**
 * Parses a role name, such as `primary` or `leader-nb`, for a lab with these databases. Returns undefined if the word
 * is no role name, e.g. the name of a node.
 */
export function parseRoleName<D extends DatabaseWithRoleNames>(
  word: string,
  databases: readonly D[],
): ParsedRole<D> | undefined {
  const unqualified = parseUnqualifiedRoleName(word, databases);
  if (unqualified !== undefined) return unqualified;
  // Otherwise, try the word as a role followed by `-` and the id of a database.
  for (const database of databases.filter(({ id }) => word.endsWith(`-${id}`))) {
    const role = parseUnqualifiedRoleName(word.slice(0, -database.id.length - 1), [database])?.role;
    if (role === 'leader' || role === 'follower') return { role, databases: [database] };
  }
  return undefined;
}

/** Parses a role name that has no database suffix. A product's own name for a role wins over the general names. */
function parseUnqualifiedRoleName<D extends DatabaseWithRoleNames>(
  word: string,
  databases: readonly D[],
): ParsedRole<D> | undefined {
  if (word === 'leader' || word === 'follower') return { role: word, databases: [] };
  for (const role of ['leader', 'follower'] as const) {
    const matching = databases.filter(({ traits }) => toCommandLineForm(traits.words[role]) === word);
    if (matching.length > 0) return { role, databases: matching };
  }
  const general = Object.hasOwn(generalRoleNames, word) ? generalRoleNames[word] : undefined;
  return general === undefined ? undefined : { role: general, databases: [] };
}

/**
 * Returns the role that a word stands for, e.g. `leader` for `primary`. Without databases, only
 * {@link generalRoleNames} are recognised.
 */
export const findRole = (word: string, databases: readonly DatabaseWithRoleNames[] = []): SelectableRole | undefined =>
  parseRoleName(word, databases)?.role;

/** Qualifies a role name with a database, e.g. `leader-nb`. */
export const qualifyRoleName = ({ id }: Pick<DatabaseWithRoleNames, 'id'>, word: string): string => `${word}-${id}`;

/**
 * Lists the role names to offer for a lab: `leader`, `follower`, those of its product, and with several databases also
 * the qualified ones.
 */
export function listRoleNames(databases: readonly DatabaseWithRoleNames[]): readonly string[] {
  const listProductRoleNames = ({ traits: { words: roleNames, leaderless } }: DatabaseWithRoleNames) =>
    (leaderless === true ? [roleNames.follower] : [roleNames.leader, roleNames.follower]).map(toCommandLineForm);
  const qualified =
    databases.length < 2
      ? []
      : databases.flatMap((one) => listProductRoleNames(one).map((word) => qualifyRoleName(one, word)));
  return [
    ...new Set([
      'leader',
      'follower',
      ...databases.flatMap(listProductRoleNames),
      ...qualified.filter((word) => !repeatsItself(word)),
    ]),
  ];
}

/** Whether a qualified name only repeats itself, because the database has the role's name, e.g. `replica-replica`. */
const repeatsItself = (word: string) => /^(.+)-\1$/.test(word);
