import { LabError } from '../../../../shared/errors.ts';
import { hasVotes, type DatabaseView } from '../../../../shared/model/database.ts';
import type { LabView } from '../../../../shared/model/lab.ts';
import { followers } from '../../../../shared/verdict/activity.ts';
import { tallyOf } from '../../../../shared/verdict/quorum.ts';
import { followersIn, resolveNode } from '../../../../shared/verdict/roles.ts';
import { mainDatabase } from '../../../core/recipe-folders/format/recipe-file.ts';
import type { Tested } from './tested.ts';
import { workingNodes } from '../../../../shared/verdict/working.ts';

/** Who does what in a lab at one moment, according to its status lines. */
export class Roles {
  /** The database that the canary writes to. */
  readonly database: DatabaseView;
  /** Null also if the database is leaderless. */
  readonly leader: string | null;
  /** The followers, first those that can succeed the leader. Then the other nodes on which anything works. */
  readonly followers: readonly string[];
  readonly #successors: readonly string[];
  readonly #working: readonly (readonly string[])[];

  constructor(
    recipe: Tested,
    private readonly view: LabView,
  ) {
    const { id, leaderless } = mainDatabase(recipe);
    const database = view.databases.find((one) => one.id === id);
    if (database === undefined) throw new LabError('internal', `${view.name} has no database ${id}.`);
    this.database = database;
    this.leader = leaderless ? null : tallyOf(database).leader;
    this.#successors = hasVotes(database) ? workingNodes(database) : followers(database);
    this.#working = view.databases.map(workingNodes);
    const others = view.nodes
      .filter(({ state, cut }) => state === 'running' && !cut)
      .map(({ name }) => name)
      .filter((name) => name !== this.leader && this.#working.some((nodes) => nodes.includes(name)));
    this.followers = [...new Set([...followersIn(view, database), ...others])];
  }

  /** The same text for lists of nodes that only differ in their names. */
  keyOf(nodes: readonly string[]): string {
    const roleOf = (node: string) =>
      [node === this.leader, this.#successors.includes(node), ...this.#working.map((some) => some.includes(node))]
        .map(Number)
        .join('');
    return nodes.map(roleOf).toSorted().join();
  }

  /** E.g. `node-1 (primary)`. */
  named(node: string): string {
    return node === this.leader ? `${node} (${this.database.traits.words.leader})` : node;
  }

  /** The leader, or a follower. @throws LabError 'input/invalid' if there is none, or several lead */
  pick(role: 'leader' | 'follower'): string {
    return resolveNode(this.view, role, { database: this.database.id }).node;
  }
}
