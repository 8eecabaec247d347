import { LabError } from '../../../shared/errors.ts';
import type { DatabaseView, Replica } from '../../../shared/model/database.ts';
import { listed } from '../../../shared/text/sentences.ts';
import { followingOf, mayBeActive } from '../../../shared/verdict/activity.ts';
import { quorumOf } from '../../../shared/verdict/quorum.ts';

/** How the plans of a product without elections speak of its roles. */
export interface RoleWords {
  /** E.g. `primary`. */
  readonly active: string;
  /** Follows "are", e.g. `primaries`. */
  readonly several: string;
  /** E.g. `standby`. */
  readonly follower: string;
  /** What to do about several active servers. */
  readonly endSplit: string;
}

/** The copy of a database on a node. */
export function replicaOn(database: DatabaseView | undefined, node: string): Replica | undefined {
  return database?.replicas.find((replica) => replica.node === node);
}

/** Whether the server of a node responds, and knows its role. */
export function responds(database: DatabaseView | undefined, node: string): boolean {
  const replica = replicaOn(database, node);
  return replica?.answers === true && replica.leads !== null;
}

/**
 * The one node whose server accepts writes.
 * @throws LabError 'input/invalid' with field `node` if there is none, or more than one; 'source/silent' if it may be
 * a node that does not respond
 */
export function onlyActive(database: DatabaseView | undefined, words: RoleWords): string {
  const leaders = database === undefined ? [] : quorumOf(database).leaders;
  const [node, other] = leaders;
  const refuse = (message: string, fix: string) => new LabError('input/invalid', message, { field: 'node', fix });
  if (other !== undefined) throw refuse(`${listed(leaders)} are ${words.several} now.`, words.endSplit);
  if (node !== undefined) return node;
  const hung = database?.replicas.find(mayBeActive);
  if (hung === undefined) throw refuse(`There is no ${words.active} now.`, `Promote a ${words.follower} first.`);
  throw new LabError('source/silent', `${hung.node} was the ${words.active}, but does not respond now.`, {
    fix: `Try again, because a busy machine responds late. If that does not help, promote a ${words.follower}.`,
  });
}

/**
 * What is missing until one server is active and these nodes follow it. Null if nothing is.
 * @param missingOn why another node does not follow yet, or null
 */
export function missingActive(
  database: DatabaseView,
  nodes: readonly string[],
  words: RoleWords,
  missingOn: (node: string) => string | null,
): string | null {
  const { state, leader, leaders } = quorumOf(database);
  if (state === 'split') return `${listed(leaders)} are ${words.several}`;
  if (state === 'unknown') return `it is unknown which server is the ${words.active}`;
  if (leader === null) return `there is no ${words.active}`;
  for (const node of nodes) {
    const missing = node === leader ? null : missingOn(node);
    if (missing !== null) return `${database.short} on ${node}: ${missing}`;
  }
  return null;
}

/** Why the server of a node does not follow the active one. Null if it does. */
export function missingFollowing(database: DatabaseView, node: string): string | null {
  const replica = replicaOn(database, node);
  if (replica?.answers !== true) return replica?.status ?? 'does not respond yet';
  const following = followingOf(replica, database);
  if (following === null) return replica.role ?? 'has no data';
  return following.state === 'follows' ? null : following.why;
}
