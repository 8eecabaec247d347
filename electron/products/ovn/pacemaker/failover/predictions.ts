import type { DatabaseView, Replica } from '../../../../../shared/model/database.ts';
import type { FailoverPrediction } from '../../../../../shared/model/dependencies.ts';
import type { Quote } from '../../../../../shared/model/quote.ts';
import { getQuorum } from '../../../../../shared/verdict/quorum.ts';
import type { FailoverForecast, FailoverObstacle } from './forecast.ts';
import { adviseObstacleRemoval, describeBlockedTakeover, describeFailoverObstacle } from './obstacle-messages.ts';

/** What is known about Pacemaker's next failover. */
export interface FailoverOutlook {
  readonly forecast: FailoverForecast | null;
  /** Why there is no forecast. Null if there is one, or the first one is still being made. */
  readonly failure: Quote | null;
}

/**
 * Adds to a database's view what Pacemaker would do after node failures, and which backups could not take over. A
 * forecast from before the last failover is ignored.
 */
export function addFailoverPredictions(database: DatabaseView, { forecast, failure }: FailoverOutlook): DatabaseView {
  const { leader } = getQuorum(database);
  if (leader === null) return database;
  const { predictions: existingPredictions = [] } = database;
  if (failure !== null)
    return {
      ...database,
      predictions: [{ without: [leader], fails: 'It is not known what Pacemaker would do' }, ...existingPredictions],
    };
  if (forecast?.active !== leader) return database;
  const predictions = forecast.losses.map(({ lostNodes, active, obstacle }): FailoverPrediction => {
    if (obstacle !== undefined) return { without: lostNodes, fails: describeFailoverObstacle(obstacle) };
    return { without: lostNodes, ...(active == null ? {} : { active }) };
  });
  // A backup with an obstacle of its own is impaired. With any other obstacle, it only gets the note `passedOver`.
  const replicas = database.replicas.map((replica): Replica => {
    const { node } = replica;
    const obstacle = forecast.passedOver.find((one) => one.node === node)?.obstacle;
    if (obstacle === undefined) return replica;
    const message = describeBlockedTakeover(node, obstacle);
    if (!isNodeSpecificObstacle(forecast, obstacle)) return { ...replica, passedOver: message };
    return { ...replica, impaired: { cause: 'blocked', message, ...adviseObstacleRemoval(obstacle) } };
  });
  return { ...database, predictions: [...predictions, ...existingPredictions], replicas };
}

/**
 * Whether the obstacle that keeps a backup from taking over deserves a warning about that node.
 * - If there is nothing to repair, it does not: the server only has to start.
 * - If no node at all could take over from the active one, the cluster gets one warning instead. The backup then only
 *   gets its own if a repair concerns individual nodes (`isPerNode`).
 * - Otherwise it does.
 */
export function isNodeSpecificObstacle({ losses, active }: FailoverForecast, { repairs }: FailoverObstacle): boolean {
  if (repairs?.length === 0) return false;
  const blocksEveryFailover = losses.some(
    ({ lostNodes, obstacle }) => lostNodes.join() === active && obstacle !== undefined,
  );
  return !blocksEveryFailover || repairs?.some(({ isPerNode }) => isPerNode === true) === true;
}
