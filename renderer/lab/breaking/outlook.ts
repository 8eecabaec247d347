import { hasElections } from '../../../shared/model/replication.ts';
import type { DatabaseView } from '../../../shared/model/database.ts';
import type { NodeGroup } from '../../../shared/model/zones.ts';
import { hasSynchronousStandby } from '../../../shared/verdict/commit-forecast.ts';
import type { LabView } from '../../../shared/model/lab.ts';
import { listPromotableReplicas } from '../../../shared/verdict/activity.ts';
import { listWriteRequirements } from '../../../shared/verdict/can-write.ts';
import { findFencingMembership, findRaceWinner, hasFenceRace } from '../../../shared/verdict/fencing-forecast.ts';
import { losesLeader } from '../../../shared/verdict/link-requirements.ts';
import { listObstacles, type WriteObstacle } from '../../../shared/verdict/write-requirements.ts';
import { getQuorum } from '../../../shared/verdict/quorum.ts';
import { labWords } from '../words.ts';

const words = labWords.break.outlook;

/** The short forecast beside a fault in the Break menu: a status mark and a few words. */
export interface FaultOutlook {
  readonly mark: 'ok' | 'warn' | 'danger' | 'todo';
  readonly text: string;
  /** What sets this fault apart from others with the same text. */
  readonly note?: string;
}

/**
 * Forecasts what clients experience if nodes stop responding. Like the headline, it looks for *obstacles*: the
 * reasons why clients cannot write. There are three cases: an obstacle exists already, writes continue, or the loss
 * creates an obstacle.
 */
export function getNodeLossOutlook(view: LabView, ...nodes: readonly string[]): FaultOutlook {
  const requirements = listWriteRequirements(view);
  const currentObstacles = listObstacles(requirements, /* lostNodes */ []);
  // Nothing can be forecast before the lab has been observed, or during an election.
  if (currentObstacles.some(({ cause }) => cause === 'unknown' || cause === 'electing'))
    return { mark: 'todo', text: words.unknown };
  if (currentObstacles.length > 0) return { mark: 'danger', text: words.already };
  const obstaclesAfterLoss = listObstacles(requirements, nodes);
  return obstaclesAfterLoss.length === 0
    ? getSurvivalOutlook(view, nodes)
    : getOutageOutlook(obstaclesAfterLoss, hasStandbyLeft(view, nodes));
}

/** Lists the databases for clients that lose their leader with these nodes. A manager's own election stops no write. */
export const listDatabasesLosingLeader = (view: LabView, nodes: readonly string[]): readonly DatabaseView[] =>
  view.databases.filter(
    (database) =>
      database.traits.manager === undefined &&
      database.withoutQuorum === undefined &&
      losesLeader(getQuorum(database), nodes),
  );

/** Says how writes survive the loss of nodes: through a failover, through an election, or without interruption. */
function getSurvivalOutlook(view: LabView, nodes: readonly string[]): FaultOutlook {
  const databases = listDatabasesLosingLeader(view, nodes);
  if (databases.length === 0) return { mark: 'ok', text: words.writesContinue };
  return { mark: 'ok', text: databases.every(hasElections) ? words.electsNewLeader : words.failsOver };
}

const hasStandbyLeft = ({ databases }: LabView, lostNodes: readonly string[]) =>
  databases.flatMap(listPromotableReplicas).some(({ node }) => !lostNodes.includes(node));

/** Says what the obstacles that a node's loss creates mean for clients. */
function getOutageOutlook(obstacles: readonly WriteObstacle[], canPromote: boolean): FaultOutlook {
  if (obstacles.every(({ isUncertain }) => isUncertain === true)) return { mark: 'warn', text: words.writesMayStop };
  // `by-hand`: somebody has to promote a standby.
  if (canPromote && obstacles.every(({ cause }) => cause === 'by-hand'))
    return { mark: 'danger', text: words.needsManualPromotion };
  // `bad-successor`: the replica that takes over lacks writes, or refuses clients.
  if (obstacles.some(({ cause }) => cause === 'bad-successor')) return { mark: 'danger', text: words.badSuccessor };
  // `part`: a program that applies writes is lost, such as northd. Writes are still accepted, but have no effect.
  const areWritesAccepted = obstacles.every(({ cause }) => cause === 'part');
  return { mark: 'danger', text: areWritesAccepted ? words.writesHaveNoEffect : words.writesStop };
}

