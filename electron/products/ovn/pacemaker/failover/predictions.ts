import type { DatabaseView, Replica } from '../../../../../shared/model/database.ts';
import type { Prediction } from '../../../../../shared/model/dependencies.ts';
import type { Quote } from '../../../../../shared/model/quote.ts';
import { quorumOf } from '../../../../../shared/verdict/quorum.ts';
import type { Forecast, Obstacle } from './forecast.ts';
import { adviceAgainst, cannotTakeOver, sentenceOf } from './obstacle-words.ts';

/** What is known about Pacemaker's next failover. */
export interface Outlook {
  readonly forecast: Forecast | null;
  /** Why there is no forecast. Null if there is one, or the first one is still being made. */
  readonly failure: Quote | null;
}

/**
 * Adds to a database's view what Pacemaker would do after node failures, and which backups could not take over. A
 * forecast from before the last failover is ignored.
 */
export function withPredictions(database: DatabaseView, { forecast, failure }: Outlook): DatabaseView {
  const { leader } = quorumOf(database);
  if (leader === null) return database;
  const { predictions: existingPredictions = [] } = database;
  if (failure !== null)
    return {
      ...database,
      predictions: [{ without: [leader], fails: 'It is not known what Pacemaker would do' }, ...existingPredictions],
    };
  if (forecast?.active !== leader) return database;
  const predictions = forecast.losses.map(({ without, active, obstacle }): Prediction => {
    if (obstacle !== undefined) return { without, fails: sentenceOf(obstacle) };
    return { without, ...(active == null ? {} : { active }) };
  });
  const replicas = database.replicas.map((replica): Replica => {
    const { node } = replica;
    const obstacle = forecast.passedOver.find((one) => one.node === node)?.obstacle;
    if (obstacle === undefined) return replica;
    const message = cannotTakeOver(node, obstacle);
    if (!isOwnProblem(forecast, obstacle)) return { ...replica, passedOver: message };
    return { ...replica, impaired: { cause: 'blocked', message, ...adviceAgainst(obstacle) } };
  });
  return { ...database, predictions: [...predictions, ...existingPredictions], replicas };
}

/**
 * Whether the obstacle of a backup deserves a warning about that node. An obstacle that blocks every failover is
 * reported only once, for the cluster.
 */
export function isOwnProblem({ losses, active }: Forecast, { repairs }: Obstacle): boolean {
  if (repairs?.length === 0) return false;
  const blocksEveryFailover = losses.some(
    ({ without, obstacle }) => without.join() === active && obstacle !== undefined,
  );
  return !blocksEveryFailover || repairs?.some(({ local }) => local === true) === true;
}
