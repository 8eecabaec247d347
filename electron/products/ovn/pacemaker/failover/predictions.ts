import type { DatabaseView, Replica } from '../../../../../shared/model/database.ts';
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
 * Adds Pacemaker's forecast to a database's view: which backups could not take over, and one prediction for each set of
 * lost nodes (`without`). A prediction has the new `active` node, or the reason why the failover `fails`.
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
  // Ignore a forecast from before the last failover.
  if (forecast?.activeNode !== leader) return database;
  const predictions = forecast.losses.map(({ lostNodes, activeNode, obstacle }): FailoverPrediction => {
    if (obstacle !== undefined) return { without: lostNodes, fails: describeFailoverObstacle(obstacle) };
    return { without: lostNodes, ...(activeNode == null ? {} : { active: activeNode }) };
  });
  // A backup that cannot take over is marked as impaired if its obstacle deserves a warning. Otherwise it only gets a
  // note.
  const replicas = database.replicas.map((replica): Replica => {
    const { node } = replica;
    const obstacle = forecast.blockedBackups.find((backup) => backup.node === node)?.obstacle;
    if (obstacle === undefined) return replica;
    const message = describeBlockedTakeover(node, obstacle);
    if (!deservesNodeWarning(forecast, obstacle)) return { ...replica, passedOver: message };
    return { ...replica, impaired: { cause: 'blocked', message, ...adviseObstacleRemoval(obstacle) } };
  });
  return { ...database, predictions: [...predictions, ...existingPredictions], replicas };
}

/** Whether the obstacle that keeps a backup from taking over deserves a warning about that node. */
export function deservesNodeWarning({ losses, activeNode }: FailoverForecast, { repairs }: FailoverObstacle): boolean {
  // With nothing to repair, the server only has to start.
  if (repairs?.length === 0) return false;
  const blocksEveryFailover = losses.some(({ lostNodes, obstacle }) => {
    const losesOnlyActiveNode = lostNodes.join() === activeNode;
    return losesOnlyActiveNode && obstacle !== undefined;
  });
  if (!blocksEveryFailover) return true;
  // The whole cluster gets one warning. The node only gets another if a repair concerns individual nodes.
  return repairs?.some(({ isPerNode }) => isPerNode === true) === true;
}
