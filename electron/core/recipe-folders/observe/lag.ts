import { hasElections } from '../../../../shared/model/replication.ts';
import type { DatabaseView } from '../../../../shared/model/database.ts';
import type { Replica } from '../../../../shared/model/replica.ts';
import type { Millis } from '../../../../shared/model/observed.ts';
import { getReplicationStatus } from '../../../../shared/verdict/activity.ts';
import { getTally } from '../../../../shared/verdict/quorum.ts';

/** How long a follower may take to reach an index that its leader has reported. */
const maxLagMs = 5000;

/** A position in the leader's log (an index) that a follower has not reached yet, and when the leader reported it. */
interface Goal {
  readonly index: number;
  readonly reportedAt: Millis;
}

/**
 * Detects the followers of one database that do not keep up. The nodes are polled at different times, so under load
 * every follower appears to be behind. A follower that is behind therefore gets a goal: the index that its leader has
 * now. The follower counts as lagging only if it fails to reach that goal within `maxLagMs`.
 */
export class LagDetector {
  #leader: string | null = null;
  #goals: ReadonlyMap<string, Goal> = new Map();
  /** The followers that have reached or missed a goal at least once, so that their state is known. */
  readonly #decidedNodes = new Set<string>();

  /** The followers that are behind their first goal, so that it is not known yet whether they lag. */
  get undecidedNodes(): readonly string[] {
    return [...this.#goals.keys()].filter((node) => !this.#decidedNodes.has(node));
  }

  get hasUndecidedNodes(): boolean {
    return this.undecidedNodes.length > 0;
  }

  /** Call this with each new view of the database. @returns the view with its lagging followers marked as impaired */
  markLaggingReplicas(database: DatabaseView): DatabaseView {
    const { leader } = getTally(database);
    // Goals are indexes of one leader, so a new leader starts without any.
    const previousGoals = leader === this.#leader ? this.#goals : new Map<string, Goal>();
    const { index: leaderIndex = null, observedAt: leaderObservedAt = null } =
      database.replicas.find(({ node }) => node === leader) ?? {};
    const goals = new Map<string, Goal>();
    const replicas = database.replicas.map((replica): Replica => {
      const { node, index } = replica;
      // A status script can print the index -1, which is no position in the log.
      const hasValidIndex = index !== null && index >= 0;
      if (!isConnectedFollower(replica, database) || !hasValidIndex) return replica;
      if (leaderIndex === null || leaderObservedAt === null) return replica;
      const previousGoal = previousGoals.get(node);
      const goal = chooseGoal(index, previousGoal, { index: leaderIndex, reportedAt: leaderObservedAt });
      const isBehindGoal = index < goal.index;
      if (isBehindGoal) goals.set(node, goal);
      const goalAgeMs = (replica.observedAt ?? 0) - goal.reportedAt;
      const isLagging = isBehindGoal && goalAgeMs >= maxLagMs;
      // A follower that has reached its previous goal keeps up, although it may be behind the new one.
      const keepsUp = previousGoal === undefined ? !isBehindGoal : index >= previousGoal.index;
      if (isLagging || keepsUp) this.#decidedNodes.add(node);
      if (!isLagging) return replica;
      const message = `${node} is more than ${maxLagMs / 1000} s behind ${leader} in ${database.short}`;
      return { ...replica, impaired: { cause: 'behind', message } };
    });
    this.#leader = leader;
    this.#goals = goals;
    return { ...database, replicas };
  }
}

/** Whether a replica should be receiving the leader's writes now. Only then does falling behind count as lag. */
function isConnectedFollower(replica: Replica, database: DatabaseView): boolean {
  if (!hasElections(database)) return getReplicationStatus(replica, database)?.state === 'follows';
  // The kind `voter` excludes the leader, which has a kind of its own.
  const isDisconnectedFromNetwork = replica.cut === true;
  return replica.kind === 'voter' && replica.answers && !isDisconnectedFromNetwork;
}

/** Returns a follower's goal: the previous one until it is reached, and then the leader's current position. */
function chooseGoal(followerIndex: number, previousGoal: Goal | undefined, leaderPosition: Goal): Goal {
  if (previousGoal === undefined || followerIndex >= previousGoal.index) return leaderPosition;
  // A primary that restarts without its data counts from the beginning, which makes the previous goal meaningless.
  const hasLeaderGoneBack = leaderPosition.index < previousGoal.index;
  return hasLeaderGoneBack ? leaderPosition : previousGoal;
}
