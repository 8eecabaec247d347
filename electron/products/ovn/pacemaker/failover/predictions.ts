import type { DatabaseView, Replica } from '../../../../../shared/model/database.ts';
import type { Prediction } from '../../../../../shared/model/dependencies.ts';
import type { Quote } from '../../../../../shared/model/quote.ts';
import { quorumOf } from '../../../../../shared/verdict/quorum.ts';
import type { Forecast, Obstacle } from './forecast.ts';
import { adviceAgainst, cannotTakeOver, sentenceOf } from './obstacle-words.ts';

/** What is known about the next failover. */
export interface Outlook {
  readonly forecast: Forecast | null;
  /** Why there is no forecast. Null if there is one, or the first one is still being made. */
  readonly failure: Quote | null;
}

/** Adds to a database what Pacemaker would do with it. A forecast from before the last failover says nothing. */
export function withPredictions(database: DatabaseView, { forecast, failure }: Outlook): DatabaseView {
  const { leader } = quorumOf(database);
  if (leader === null) return database;
  const { predictions: others = [] } = database;
  if (failure !== null)
    return {
      ...database,
      predictions: [{ without: [leader], fails: 'It is not known what Pacemaker would do' }, ...others],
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
  return { ...database, predictions: [...predictions, ...others], replicas };
}

/** Whether what holds a backup back is worth a warning about that node. One that stops every failover is said once. */
export function isOwnProblem({ losses, active }: Forecast, { repairs }: Obstacle): boolean {
  if (repairs?.length === 0) return false;
  const stopsAll = losses.some(({ without, obstacle }) => without.join() === active && obstacle !== undefined);
  return !stopsAll || repairs?.some(({ local }) => local === true) === true;
}
