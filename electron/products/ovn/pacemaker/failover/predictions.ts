import type { DatabaseView } from '../../../../../shared/model/database.ts';
import type { Replica } from '../../../../../shared/model/replica.ts';
import type { FailoverPrediction } from '../../../../../shared/model/dependencies.ts';
import type { Quote } from '../../../../../shared/model/quote.ts';
import { getQuorum } from '../../../../../shared/verdict/quorum.ts';
import type { FailoverForecast, FailoverObstacle } from './forecast.ts';
import { adviseObstacleRemoval, describeBlockedTakeover, describeFailoverObstacle } from './obstacle-messages.ts';

/** The latest forecast of Pacemaker's next failover, or why there is none. */
export interface FailoverOutlook {
  readonly forecast: FailoverForecast | null;
  /** The error that prevented the forecast. Null if there is a forecast, or the first one is still being made. */
  readonly forecastError: Quote | null;
}

/**
 * Adds Pacemaker's forecast to a database's view, from which the headline derives the nodes that the lab can lose:
 * - A prediction for each simulated loss of nodes (`without`). It has the new `active` node, or the reason why the
 *   failover `fails`. Predictions that the view already has are kept.
 * - A mark on each backup that could not take over.
 * If the simulation has failed, the loss of the active node counts as a failing failover, so that the headline does not
 * promise too much.
 */
export function addFailoverPredictions(
  database: DatabaseView,
  { forecast, forecastError }: FailoverOutlook,
): DatabaseView {
  const { leader } = getQuorum(database);
  if (leader === null) return database;
  const { predictions: existingPredictions = [] } = database;
  if (forecastError !== null)
    return {
      ...database,
      predictions: [{ without: [leader], fails: 'It is not known what Pacemaker would do' }, ...existingPredictions],
    };
  // Ignore a forecast that is missing, or was made while another node was active.
  if (forecast?.activeNode !== leader) return database;
  const predictions = forecast.losses.map(({ lostNodes, activeNode, obstacle }): FailoverPrediction => {
    if (obstacle !== undefined) return { without: lostNodes, fails: describeFailoverObstacle(obstacle) };
    return { without: lostNodes, ...(activeNode == null ? {} : { active: activeNode }) };
  });
  const replicas = database.replicas.map((replica) => markIfBlocked(replica, forecast));
  return { ...database, predictions: [...predictions, ...existingPredictions], replicas };
}

/**
 * Marks a backup that Pacemaker would not run or not promote. If that deserves a warning, the replica is `impaired`,
 * and so does not count as working. Otherwise it still counts, and `passedOver` only says why it would not be promoted.
 */
function markIfBlocked(replica: Replica, forecast: FailoverForecast): Replica {
  const { node } = replica;
  const obstacle = forecast.blockedBackups.find((backup) => backup.node === node)?.obstacle;
  if (obstacle === undefined) return replica;
  const message = describeBlockedTakeover(node, obstacle);
  if (!deservesNodeWarning(forecast, obstacle)) return { ...replica, passedOver: message };
  return { ...replica, impaired: { cause: 'blocked', message, ...adviseObstacleRemoval(obstacle) } };
}

/**
 * Whether a backup that cannot take over deserves a warning about its own node. An *obstacle* is what keeps it from
 * taking over, and the obstacle's `repairs` are the configuration changes that would remove it (null if the cause is
 * not known).
 */
export function deservesNodeWarning({ losses, activeNode }: FailoverForecast, { repairs }: FailoverObstacle): boolean {
  // An empty list of repairs means that the configuration is right, and the backup's server only has to start.
  const isOnlyWaitingToStart = repairs?.length === 0;
  if (isOnlyWaitingToStart) return false;
  const activeNodeHasNoSuccessor = losses.some(({ lostNodes, obstacle }) => {
    const losesOnlyActiveNode = lostNodes.join() === activeNode;
    return losesOnlyActiveNode && obstacle !== undefined;
  });
  // Another backup can take over, so the problem is specific to this one.
  if (!activeNodeHasNoSuccessor) return true;
  // No backup can take over, which the warning `failover/blocked` already reports for the active node. A second warning
  // only helps if a repair concerns individual nodes, rather than a setting of the whole cluster.
  return repairs?.some(({ isPerNode }) => isPerNode === true) === true;
}
