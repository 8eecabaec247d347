import { hasVotes } from '../../../shared/model/database.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import { listWriteRequirements } from '../../../shared/verdict/can-write.ts';
import { losesLeader } from '../../../shared/verdict/link-requirements.ts';
import { listObstacles } from '../../../shared/verdict/write-requirements.ts';
import { getQuorum } from '../../../shared/verdict/quorum.ts';
import { labWords } from '../words.ts';

const words = labWords.break.outlook;

/** The short forecast beside a fault in the Break menu: a status mark and a few words. */
export interface FaultOutlook {
  readonly mark: 'ok' | 'warn' | 'danger' | 'todo';
  readonly text: string;
}

/**
 * Forecasts what clients experience if a node stops responding. It uses the same write requirements (`needsOf`) as the
 * headline.
 */
export function getNodeLossOutlook(view: LabView, node: string): FaultOutlook {
  const needs = listWriteRequirements(view);
  const currentObstacles = listObstacles(needs, []);
  if (currentObstacles.some(({ cause }) => cause === 'unknown' || cause === 'electing'))
    return { mark: 'todo', text: words.unknown };
  if (currentObstacles.length > 0) return { mark: 'danger', text: words.already };
  const obstaclesAfterLoss = listObstacles(needs, [node]);
  if (obstaclesAfterLoss.length === 0) {
    const ledDatabases = view.databases.filter((one) =>
      one.withoutQuorum === undefined ? losesLeader(getQuorum(one), [node]) : getQuorum(one).leader === node,
    );
    const manager = ledDatabases.find((one) => !hasVotes(one))?.promotedBy;
    return {
      mark: 'ok',
      text: manager !== undefined ? words.fails : ledDatabases.length > 0 ? words.elects : words.goOn,
    };
  }
  if (obstaclesAfterLoss.every(({ maybe }) => maybe === true)) return { mark: 'warn', text: words.mayStop };
  if (obstaclesAfterLoss.every(({ cause }) => cause === 'by-hand')) return { mark: 'danger', text: words.byHand };
  if (obstaclesAfterLoss.some(({ cause }) => cause === 'bad-successor'))
    return { mark: 'danger', text: words.badSuccessor };
  return {
    mark: 'danger',
    text: obstaclesAfterLoss.every(({ cause }) => cause === 'part') ? words.noEffect : words.stop,
  };
}

/** Forecasts what clients experience if a node keeps running but cannot reach any other member. */
export function getIsolationOutlook(view: LabView, node: string): FaultOutlook {
  const loss = getNodeLossOutlook(view, node);
  if (listObstacles(listWriteRequirements(view), []).length > 0) return loss;
  if (view.databases.some((one) => !hasVotes(one) && getQuorum(one).leader === node))
    return { mark: loss.mark === 'ok' ? 'warn' : 'danger', text: words.atRisk };
  if (loss.mark === 'ok') return { mark: 'warn', text: words.notOn(node) };
  return { mark: loss.mark, text: words.others };
}
