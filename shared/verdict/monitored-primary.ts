import type { DatabaseView } from '../model/database.ts';
import type { Replica } from '../model/replica.ts';
import { listPromotableReplicas } from './activity.ts';
import { listPromotionQuorums } from './manager-quorum.ts';
import { getTally } from './quorum.ts';

// Some failover managers are only a group of monitors, as the Sentinels of Valkey 8.1 are. They do not start the
// servers, so a primary that was stopped comes back as a primary, even if they have replaced it or are about to.

/**
 * Finds the monitors of a database: a failover manager that has no leader, and leaves the servers running when it has
 * no quorum. Undefined if the database has another kind of manager, or none.
 */
export const findMonitorGroup = (
  database: DatabaseView,
  databases: readonly DatabaseView[],
): DatabaseView | undefined =>
  listPromotionQuorums(database, databases).find(
    ({ traits, withoutQuorum }) => traits.leaderless === true && withoutQuorum === 'freezes',
  );

/** Whether a server was last seen as the primary or, if it was never seen, a responding replica names it as such. */
export const wasPrimary = ({ node, leads }: Replica, { replicas }: DatabaseView): boolean =>
  leads ?? replicas.some(({ answers, sync }) => answers && sync?.node === node);

/** A monitored primary whose node is stopped, and which a running replica could replace. */
export interface AwaitedPrimary {
  readonly database: DatabaseView;
  readonly node: string;
  /**
   * Whether a failover can begin before it is back, even if no other node starts with it. The monitors then have their
   * quorum, or several of them can have agreed that it is down and only wait for the vote of the one on its node.
   */
  readonly isFailoverImminent: boolean;
}

/** Finds the {@link AwaitedPrimary} among some stopped nodes. */
export function findAwaitedPrimary(
  databases: readonly DatabaseView[],
  nodes: readonly string[],
): AwaitedPrimary | undefined {
  return databases.flatMap((database) => {
    const monitors = findMonitorGroup(database, databases);
    if (monitors === undefined || getTally(database).leaders.length > 0) return [];
    const primary = database.replicas.find(
      (one) => one.kind === 'gone' && nodes.includes(one.node) && wasPrimary(one, database),
    );
    if (primary === undefined || !listPromotableReplicas(database).some(({ answers }) => answers)) return [];
    const { state, answering } = getTally(monitors);
    return [{ database, node: primary.node, isFailoverImminent: state === 'quorum' || answering > 1 }];
  })[0];
}
