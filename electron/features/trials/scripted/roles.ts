import { LabError } from '../../../../shared/errors.ts';
import { hasElections } from '../../../../shared/model/replication.ts';
import type { DatabaseView } from '../../../../shared/model/database.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { listFailoverReadyNodes } from '../../../../shared/verdict/activity.ts';
import { getTally } from '../../../../shared/verdict/quorum.ts';
import { listRankedFollowers, resolveNode } from '../../../../shared/verdict/roles.ts';
import { getMainDatabase } from '../../../core/recipe-folders/format/recipe-file.ts';
import type { RecipeUnderTest } from './recipe-under-test.ts';
import { listWorkingNodes } from '../../../../shared/verdict/working.ts';

/**
 * The leader and the followers of a lab at one moment, according to its view. A recipe test uses it to choose nodes by
 * role.
 */
export class LabRoles {
  /** The database that the test client writes to. */
  readonly database: DatabaseView;
  /** The leader. Null if there is none, or the database is leaderless. */
  readonly leader: string | null;
  /**
   * The followers. Those that can succeed the leader come first, then the other nodes that have a working replica of
   * any database.
   */
  readonly followers: readonly string[];
  readonly #nodesFitToLead: readonly string[];
  readonly #workingNodesByDatabase: readonly (readonly string[])[];

  constructor(
    recipe: RecipeUnderTest,
    private readonly view: LabView,
  ) {
    const { id, leaderless } = getMainDatabase(recipe);
    const database = view.databases.find((one) => one.id === id);
    if (database === undefined) throw new LabError('internal', `${view.name} has no database ${id}.`);
    this.database = database;
    this.leader = leaderless ? null : getTally(database).leader;
    this.#nodesFitToLead = hasElections(database) ? listWorkingNodes(database) : listFailoverReadyNodes(database);
    this.#workingNodesByDatabase = view.databases.map(listWorkingNodes);
    const workingNonLeaders = view.nodes
      .filter(({ state, cut }) => state === 'running' && !cut)
      .map(({ name }) => name)
      .filter((name) => name !== this.leader && this.#workingNodesByDatabase.some((nodes) => nodes.includes(name)));
    this.followers = [...new Set([...listRankedFollowers(view, database), ...workingNonLeaders])];
  }

  /**
   * Returns a key that is equal for lists of nodes with the same roles, whatever their names. Each node becomes a
   * string of bits: whether it leads, whether it can succeed the leader, and whether each database works on it. For
   * example, `111,011` could stand for a leader and one follower.
   */
  getRoleKey(nodes: readonly string[]): string {
    const encodeRole = (node: string) =>
      [
        node === this.leader,
        this.#nodesFitToLead.includes(node),
        ...this.#workingNodesByDatabase.map((workingNodes) => workingNodes.includes(node)),
      ]
        .map(Number)
        .join('');
    return nodes.map(encodeRole).toSorted().join();
  }

  /** Returns a node's name, with its role if it leads, e.g. `node-1 (primary)`. */
  formatNode(node: string): string {
    return node === this.leader ? `${node} (${this.database.traits.words.leader})` : node;
  }

  /**
   * Returns the leader, or one follower.
   * @throws LabError 'input/invalid' if there is none, or if several nodes lead
   */
  pickNode(role: 'leader' | 'follower'): string {
    return resolveNode(this.view, role, { database: this.database.id }).node;
  }
}
