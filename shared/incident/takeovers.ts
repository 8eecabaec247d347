import type { DatabaseView } from '../model/database.ts';
import { findFencing } from '../model/fencing.ts';
import { hasElections } from '../model/replication.ts';
import { formatList } from '../text/sentences.ts';
import { getTally } from '../verdict/quorum.ts';
import { getRolePhrases } from '../verdict/role-phrases.ts';

/** Returns the product's name for the replica that accepts writes, e.g. `the leader`, `the active server`. */
export const getLeadingRole = (database: DatabaseView): string =>
  hasElections(database) ? `the ${database.traits.words.leader}` : getRolePhrases(database).thePrimary;

/**
 * Names the leading role in some of a lab's databases, e.g. `the primary`, `the leader of NB and SB`, `the leader of
 * all 3 databases`.
 */
export function formatLeadingRoles(led: readonly DatabaseView[], all: readonly DatabaseView[]): string {
  const phrases = [...new Set(led.map(getLeadingRole))].map((role) => {
    const names = led.filter((database) => getLeadingRole(database) === role).map(({ short }) => short);
    if (all.length === 1) return role;
    return `${role} of ${names.length === all.length && all.length > 2 ? `all ${all.length} databases` : formatList(names)}`;
  });
  return formatList(phrases);
}

/** Finds the takeovers and fencings in the successive views of a lab. */
export class TakeoverWatch {
  readonly #leaderByDatabase = new Map<string, string>();
  #fencedNodes: readonly string[] | null = null;

  /** Describes what is new since the previous view, e.g. `node-2 became the primary`. */
  observe(lab: { readonly databases: readonly DatabaseView[] }): readonly string[] {
    const fencings = findFencing(lab)?.fencedNodes ?? [];
    const newFencings = fencings.filter(({ node }) => this.#fencedNodes?.includes(node) === false);
    this.#fencedNodes = fencings.map(({ node }) => node);
    const takeovers = lab.databases.flatMap((database) => {
      const { leader, state } = getTally(database);
      if (leader === null || state !== 'quorum' || database.traits.leaderless === true) return [];
      const previous = this.#leaderByDatabase.get(database.id) ?? leader;
      this.#leaderByDatabase.set(database.id, leader);
      return previous === leader ? [] : [`${leader} became ${formatLeadingRoles([database], lab.databases)}`];
    });
    return [...newFencings.map(({ node, by }) => `${by} fenced ${node}`), ...takeovers];
  }
}