/** Whether writes fail already, or it is unknown whether they work. */
export const hasPresentObstacle = (view: LabView): boolean =>
  listObstacles(listWriteRequirements(view), /* lostNodes */ []).length > 0;

const findDatabaseWithPrimaryOn = (view: LabView, nodes: readonly string[]) =>
  listDatabasesLosingLeader(view, nodes).find((database) => !hasElections(database));

/** Forecasts what clients experience if a zone keeps running but cannot reach the other members. */
export function getZoneIsolationOutlook(view: LabView, { name, nodes }: NodeGroup): FaultOutlook {
  const outsideOutlook = getNodeLossOutlook(view, ...nodes);
  if (hasPresentObstacle(view)) return outsideOutlook;
  const others = view.nodes
    .filter((node) => node.auxiliary === undefined && !nodes.includes(node.name))
    .map((node) => node.name);
  const survivesOutside = outsideOutlook.mark === 'ok';
  const insideOutlook = getNodeLossOutlook(view, ...others);
  const survivesInside = insideOutlook.mark === 'ok';
  if (!survivesOutside && !survivesInside)
    return (
      [outsideOutlook, insideOutlook].find(({ mark }) => mark === 'warn') ?? { mark: 'danger', text: words.writesStop }
    );
  const membership = findFencingMembership(view);
  if (membership !== undefined)
    return {
      mark: 'warn',
      text: survivesInside || hasFenceRace(membership) ? words.oneSideIsFenced : words.isFenced(name),
    };
  // Each side would go on without the other, so there are two primaries.
  if (survivesOutside && survivesInside) return { mark: 'danger', text: words.splitBrain };
  if (survivesInside) return { mark: 'warn', text: words.onlyZoneWrites(name) };
  const database = findDatabaseWithPrimaryOn(view, nodes);
  return {
    mark: 'warn',
    text: database === undefined ? words.zoneCannotWrite(name) : describeIsolatedPrimary(database),
  };
}

/** An isolated primary can keep accepting writes that no standby receives, unless its commits wait for one. */
const describeIsolatedPrimary = (database: DatabaseView): string =>
  hasSynchronousStandby(database) ? words.ownCommitsWait : words.ownWritesAtRisk;

/** Forecasts what clients experience if a node keeps running but cannot reach any other member. */
export function getIsolationOutlook(view: LabView, node: string): FaultOutlook {
  const lossOutlook = getNodeLossOutlook(view, node);
  if (hasPresentObstacle(view)) return lossOutlook;
  const fencedNodeOutlook = getFencedIsolationOutlook(view, node, lossOutlook);
  if (fencedNodeOutlook !== null) return fencedNodeOutlook;
  const database = findDatabaseWithPrimaryOn(view, [node]);
  if (database !== undefined)
    return { mark: lossOutlook.mark === 'ok' ? 'warn' : 'danger', text: describeIsolatedPrimary(database) };
  if (lossOutlook.mark === 'ok') return { mark: 'warn', text: words.localClientsCannotWrite(node) };
  return { mark: lossOutlook.mark, text: words.otherNodesMayStop };
}

/** Says who is turned off after a node's isolation, if the lab has fencing and its writes go on. Otherwise null. */
function getFencedIsolationOutlook(view: LabView, node: string, lossOutlook: FaultOutlook): FaultOutlook | null {
  const membership = findFencingMembership(view);
  if (membership === undefined || lossOutlook.mark !== 'ok' || !getQuorum(membership).voting.includes(node))
    return null;
  if (!hasFenceRace(membership)) return { mark: 'warn', text: words.isFenced(node) };
  const winner = findRaceWinner(membership);
  if (winner === null) return { mark: 'warn', text: words.oneSideIsFenced };
  return { mark: 'warn', text: winner === node ? words.fencesOtherNode(node) : words.isFenced(node) };
}
