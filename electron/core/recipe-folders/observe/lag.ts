import { hasVotes, type DatabaseView, type Replica } from '../../../../shared/model/database.ts';
import type { Millis } from '../../../../shared/model/observed.ts';
import { followingOf } from '../../../../shared/verdict/activity.ts';
import { tallyOf } from '../../../../shared/verdict/quorum.ts';

/** Milliseconds in which a follower has to reach an index of its leader. */
const lagLimit = 5000;

/** An index of the leader that a follower has not reached yet. */
interface Goal {
  readonly index: number;
  readonly since: Millis;
}

/**
 * Finds the followers of one database that do not keep up. The nodes are asked at different times, so under load every
 * follower seems to be behind. It only is if it does not reach what its primary had a while ago.
 */
export class Lag {
  #leader: string | null = null;
  #goals: ReadonlyMap<string, Goal> = new Map();
  /** The followers that have reached a goal, or have missed one. */
  readonly #judged = new Set<string>();

  /** The followers that were seen behind for the first time, so a warning may follow. */
  get open(): readonly string[] {
    return [...this.#goals.keys()].filter((node) => !this.#judged.has(node));
  }

  get isOpen(): boolean {
    return this.open.length > 0;
  }

  /** To be called with each view. @returns it with these followers as impaired */
  mark(database: DatabaseView): DatabaseView {
    const { leader } = tallyOf(database);
    const before = leader === this.#leader ? this.#goals : new Map<string, Goal>();
    const { index: newest = null, observedAt = null } = database.replicas.find(({ node }) => node === leader) ?? {};
    const goals = new Map<string, Goal>();
    const replicas = database.replicas.map((replica): Replica => {
      const { node, index } = replica;
      const follows = hasVotes(database)
        ? replica.kind === 'voter' && replica.answers && replica.cut !== true
        : followingOf(replica, database)?.state === 'follows';
      if (!follows || index === null || index < 0 || newest === null || observedAt === null) return replica;
      const old = before.get(node);
      // A primary that restarts without its data counts from the beginning.
      const goal =
        old !== undefined && index < old.index && old.index <= newest ? old : { index: newest, since: observedAt };
      const isLate = index < goal.index && (replica.observedAt ?? 0) - goal.since >= lagLimit;
      if (index < goal.index) goals.set(node, goal);
      if (isLate || index >= (old ?? goal).index) this.#judged.add(node);
      const message = `${node} is more than ${lagLimit / 1000} s behind ${leader}`;
      return isLate ? { ...replica, impaired: { cause: 'behind', message } } : replica;
    });
    [this.#leader, this.#goals] = [leader, goals];
    return { ...database, replicas };
  }
}
